/*
 * Records the handlers that send a record of their own, presumably a dead letter, or that give the failed
 * record to unknown code without an abort. That excuses a missing rewind, unless the handler sends it in the
 * failed transaction and then aborts that.
 */
import type { ErrorOrigin } from '../../domain/errors.js';
import { reachable } from '../../domain/reachability.js';
import { isWithin, type Site } from '../../domain/sites.js';
import { newMark, type State } from '../../domain/state.js';
import type { Interpreter, Invocation } from '../../engine/interpreter.js';
import { isDeliveredData } from '../../kafka/consumers/batches.js';
import type { ClientCall, OperationEvent } from '../../kafka/events.js';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.js';

/** The path has aborted a transaction together with its dead letter, and has not rewound since. */
const DISCARDED = newMark();

export interface AbortedOrigin {
  readonly origin: ErrorOrigin;
  /** Undefined if the producer is closed or replaced instead. */
  readonly abort: Site | undefined;
}

export class DeadLetters {
  /** For each handler, its send outside the failed transaction. */
  readonly #sends = new Map<Site | undefined, Site>();
  /**
   * For each begin, the error origin whose handler has sent a dead letter in that same transaction. It is
   * kept here because the send removes an error of the application's own from the state.
   */
  readonly #inFailedTransaction = new Map<Site | undefined, ErrorOrigin>();
  /** For each failed call, the unknown call that gets its record. */
  readonly #stores = new Map<Site, Site>();
  #discarded: AbortedOrigin | undefined;

  noteCall({ method, producer, invocation: { state, site } }: ClientCall): void {
    if (method.operation !== 'send' && method.role !== 'outside-send') {
      return;
    }
    // With `join`, the send is a part of whichever transaction is open on its producer.
    const openBegin = method.membership === 'join' ? state.sessionOf(producer)?.begin : undefined;
    for (const { loop, abort, origins } of state.errors) {
      // A send in the loop's next iteration is ordinary work, not a dead letter.
      if (loop) continue;
      for (const origin of origins) {
        if (openBegin && openBegin === origin.begin && !abort) {
          this.#inFailedTransaction.set(openBegin, origin);
        } else {
          this.#sends.set(origin.handler, site);
        }
      }
    }
  }

  /** Records a call such as `await saveForRetry(message)` or `await db.insert({ value: message.value })`. */
  noteUnknownCall(interpreter: Interpreter, { state, site, args, code }: Invocation): void {
    if (state.errors.length === 0 || !code?.isAwaited) return;
    const given = [...reachable(interpreter.values, state, args, 'data')];
    if (!given.some((value) => isDeliveredData(interpreter, value))) return;
    for (const origin of state.errors.flatMap(({ abort, origins }) => (abort ? [] : origins))) {
      if (origin.handler && isWithin(site, origin.handler)) this.#stores.set(origin.site, site);
    }
  }

  noteAbort({ state, site, session }: OperationEvent): void {
    const origin = this.#inFailedTransaction.get(session.begin);
    // The handler aborts after its dead letter, whose send has removed the error from the state.
    if (state.errors.length === 0 && origin?.handler && isWithin(site, origin.handler)) {
      state.marks |= DISCARDED;
      this.#discarded = { origin, abort: site };
    }
  }

  noteRewind(state: State): void {
    state.marks &= ~DISCARDED;
  }

  /** The error origin whose dead letter a path has aborted. */
  discardedOn({ errors, marks }: State): AbortedOrigin | undefined {
    return errors.length === 0 && marks & DISCARDED ? this.#discarded : undefined;
  }

  isSentInFailedTransaction({ begin, handler }: ErrorOrigin): boolean {
    return this.#inFailedTransaction.get(begin)?.handler === handler;
  }

  silenceReasonOf({ handler, site }: ErrorOrigin): SilenceReason | undefined {
    return silenceReasonAt(this.#sends.get(handler) ?? this.#stores.get(site), 'dead-letter');
  }
}
