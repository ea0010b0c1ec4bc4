/* Chooses the untraced calls that are worth a note. A note on each would bury those that can do harm. */
import { encloses } from '../../domain/sites.ts';
import type { Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { loadModule, type Parser } from '../../project/parse.ts';
import type { Footprint, UnreachedCall } from '../../result.ts';

/** Whether a handler in a function calls a name, as in `catch { await bus.publish(order); }`. */
function isCalledInHandler(name: string, fn: IrFunction, { functions }: IrModule): boolean {
  const inside = functions.filter(({ at }) => encloses(fn.at, at));
  const calls = instructionsOf(inside, 'call');
  const handlers = [
    ...instructionsOf(inside, 'catch'),
    ...calls.flatMap((call) => (calleeNameOf(call) === 'catch' ? call.args : [])),
  ];
  return calls.some(
    (call) => calleeNameOf(call) === name && handlers.some(({ at }) => encloses(at, call.at)),
  );
}

/** Whether a call is in a `try` in a loop, and that loop does not go through a list. */
const isInRetryLoop = (call: Call, { blocks }: IrFunction): boolean =>
  blocks.some(({ instructions, isInLoop, handler }) => isInLoop && handler && instructions.includes(call)) &&
  !blocks.some(({ terminator }) => terminator.op === 'next');

/** Whether a function is the callback in `await retry(() => bus.publish(order))`. */
const isWrapped = ({ at, parent }: IrFunction): boolean =>
  instructionsOf(parent ? [parent] : [], 'call').some(
    (call) => call.isAwaited && call.args.some((arg) => arg.at === at),
  );

/** Whether a call may be repeated after a failure, passes a callback, or has to recover the producer. */
export function isRiskyCall(
  { at, callee }: Pick<UnreachedCall, 'at' | 'callee'>,
  footprints: readonly Footprint[],
  parser: Parser | undefined,
): boolean {
  const failures = footprints.flatMap((footprint) => footprint.failures);
  if (failures.some(({ keeping, entry }) => keeping && encloses(entry, callee.at))) return true;

  const module = loadModule(at.file, parser);
  if (!module) return false;
  const isRisky = (call: Call, fn: IrFunction): boolean =>
    isCalledInHandler(callee.name, fn, module) ||
    isInRetryLoop(call, fn) ||
    isWrapped(fn) ||
    module.functions.some((callback) => encloses(call.at, callback.at));
  return module.functions.some((fn) =>
    instructionsOf([fn], 'call').some(
      (call) => call.at.line === at.line && calleeNameOf(call) === callee.name && isRisky(call, fn),
    ),
  );
}
