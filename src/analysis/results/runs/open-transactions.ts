/*
 * Records the transactions that an error leaves open, at the next begin or at the end of an entry point. The
 * error may be the application's own:
 *
 *   const tx = await producer.transaction();
 *   if (!row.id) throw new Error('Missing id');
 */
import type { CheckContext } from '../../checks/check.ts';
import { isHandled } from '../../checks/recovery/fates/fate.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { failureListenersOf } from '../../engine/entry-points/workers.ts';
import type { Exit, Interpreter } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';

/**
 * Whether an uncaught error is the unhandled rejection of a timer or a listener. The application's own may
 * also end a script, or go to a job queue's listener, which may exit.
 */
function mayEndProcess(interpreter: Interpreter, { entry, kind }: Exit, error: ErrorRecord): boolean {
  if (kind !== 'throw' && has(error, Status.Caught)) return false;
  const { runsOnce, isResultDiscarded } = behaviourOf(entry);
  if (isResultDiscarded) return true;
  return !error.table && (runsOnce ?? failureListenersOf(interpreter).has(interpreter.coverage.current));
}

/** @param leftOpen - Gets the begins of those transactions. */
export const recordOpenTransactions = (
  { interpreter, fates }: CheckContext,
  leftOpen: Set<Site | undefined>,
): Observer => ({
  operation({ operation, session: { phase, begin, isClosed }, state }) {
    const isOpen = phase === 'open' && !isClosed;
    if (operation === 'begin' && isOpen && state.errors.length > 0) leftOpen.add(begin);
  },
  exit(exit) {
    const { state, kind, entry } = exit;
    // A `side` exit ends only a listener. A transaction that was passed in is left to the caller.
    if (kind === 'side' || entry.isInTransaction || state.errors.length === 0) return;

    const mayEndTransaction = (error: ErrorRecord): boolean =>
      isHandled(fates.fateAtExit(exit, error)) || mayEndProcess(interpreter, exit, error);
    for (const { phase, begin, isClosed } of state.sessions) {
      const isOpen = begin && phase === 'open' && !isClosed;
      if (isOpen && !state.errors.some(mayEndTransaction)) leftOpen.add(begin);
    }
  },
});
