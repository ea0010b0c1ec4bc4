/* Records the code whose failure would make an entry point throw after a commit has succeeded. */
import type { CheckContext } from '../../checks/check.ts';
import type { State } from '../../domain/state.ts';
import type { Position } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';

export function lateFailures({ interpreter }: CheckContext): Observer {
  // In a `try`, the engine lets unknown code fail. Outside one it may not, so the failure is noted here.
  const noteUnhandled = ({ sessions }: State, { site, isInTry }: Position): void => {
    if (!isInTry && sessions.some(({ phase }) => phase === 'committed')) {
      interpreter.coverage.failedLate(site);
    }
  };
  return {
    calledUnknown(_callee, call) {
      noteUnhandled(call.state, call);
    },
    awaited(state, value, position) {
      if (value.kind === 'term') noteUnhandled(state, position); // an unknown promise may reject
    },
    exit({ state, kind }) {
      if (kind !== 'throw') return;
      for (const { site, commit } of state.errors.flatMap(({ origins }) => origins)) {
        // Only an error of the application's own that follows a successful commit has `commit`.
        if (commit) interpreter.coverage.failedLate(site);
      }
    },
  };
}
