/*
 * Tells whether a function has to end its transaction itself, although other code holds the producer and
 * could do so. It has to if it always begins the transaction, and commits it on another path:
 *
 *   await producer.beginTransaction();
 *   if (records.length === 0) return; // no caller expects an open transaction
 *   await producer.commitTransaction();
 */
import { isAbortName } from '../../../clients/java-methods.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { ownersOf, untyped, type Value } from '../../domain/values.js';
import type { Invocation } from '../../engine/interpreter.js';
import type { OperationEvent } from '../../kafka/events.js';
import { looksLikeProducerRecovery } from '../../name-guesses/recovery.js';

const hasFailedSend = ({ errors }: State): boolean => errors.some(({ table }) => table?.operation === 'send');

/** Its answers are final once all entry points have run. A transaction is identified by its begin. */
export class OwnedTransactions {
  readonly #committed = new Set<Site>();
  readonly #abortedAfterSend = new Set<Site>();
  /** The transactions that a failed send can leave open, so that the callers have to end them. */
  readonly #leftToCallers = new Set<Site>();
  /** The transactions that a wrapper's method may end, as in `finally { await producer.destroy(); }`. */
  readonly #endedByWrapper = new Set<Site>();
  /** The producers whose transactions span calls, as with a `flush()` that only commits. */
  readonly #endedWithoutBegin = new Set<Value>();

  noteOperation({ operation, state, session: { begin }, producer }: OperationEvent): void {
    if (operation !== 'commit' && operation !== 'abort') return;
    if (!begin) {
      if (state.isOnSuccessPath) this.#endedWithoutBegin.add(producer);
    } else if (operation === 'commit') {
      this.#committed.add(begin);
    } else if (hasFailedSend(state)) {
      this.#abortedAfterSend.add(begin);
    }
  }

  noteUnknownCall({ state, receiver, code }: Invocation): void {
    if (!state.isOnSuccessPath) return;
    const name = code?.path.at(-1) ?? '';
    for (const { phase, begin, producer } of state.sessions) {
      const isOnProducer = ownersOf(producer).includes(untyped(receiver));
      // An injected `transactions.rollback()` has the producer too.
      const mayEnd = isAbortName(name) || (isOnProducer && looksLikeProducerRecovery(name));
      if (begin && phase === 'open' && mayEnd) this.#endedByWrapper.add(begin);
    }
  }

  /**
   * The wrapper knows its state: `finally { if (producer.inTransaction) await producer.abortTransaction(); }`
   */
  noteTest({ sessions }: State, test: Value): void {
    for (const { phase, begin, producer } of sessions) {
      if (begin && phase === 'open' && ownersOf(test).includes(untyped(producer))) {
        this.#endedByWrapper.add(begin);
      }
    }
  }

  noteExit(state: State): void {
    if (!hasFailedSend(state)) return;
    for (const { phase, begin, isClosed } of state.sessions) {
      if (begin && phase === 'open' && !isClosed) this.#leftToCallers.add(begin);
    }
  }

  /** @param exit - The state in which a path leaves the transaction open. */
  isOwned(begin: Site, producer: Value, exit: State): boolean {
    if (!this.#committed.has(begin)) return false;
    if (this.#endedWithoutBegin.has(producer) || this.#endedByWrapper.has(begin)) return false;
    // Without a `return`, the path may be impossible: `if (!context.hasFailed) await commit();`
    if (exit.isOnSuccessPath) return exit.lastReturn !== undefined;

    // An error tells the caller to end the transaction, as in `publish(producer).catch(abort)`. But a caller
    // has no such handler if the function ends the transaction after every failed send.
    const endsAfterErrors = this.#abortedAfterSend.has(begin) && !this.#leftToCallers.has(begin);
    const [error] = exit.errors;
    return endsAfterErrors && error !== undefined && !error.table; // only the application's own
  }
}
