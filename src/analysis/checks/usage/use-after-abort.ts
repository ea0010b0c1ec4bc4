/*
 * Rule: valid-operation-order
 *
 * A handler aborts, and the program goes on to send or commit without beginning another transaction. It makes
 * no difference whether the abort has succeeded.
 *
 * Reported, with Confluent's client:
 *   await producer.transaction();
 *   for (const record of records) {
 *     try { await producer.send(record); }
 *     catch (error) { if (error.code !== ABORTABLE) throw error; await producer.abort(); }
 *   }
 * Accepted:
 *   await producer.transaction();
 *   try { for (const record of records) await producer.send(record); }
 *   catch (error) {
 *     await producer.abort();
 *     throw error;
 *   }
 */
import { isAccepted } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import { looksLikeThrowing } from '../../name-guesses/control-flow.ts';
import type { Session } from '../../domain/sessions.ts';
import type { Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import { Flag, hasFlag, libraryNameOf, type Term, type Value } from '../../domain/values.ts';
import { mayReact } from '../../engine/calls/relevant-calls.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { about, certainOrigins, type Check } from '../check.ts';

/** Since its abort, the path has passed an undecided test that may detect it, such as `if (this.isOpen)`. */
const GUARDED = newMark();

/** Since its abort, the path has passed any undecided test. `if (!signal.aborted)` may guard a commit. */
const TESTED = newMark();

/** Since its abort, the path has called unknown code that may throw or exit, such as `redirect('/')`. */
const MAY_HAVE_LEFT = newMark();

/** The path has aborted in a client's callback, and has awaited nothing since. */
const IN_CALLBACK = newMark();

/**
 * Whether an operation really runs after an abort. The engine runs callbacks and async functions at once, so
 * in `records.map(sendOrAbort)` it reaches the first abort before the second send. The program does not.
 */
const runsAfter = (abort: Site, { state, site }: OperationEvent): boolean =>
  site.chain.includes(abort) || (!(state.marks & IN_CALLBACK) && state.pending.length === 0);

/** Whether a test reads state that the analysis does not know, as `this.isOpen` or `isOpen()` may. */
const mayDetectAbort = (test: Term): boolean =>
  hasFlag(test, Flag.Local | Flag.Shared) || test.freshTerms.at(-1)?.op === 'call';

/**
 * Whether a call may throw or exit, judged by its name in the code and by its name in its package. The two
 * differ after `import { redirect as leave }`.
 */
const mayLeave = (callee: Value, { code }: Invocation): boolean =>
  [code?.path ?? [], libraryNameOf(callee)?.split(/[:.]/).slice(1) ?? []].some((path) =>
    looksLikeThrowing(path, code?.isAwaited),
  );

const isAborted = ({ phase }: Session): boolean => phase === 'aborted' || phase === 'aborting';

/** Whether the program may have left this path: at an undecided test, or in unknown code that rethrows. */
const mayHaveThrown = ({ marks, errors }: State): boolean =>
  (marks & TESTED) !== 0 ||
  errors.some((error) => has(error, Status.Surfaced) || certainOrigins(error).length === 0);

/** Whether an error has led to an abort, or is that abort's own. */
const belongsToAbort = (error: ErrorRecord, abort: Site): boolean =>
  error.abort === abort || error.origins.some(({ site }) => site === abort);

export const useAfterAbort: Check = ({ interpreter, fates, report }) => {
  /**
   * The aborts after which some path begins again. An undecided test, such as `count % 100 === 0`, may always
   * choose that path.
   */
  const restarted = new Set<Site>();

  function reportUse(event: OperationEvent, error: ErrorRecord, abort: Site): void {
    const { operation, state } = event;
    const isRetry = relationOf(error, event) === 'retry';
    const mayBeSkipped = mayHaveThrown(state) || ((state.marks & MAY_HAVE_LEFT) !== 0 && !isRetry);
    const mayBeGuarded = (state.marks & GUARDED) !== 0 || (operation === 'commit' && mayBeSkipped);
    // A commit that is retried after the abort is always wrong. A test can only limit the retries, and a
    // later begin, as for the next batch, comes too late.
    const retriesCommit = isRetry && operation === 'commit';
    if (mayBeGuarded && !retriesCommit) return;
    if (!belongsToAbort(error, abort) || !runsAfter(abort, event)) return;

    for (const origin of certainOrigins(error)) {
      report({
        ...about(event),
        kind: 'invalid-order',
        detail: 'after-abort',
        related: abort,
        origin,
        // A wrapper may send other records, such as a dead letter, outside of a transaction.
        holdsForAnyClient: !mayBeSkipped && (operation !== 'send' || isRetry),
        unless: () => (restarted.has(abort) && !retriesCommit) || fates.possibleExitAfter(origin),
      });
    }
  }

  function judge(event: OperationEvent): void {
    const { operation, state, session } = event;
    const { end: abort, isEscaped, isClosed } = session;
    if (!isAborted(session) || !abort || isEscaped || isClosed) return;
    if (operation === 'begin' && state.errors.length > 0) restarted.add(abort);
    if (operation === 'init' || isAccepted('aborted', operation)) return;
    if (fates.isStopping(state)) return;

    for (const error of state.errors) reportUse(event, error, abort);
  }

  return {
    branched(state, test, { loopExit }) {
      // Only undecided tests after an abort count, except a loop's own test and a test of the error
      // (`taint`).
      if (loopExit || test.kind !== 'term' || test.taint !== 0 || !state.sessions.some(isAborted)) return;
      state.marks |= mayDetectAbort(test) ? TESTED | GUARDED : TESTED;
    },
    calledUnknown(callee, call) {
      if (call.state.sessions.some(isAborted) && mayLeave(callee, call) && mayReact(interpreter, call)) {
        call.state.marks |= MAY_HAVE_LEFT;
      }
    },
    operation(event) {
      judge(event);
      const { operation, state } = event;
      if (operation === 'begin') state.marks &= ~(TESTED | GUARDED | MAY_HAVE_LEFT);
      if (operation === 'abort' && state.errors.some(({ table }) => table?.style === 'callback')) {
        state.marks |= IN_CALLBACK;
      }
    },
    awaited(state) {
      state.marks &= ~IN_CALLBACK;
    },
  };
};
