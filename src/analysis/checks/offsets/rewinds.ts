/* Tells whether a consumer may have gone back to its committed offsets after an error. */
import { has, newStatus, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { isSubset } from '../../domain/variants.js';
import { caughtErrors, mark } from '../../engine/errors/error-flow.js';
import { kindOf } from '../../kafka/api.js';
import type { ClientCall } from '../../kafka/events.js';
import { isInRunner } from '../../kafka/runner.js';
import { certainOrigins } from '../check.js';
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

/** The origins of a path's only error, if an abort has followed it, and neither a shutdown nor a reuse. */
export function abortedOrigins(fates: Fates, state: State, error: ErrorRecord): ErrorOrigin[] {
  const { abort } = error;
  // Replacing the producer does not rewind the consumer. But a program that has only closed its producers is
  // shutting down. That does not follow if a transaction runner has made the abort.
  const isShutDown =
    fates.isStopping(state) ||
    (has(error, Status.ClosedOrReplaced) &&
      !isInRunner(abort) &&
      state.sessions.every(({ isClosed }) => isClosed));
  if (!abort || isShutDown || has(error, Status.Reused) || state.errors.length > 1) return [];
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
