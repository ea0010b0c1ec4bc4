/*
 * Tells a method that may retry its callback from a queue or a circuit breaker. Those stay unknown code,
 * because the options of their instance, such as a `fallback`, may be unknown.
 */
import { encloses } from '../../domain/sites.ts';
import { State } from '../../domain/state.ts';
import { isCallable, type Value } from '../../domain/values.ts';
import type { Call, IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { isModelCode } from '../../project/project.ts';
import { fieldOf, valueAtPath } from '../imports.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { functionsIn, mayReach, sourceValueOf } from './reached-code.ts';

/** The `catch` blocks and the arguments of `.catch()` in some functions. */
const handlersIn = (functions: readonly IrFunction[]): Location[] =>
  [
    ...instructionsOf(functions, 'catch').filter(({ isFinally }) => !isFinally),
    ...instructionsOf(functions, 'call').flatMap((call) => (calleeNameOf(call) === 'catch' ? call.args : [])),
  ].map(({ at }) => at);

/**
 * Whether a function calls itself and may hold the same task, in a parameter or a captured variable. A
 * queue's `next()` calls itself too, but has neither.
 */
const mayRecurseWithTask = ({ name = '', names, parameters, depth }: IrFunction): boolean =>
  names.has(name) && (parameters.length > 0 || depth > 1);

/**
 * Whether a call runs one of cockatiel's policies, as `this.guard.execute(task)` does. The policy may be made
 * in the same file, imported from another, or passed to the constructor.
 */
function executesPolicy(interpreter: Interpreter, call: Call, module: IrModule, receiver: Value): boolean {
  if (calleeNameOf(call) !== 'execute') return false;
  if ([...module.imports.values()].some(({ specifier }) => specifier === 'cockatiel')) return true;
  const [firstName, ...names] = call.path;
  const memberOf = (owner: Value | undefined, name: string): Value | undefined =>
    owner && fieldOf(interpreter, new State(interpreter.shared), sourceValueOf(interpreter, owner), name);
  const callee =
    firstName === 'this' ? names.reduce(memberOf, receiver) : valueAtPath(interpreter, module, call.path);
  return (
    callee !== undefined && functionsIn(sourceValueOf(interpreter, callee)).some(({ at }) => isModelCode(at))
  );
}

/** Whether a method leads to a loop, recursion or a retry policy, or uses its callback in a `catch`. */
export function mayRetry(
  interpreter: Interpreter,
  receiver: Value,
  name: string,
  { state, args }: Invocation,
): boolean {
  const method = fieldOf(interpreter, state, receiver, name);
  // Without its source, a retry cannot be ruled out.
  if (method?.kind !== 'closure') return true;
  const callbacks = args.flatMap((arg, index) => (isCallable(arg) ? [method.fn.parameterNames[index]] : []));
  return mayReach(interpreter, [method.fn], ({ code, fn, module }, reached) => {
    if (code.op === 'read' && callbacks.includes(code.variable.name)) {
      return handlersIn([...reached]).some((handler) => encloses(handler, code.at));
    }
    if (code.op !== 'call') return false;
    if (fn.blocks.some(({ isInLoop }) => isInLoop) || mayRecurseWithTask(fn)) return true;
    return executesPolicy(interpreter, code, module, receiver);
  });
}
