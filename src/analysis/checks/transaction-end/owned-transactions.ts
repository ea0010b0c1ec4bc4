/*
 * Tells whether a function has to end its transaction itself, although other code holds the producer and
 * could do so. It has to if it always begins the transaction, and commits it on another path:
 *
 *   await producer.beginTransaction();
 *   if (records.length === 0) return; // no caller expects an open transaction
 *   await producer.commitTransaction();
 */
import { isAbortName } from '../../../clients/java-methods.ts';
import type { Site } from '../../domain/sites.ts';
import type { Fact, State } from '../../domain/state.ts';
import { isNullish, ownersOf, untyped, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Exit, Interpreter, Invocation } from '../../engine/interpreter.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { looksLikeProducerRecovery } from '../../name-guesses/recovery.ts';
import { isBefore } from '../queries/report-sites.ts';

const hasFailedSend = ({ errors }: State): boolean => errors.some(({ table }) => table?.operation === 'send');

/** Its answers are final once all entry points have run. A transaction is identified by its begin. */
export class OwnedTransactions {
  /** The last commit of each transaction. */
  readonly #commits = new Map<Site, Site>();
  readonly #abortedAfterSend = new Set<Site>();
  /** The transactions that a failed send can leave open, so that the callers have to end them. */
  readonly #leftToCallers = new Set<Site>();
  /** The transactions that a wrapper's method may end, as in `finally { await producer.destroy(); }`. */
  readonly #endedByWrapper = new Set<Site>();
  /** The producers whose transactions span calls, as with a `flush()` that only commits. */
  readonly #endedWithoutBegin = new Set<Value>();
  /** The tests after which a path stores its open transaction. */
  readonly #testsBeforeStore: Fact[] = [];

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  noteOperation({ operation, state, site, session: { begin }, producer }: OperationEvent): void {
    if (operation !== 'commit' && operation !== 'abort') return;
    if (!begin) {
      if (state.isOnSuccessPath) this.#endedWithoutBegin.add(producer);
    } else if (operation === 'commit') {
      this.#commits.set(begin, site);
    } else if (hasFailedSend(state)) {
      this.#abortedAfterSend.add(begin);
    }
  }

  /** Other code may take the transaction over: `if (needsApproval) { pending.set(id, tx); return; }` */
  noteStore({ isOnSuccessPath, sessions, facts }: State): void {
    const test = facts.at(-1);
    if (test && isOnSuccessPath && sessions.some(({ phase }) => phase === 'open')) {
      this.#testsBeforeStore.push(test);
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

  /** Whether a path returns before the commit, and hands nothing over: `if (rows.length === 0) return 0;` */
  #returnsEarly({ state, value, site }: Exit, commit: Site, producer: Value): boolean {
    const { lastReturn, facts } = state;
    // Without an early `return`, the path may be impossible: `if (!context.hasFailed) await commit();`
    if (!lastReturn || !isBefore(lastReturn, commit)) return false;
    // An importer has the producer: `if (!(await stage(producer))) await producer.abortTransaction();`
    const isImporters = isArgument(producer, site) && this.interpreter.project.hasImporters();
    if (isImporters && !isNullish(value)) return false;
    const test = facts.at(-1);
    return !this.#testsBeforeStore.some(({ term, holds }) => term === test?.term && holds === test.holds);
  }

  /** @param exit - The end of a path that leaves the transaction open. */
  isOwned(begin: Site, producer: Value, exit: Exit): boolean {
    const commit = this.#commits.get(begin);
    if (!commit || this.#endedWithoutBegin.has(producer) || this.#endedByWrapper.has(begin)) return false;
    if (exit.state.isOnSuccessPath) return this.#returnsEarly(exit, commit, producer);

    // An error tells the caller to end the transaction, as in `publish(producer).catch(abort)`. But a caller
    // has no such handler if the function ends the transaction after every failed send.
    const endsAfterErrors = this.#abortedAfterSend.has(begin) && !this.#leftToCallers.has(begin);
    const [error] = exit.state.errors;
    return endsAfterErrors && error !== undefined && !error.table; // only the application's own
  }
}
