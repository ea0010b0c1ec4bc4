/* What leaves an entry point. */
import { oncePer } from '../../support/memoize.js';
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import { contentsOf } from '../domain/heap.js';
import { reachable, sharedAddresses } from '../domain/reachability.js';
import { State } from '../domain/state.js';
import { isNullish, type Value } from '../domain/values.js';
import { errorsIn, errorsWhere } from '../engine/error-flow.js';
import { isArgument } from '../engine/invoke.js';
import type { Exit, Machine } from '../engine/machine.js';
import { reactionsTo } from '../engine/reactions.js';

/** The errors that are surfaced: those in the result, and those that were passed on before. */
export function surfacedAtExit(m: Machine, { state, value }: Exit): number {
  return errorsWhere(state, (error) => has(error, Status.Surfaced)) | errorsIn(m, state, [value], 'all');
}

/** The values that outlive an entry point: its result, and what it has stored where other code can read it. */
export function outliving(m: Machine, { state, value, entry, kind }: Exit): ReadonlySet<Value> {
  const roots =
    entry.kind === 'module'
      ? []
      : sharedAddresses(state).flatMap((address) => contentsOf(state.heap.get(address)));
  return reachable(m.values, state, kind === 'side' ? roots : [value, ...roots], 'all');
}

/** The values that the linted module's exports hold. Ask only once all entry points have run. */
export const exportedBy = oncePer((m: Machine): ReadonlySet<Value> =>
  reachable(m.values, new State(m.shared), m.exported, 'data'),
);

export const isHandedOut = (m: Machine, value: Value): boolean =>
  exportedBy(m).has(value) || m.returned.has(value);

/** Whether an error leads to unknown code. An answer to the request, such as `response.sendStatus(503)` or `next(error)`, does not stop the server. */
export const mayEndProcess = (m: Machine, fault: Fault): boolean =>
  reactionsTo(m, fault).some(({ kind, callee }) => kind === 'call' && !isArgument(callee));

/** Whether the path has emptied a shared variable or field, as code does that creates its producer on demand. */
const hasClearedShared = (state: State): boolean =>
  sharedAddresses(state).some((address) => contentsOf(state.heap.get(address)).some(isNullish));

/** How a path has given up the producer of an error. One that is only closed can be connected again, which does not make it new. */
export function recoveryOf(state: State, error: ErrorRecord): 'closed' | 'replaced' | undefined {
  if (!has(error, Status.Recovered)) return undefined;
  if (has(error, Status.Replaced)) return 'replaced';
  return state.sessionOf(error.producer)?.isClosed && !hasClearedShared(state) ? 'closed' : 'replaced';
}
