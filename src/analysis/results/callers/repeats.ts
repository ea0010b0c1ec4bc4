/* Decides from the control flow alone whether a call may be made again after a failure. */
import { oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { looksLikeCallingOnce } from '../../name-guesses/control-flow.ts';
import { looksLikeLogging } from '../../name-guesses/logging.ts';
import { encloses } from '../../domain/sites.ts';
import type { Block, Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import { calleeNameOf, getsElement, instructionsOf, isInspected, isReturnedAtOnce } from '../../ir/uses.ts';
import { callRolesOfNames } from '../../selection/access.ts';
import { keyName } from '../../selection/flow.ts';
import { callsAfter, callsIn, successorsWithHandlerOf, usesAmong, type CallUse } from './uses.ts';

/** The calls that may queue the work again. Inside a loop, so may one that adds to the loop's list. */
const REQUEUING = /^(?:emit|unshift)$/;
const REQUEUING_IN_LOOP = /^(?:emit|unshift|push|concat|splice)$/;

/** Whether a call gives a transacting function to code that may retry it, or run it for a consumer. */
export function passesToUnknownCode({ call, fn, passes, runs, name }: CallUse): boolean {
  if (!passes) return false;
  if (runs) return true;
  // A consumer emits its records as 'data' or 'message'. An event with a computed name may be either.
  if (name === 'on' || name === 'once') {
    const event = keyName(call.args[0]?.value);
    return event === undefined || /^(?:data|message)$/.test(event);
  }
  // An undeclared function, such as `describe`, is assumed not to retry. `setInterval` is the exception.
  const isGlobal =
    call.path.length === 1 && instructionsOf([fn], 'global').some((code) => code.name === name);
  return name === 'setInterval' || !(isGlobal || looksLikeCallingOnce(name));
}

/**
 * Whether a failure may be followed by another call that sends the same records.
 *
 * @param uses - All uses in the module.
 * @param mayRecordFailure - The callee catches errors, and may record them where its caller looks.
 */
export function mayBeRepeated(use: CallUse, uses: readonly CallUse[], mayRecordFailure = true): boolean {
  const { call, block, fn, name } = use;
  const onSuccess = reachableFrom([block], (from) =>
    successorsWithHandlerOf(from).filter((next) => next !== from.handler),
  );
  // Skip the next iteration of `for (const record of records) publish(record)`, which sends another record.
  // A loop that a success leaves is a retry loop, so its next iteration is kept.
  const successorsWithSameWork = (from: Block): Block[] =>
    from.terminator.op === 'next' && onSuccess.has(from) && getsElement(call, from.terminator, fn)
      ? [from.terminator.done]
      : successorsWithHandlerOf(from);
  const later = callsAfter(use, successorsWithSameWork);
  const afterSuccess = callsAfter(use, (from) =>
    successorsWithSameWork(from).filter((next) => next !== from.handler),
  );
  // A later statement may fail too, after the commit has succeeded.
  const handlers = [...reachableFrom([block], successorsWithSameWork)].flatMap(
    ({ handler }) => handler ?? [],
  );
  const afterFailure = callsIn(reachableFrom(handlers, successorsWithSameWork));

  const useOf = (other: Call): CallUse | undefined => uses.find((known) => known.call === other);
  const requeuing = block.isInLoop ? REQUEUING_IN_LOOP : REQUEUING;
  const requeues = (other: Call): boolean => requeuing.test(calleeNameOf(other));
  // Any two calls may send the same records, whatever their names and arguments. The engine compares them.
  const mayRetry = (other: Call): boolean =>
    useOf(other) !== undefined || (!afterSuccess.includes(other) && requeues(other));
  if (afterFailure.some(mayRetry)) return true;

  // The failure may be in a result, or in a promise that is awaited later.
  const isStored = !call.isAwaited && !call.isDiscarded && !isReturnedAtOnce(call, fn);
  if (isStored || isInspected(call, fn)) {
    return later.some((other) => useOf(other) !== undefined || requeues(other));
  }

  // A loop or a callback may test the result before the next call.
  if (!call.isDiscarded && later.some((other) => other === call || useOf(other)?.passes === true)) {
    return true;
  }
  // The callee may have recorded the failure for a later call of the same name.
  return mayRecordFailure && later.some((other) => useOf(other)?.name === name);
}

/** Whether a wrapper such as `withSpan(name, task)` calls a parameter, and never again after a failure. */
export const callsParameterOnce = oncePer((wrapper: IrFunction, module: IrModule): boolean => {
  const functions = module.functions.filter(({ at }) => encloses(wrapper.at, at));
  const names = wrapper.parameterNames.filter((name) => name !== undefined);
  // A destructured or rest parameter cannot be followed by its name.
  if (names.length < wrapper.parameters.length || wrapper.restIndex !== undefined) return false;
  const uses = usesAmong(functions, callRolesOfNames(module, names)).filter(
    ({ call, runs }) => runs || !looksLikeLogging(call.path),
  );
  return (
    uses.some(({ runs }) => runs) && !uses.some((use) => passesToUnknownCode(use) || mayBeRepeated(use, uses))
  );
});
