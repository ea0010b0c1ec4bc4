/*
 * Records the handlers that send a record of their own, presumably a dead letter. That keeps the failed
 * record, unless the handler sends it in the failed transaction and then aborts that.
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { ClientCall, Observer, OperationEvent } from '../../kafka/events.ts';
import { effectOf } from './effects.ts';

/** The path has aborted a transaction together with its dead letter, and has not rewound since. */
export const DISCARDED = newMark();

export interface AbortedOrigin {
  readonly origin: ErrorOrigin;
  /** Undefined if the producer is closed or replaced instead. */
  readonly abort: Site | undefined;
}

export class DeadLetters {
  /** For each handler, the sends that follow it outside the failed transaction, by their exact keys. */
  readonly #sends = new Map<Site | undefined, Map<string, Site>>();
  /** The exact keys of the sends that follow no error. An audit event after each record is no dead letter. */
  readonly #usualSends = new Set<string>();
  /**
   * For each begin, the error origin whose handler has sent a dead letter in that same transaction. It is
   * kept here because the send removes an error of the application's own from the state.
   */
  readonly #inFailedTransaction = new Map<Site | undefined, ErrorOrigin>();
  #discarded: AbortedOrigin | undefined;

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly observer: Observer = {
    called: (call) => {
      this.#noteCall(call);
    },
    operation: (event) => {
      if (event.operation === 'abort') this.#noteAbort(event);
    },
  };

  #noteCall({ method, producer, invocation: { state, site, args } }: ClientCall): void {
    if (method.operation !== 'send' && method.role !== 'outside-send') {
      return;
    }
    const { exactKey } = effectOf(this.interpreter, state, site, args);
    if (state.isOnSuccessPath) this.#usualSends.add(exactKey);

    // With `join`, the send is a part of whichever transaction is open on its producer.
    const openBegin = method.membership === 'join' ? state.sessionOf(producer)?.begin : undefined;
    for (const { loop, abort, origins } of state.errors) {
      // A send in the loop's next iteration is ordinary work, not a dead letter.
      if (loop) continue;
      for (const origin of origins) {
        if (openBegin && openBegin === origin.begin && !abort) {
          this.#inFailedTransaction.set(openBegin, origin);
        } else {
          this.#sends.getOrInsert(origin.handler, new Map()).set(exactKey, site);
        }
      }
    }
  }

  #noteAbort({ state, site, session }: OperationEvent): void {
    const origin = this.#inFailedTransaction.get(session.begin);
    // The handler aborts after its dead letter, whose send has removed the error from the state.
    if (state.errors.length === 0 && origin?.handler && isWithin(site, origin.handler)) {
      state.marks |= DISCARDED;
      this.#discarded = { origin, abort: site };
    }
  }

  /** The error origin whose dead letter a path has aborted. */
  discardedOn({ errors, marks }: State): AbortedOrigin | undefined {
    return errors.length === 0 && marks & DISCARDED ? this.#discarded : undefined;
  }

  isSentInFailedTransaction({ begin, handler }: ErrorOrigin): boolean {
    return this.#inFailedTransaction.get(begin)?.handler === handler;
  }

  sentAfter({ handler }: ErrorOrigin): Site | undefined {
    return [...(this.#sends.get(handler) ?? [])].findLast(([key]) => !this.#usualSends.has(key))?.[1];
  }
}
