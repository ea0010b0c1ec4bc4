/* The wait for an element in `for await`, and whether it keeps apart the calls that the loop starts. */
import { durationOf, LONGEST_TRANSACTION } from '../../domain/durations.ts';
import { encloses } from '../../domain/sites.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import { libraryNameOf, nameIn, ownersOf, shapeOf, type Value } from '../../domain/values.ts';
import { mayBeTested } from '../../ir/uses.ts';
import type { Node } from '../../project/references.ts';
import { functionsAt, irNodesIn, mayReach } from '../calls/reached-code.ts';
import type { Interpreter, Position } from '../interpreter.ts';
import { awaitValue } from '../promises.ts';

/** Whether a value is an interval of `node:timers/promises`. Its elements are ticks, and not records. */
export const isInterval = (value: Value): boolean => libraryNameOf(value) === 'timers/promises:setInterval()';

/** Whether a value is an interval that outlasts any transaction. */
const isLongInterval = (value: Value): boolean =>
  value.kind === 'term' && isInterval(value) && durationOf(value.args[1]) >= LONGEST_TRANSACTION;

/** Whether an instruction assigns a field or an outer variable that is tested, as `isBusy = false` does. */
function writesFlag({ code, fn, module }: Node): boolean {
  const isShared = code.op === 'store' || (code.op === 'write' && code.variable.depth < fn.depth);
  return isShared && mayBeTested(code.at, module.functions);
}

/**
 * Whether the loop at a position has long pauses, or may skip its work while a flag is set. The engine cannot
 * see the latter: it runs a call at once, so the flag is clear again in the next iteration.
 */
function maySpaceIterations(interpreter: Interpreter, element: Value, { frame, site }: Position): boolean {
  if (ownersOf(element).some(isLongInterval)) return true;
  const nodes = frame ? irNodesIn(interpreter, frame.closure.fn) : [];
  const body = nodes.filter(({ code }) => 'at' in code && encloses(site.at, code.at));
  const called = body.flatMap((node) => functionsAt(interpreter, node));
  return mayReach(interpreter, called, writesFlag);
}

/**
 * Awaits the next element in `for await`. Waiting for an unknown one does not keep the iterations apart:
 * `for await (const row of rows) pending.push(publish(row))` overlaps. So the checks hear of that wait only
 * when the loop ends, unless the loop may space its work.
 */
export function awaitElement(
  interpreter: Interpreter,
  state: State,
  item: Value,
  position: Position,
): Outcome[] {
  const isData = nameIn(item, 'element') !== undefined && shapeOf(item)?.is !== 'promise';
  if (!isData || maySpaceIterations(interpreter, item, position)) {
    return awaitValue(interpreter, state, item, position);
  }
  awaitValue(interpreter, state, interpreter.values.undefined, position);
  return [returning(state, item)];
}
