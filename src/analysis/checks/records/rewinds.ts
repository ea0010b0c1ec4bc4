/* Tells whether a consumer may have gone back to its committed offsets after an error. */
import { has, newStatus, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { stops } from '../../domain/stopping-methods.ts';
import { shapeOf } from '../../domain/values.ts';
import { isSubset } from '../../domain/variants.ts';
import { caughtErrors, mark } from '../../engine/errors/error-flow.ts';
import { isInBackground } from '../../engine/errors/late-exits.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { kindOf } from '../../kafka/api.ts';
import { isConsumer } from '../../kafka/consumers/polled-consumers.ts';
import type { ClientCall, Observer } from '../../kafka/events.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import { DISCARDED } from './dead-letters.ts';

/** The consumer may have been rewound since the error. */
const REWOUND = newStatus();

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
const mayRewind = ({ receiver, method, name }: ClientCall): boolean =>
  kindOf(receiver) === 'consumer' && method.record === undefined && !READ_ONLY.has(name);

export class Rewinds {
  /**
   * For each failed operation, the variants after which some path rewinds. One path is enough, since the
   * others may have had nothing to rewind.
   */
  readonly #variants = new Map<Site, bigint>();
  /** For each failed operation, a call on its paths that may rewind. */
  readonly #calls = new Map<Site, Site>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly observer: Observer = {
    // A new consumer starts from the committed offsets.
    createdConsumer: ({ state, site }) => {
      this.#note(state, site, false);
    },
    // Unknown code that gets a client after an error may rewind the consumer.
    escaped: (state, values, site) => {
      const getsClient =
        state.errors.length > 0 && [...values].some((value) => shapeOf(value)?.is === 'client');
      if (getsClient) this.#note(state, site, false);
    },
    // A wrapper's consumer is not recognised, so any unknown `seek…` method counts as a seek.
    calledUnknown: (_callee, { state, site, code, receiver }) => {
      const name = code?.path.at(-1) ?? '';
      const closesConsumer = stops(name, 'polled-consumer') && isConsumer(this.interpreter, receiver);
      if (closesConsumer || name.startsWith('seek')) this.#note(state, site, !closesConsumer);
    },
    called: (call) => {
      if (mayRewind(call)) this.#note(call.invocation.state, call.invocation.site, call.name === 'seek');
    },
  };

  /**
   * Records a call that may rewind. A seek, or a call in the error's handler, also counts for the other paths
   * of the same variants.
   */
  #note(state: State, at: Site, isSeek: boolean): void {
    state.marks &= ~DISCARDED;
    mark(state, caughtErrors(state), REWOUND);
    for (const { site, mask, handler } of state.errors.flatMap(({ origins }) => origins)) {
      if (isSeek || !this.#calls.has(site)) {
        this.#calls.set(site, at);
      }
      // The `consumer.disconnect()` of a shutdown that has waited for something else comes too late.
      if (isSeek || (handler && isWithin(at, handler) && !isInBackground(state))) {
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
