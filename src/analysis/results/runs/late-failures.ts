/* Records the code whose failure would make an entry point throw after a commit has succeeded. */
import type { CheckContext } from '../../checks/check.js';
import type { State } from '../../domain/state.js';
import type { Position } from '../../engine/interpreter.js';
import type { Observer } from '../../kafka/events.js';

export function lateFailures({ interpreter }: CheckContext): Observer {
  // The engine lets unknown code fail only where a handler could see it.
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
      if (value.kind === 'term') noteUnhandled(state, position);
    },
    exit({ state, kind }) {
      if (kind !== 'throw') return;
      for (const { site, commit } of state.errors.flatMap(({ origins }) => origins)) {
        if (commit) interpreter.coverage.failedLate(site);
      }
    },
  };
}
