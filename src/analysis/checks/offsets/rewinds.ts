/* Tells whether a consumer may have gone back to its committed offsets after an error. */
import { has, newStatus, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { isSubset } from '../../domain/variants.js';
import { caughtErrors, mark } from '../../engine/errors/error-flow.js';
import { kindOf } from '../../kafka/api.js';
import type { ClientCall } from '../../kafka/events.js';
import { certainOrigins } from '../check.js';
import { soleError } from '../queries/sole-error.js';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.js';
import type { Fates } from '../recovery/fates/fates.js';

/** The consumer may have been rewound since the error. */
export const REWOUND = newStatus();

/** The methods of a consumer that leave its position alone. */
const READ_ONLY: ReadonlySet<string> = new Set([
  'position',
  'assignments',
  'assignment',
  'committed',
  'isConnected',
  'logger',
  'pause',
  'resume',
]);

/**
 * Any call on the consumer that does more than read may be the rewind, such as a seek, a new assignment or a
 * new stream.
 */
export const mayRewind = ({ receiver, method, name }: ClientCall): boolean =>
  kindOf(receiver) === 'consumer' && method.record === undefined && !READ_ONLY.has(name);

/** The origins of a path's only error, if its transaction is discarded, and the consumer is not stopped. */
export function abortedOrigins(fates: Fates, state: State, error: ErrorRecord): ErrorOrigin[] {
  // Closing or replacing the producer discards the transaction too, and neither stops nor rewinds a consumer.
  const isDiscarded = error.abort !== undefined || has(error, Status.ClosedOrReplaced);
  const isOnlyError = state.errors.length <= 1 || soleError(state) === error;
  if (!isDiscarded || !isOnlyError || fates.isStopping(state) || has(error, Status.Reused)) return [];
  return certainOrigins(error, error.table?.raised);
}

export class Rewinds {
  /**
   * For each failed operation, the variants after which some path rewinds. One path is enough, since the
   * others may have had nothing to rewind.
   */
  readonly #variants = new Map<Site, bigint>();
  /** For each failed operation, a call on its paths that may rewind. */
  readonly #calls = new Map<Site, Site>();

  /**
   * Records a call that may rewind. A seek, or a call in the error's handler, also counts for the other paths
   * of the same variants.
   */
  note(state: State, at: Site, isSeek: boolean): void {
    mark(state, caughtErrors(state), REWOUND);
    for (const { site, mask, handler } of state.errors.flatMap(({ origins }) => origins)) {
      if (isSeek || !this.#calls.has(site)) {
        this.#calls.set(site, at);
      }
      if (isSeek || (handler && isWithin(at, handler))) {
        this.#variants.set(site, (this.#variants.get(site) ?? 0n) | mask);
      }
    }
  }

  /** Final once all entry points have run. */
  silenceReasonOf(origin: ErrorOrigin, error: ErrorRecord | undefined): SilenceReason | undefined {
    const isRewound =
      (error !== undefined && has(error, REWOUND)) ||
      isSubset(origin.mask, this.#variants.get(origin.site) ?? 0n);
    return silenceReasonAt(isRewound && this.#calls.get(origin.site), 'rewind');
  }
}
