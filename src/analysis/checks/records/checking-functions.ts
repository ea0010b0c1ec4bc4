/*
 * Tells `ensureAdmin(user)` and `countRequest()` from `cancelOrder(id)`, by their source. The engine skips
 * all three, since none uses Kafka. They are read here, and only if a report depends on it.
 */
import { oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { State } from '../../domain/state.ts';
import { fieldNameOf, type Value } from '../../domain/values.ts';
import {
  functionsAt,
  functionsIn,
  functionsNamed,
  irNodesIn,
  sourceValueOf,
} from '../../engine/calls/reached-code.ts';
import { readInstance } from '../../engine/calls/unread-classes.ts';
import { fieldOf } from '../../engine/imports.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { isConstant, type Block, type Call, type IrFunction, type Operand } from '../../ir/instructions.ts';
import { calleeNameOf, isOnlyTested, isReturnedAtOnce } from '../../ir/uses.ts';
import { looksLikeReading, looksLikeWriting } from '../../name-guesses/locks.ts';
import { loggingNamedBy } from '../../name-guesses/logging.ts';
import {
  looksLikeBackgroundWork,
  looksLikeBuilder,
  looksLikeChange,
  looksLikeTest,
} from '../../name-guesses/receipts.ts';
import { looksLikeWaitOrQuery } from '../../name-guesses/recovery.ts';
import { constantKeyOf, find, type Node } from '../../project/references.ts';

/** A call that the engine has not executed. */
export interface SkippedCall extends Pick<Invocation, 'receiver'> {
  readonly callee: Value;
  readonly isAwaited: boolean;
}

function sourceOf(interpreter: Interpreter, { callee, receiver }: SkippedCall): IrFunction[] {
  const state = new State(interpreter.shared);
  const name = fieldNameOf(callee);
  const instance = readInstance(interpreter, state, receiver);
  const method = instance && name ? fieldOf(interpreter, state, instance, name) : undefined;
  return functionsIn(method ?? sourceValueOf(interpreter, callee));
}

const leadsToThrow = ({ terminator }: Block): boolean =>
  terminator.op === 'jump' ? leadsToThrow(terminator.target) : terminator.op === 'throw';

/** Whether a call logs or counts. One that is awaited or returned may write, as `workLog.create()` does. */
const isLogging = (call: Call): boolean =>
  !call.isAwaited && call.isDiscarded === true && loggingNamedBy(call.path, true) !== undefined;

/** The code of a function, without its logging and without what it does just before it throws. */
function passingCodeOf(interpreter: Interpreter, fn: IrFunction): Node[] {
  const rejecting = new Set<Node['code']>(
    fn.blocks.filter(leadsToThrow).flatMap((block) => block.instructions),
  );
  return irNodesIn(interpreter, fn).filter(
    ({ code }) => !rejecting.has(code) && !(code.op === 'call' && isLogging(code)),
  );
}

/** Whether an object outlives a call: it is read from `this`, an import or a variable of the top level. */
function isShared(node: Node | undefined): boolean {
  const code = node?.code;
  if (code?.op === 'load') return isShared(node?.sources.get(code.object));
  if (code?.op === 'read') return code.variable.depth === 0 || code.variable.name === 'this';
  return code?.op === 'import';
}

function isSumOrTime({ code }: Node): boolean {
  if (code.op === 'call') return code.path[0] === 'Date';
  return code.op === 'step' || (code.op === 'prim' && code.operator === '+');
}

/** Whether an operand is a number, a sum or the time, or a variable that is assigned one of the last two. */
function isMeasurement(operand: Operand | undefined, { sources, module }: Node): boolean {
  if (operand !== undefined && isConstant(operand)) return typeof operand.constant === 'number';
  const source = sources.get(operand);
  if (source?.code.op !== 'read') return source !== undefined && isSumOrTime(source);
  return find(module, 'write', source.code.variable).some((write) =>
    write.sources.values().some(isSumOrTime),
  );
}

/** The names of the calls in a chain, such as `lean` and `findById` in `User.findById(id).lean()`. */
function stepsOf(node: Node | undefined): string[] {
  if (node?.code.op !== 'call') return [];
  const earlier = stepsOf(node.sources.get(node.code.receiver));
  return [calleeNameOf(node.code), ...earlier.filter((name) => !looksLikeBuilder(name))];
}

/** Whether an awaited call of unknown code only answers a question. */
function isQuestion(call: Call, node: Node): boolean {
  const steps = stepsOf(node);
  // The name `fetch` does not tell the method of the request.
  if (steps.some((name) => name === 'fetch' || looksLikeChange(name) || looksLikeWriting(name))) return false;
  const readsByName = steps.some((name) => looksLikeReading(name) || looksLikeTest(name));
  const selects = !call.isDiscarded && looksLikeReading(constantKeyOf(call.args[0]?.value) ?? '');
  return readsByName || selects || looksLikeWaitOrQuery(call.path) || isOnlyTested(call, node.fn);
}

/** Whether a call that is not awaited changes a shared object, or starts work in the background. */
function changesOrStarts(call: Call, node: Node): boolean {
  if (looksLikeBackgroundWork(call.path)) return true;
  const name = calleeNameOf(call);
  // `counts.set(key, count + 1)` and `counter.add(1)` only count.
  const amount = call.args[name === 'set' ? 1 : 0];
  const counts = (name === 'set' || name === 'add') && isMeasurement(amount?.value, node);
  if (counts || looksLikeBuilder(name)) return false;
  return isShared(node.sources.get(call.receiver)) && looksLikeChange(name);
}

/**
 * Whether an instruction does work that lasts.
 *
 * @param returnsPromise - Whether a call that its function returns is as good as awaited.
 */
function isWork(interpreter: Interpreter, node: Node, returnsPromise: boolean): boolean {
  const { code, fn, sources } = node;
  if (code.op === 'write') return code.variable.depth === 0 && !isMeasurement(code.from, node);
  if (code.op === 'store') return isShared(sources.get(code.object)) && !isMeasurement(code.from, node);
  // A promise that is awaited later may come from any call.
  if (code.op === 'await') return sources.get(code.from)?.code.op !== 'call';
  if (code.op !== 'call') return false;

  const text = constantKeyOf(code.args[0]?.value) ?? '';
  if (text.includes(' ') && looksLikeWriting(text)) return true;
  const isBuiltIn = interpreter.models.isGlobal(code.path[0] ?? '') && code.path[0] !== 'fetch';
  const givesPromise = returnsPromise && isReturnedAtOnce(code, fn) && !isBuiltIn;
  if (!code.isAwaited && !givesPromise) return changesOrStarts(code, node);
  // In `save(order) { return this.orders.save(order); }`, the name would lead back to the method itself.
  const isDirect = code.path.length === (code.path[0] === 'this' ? 2 : 1);
  const isRead = isDirect && functionsNamed(interpreter, code).some(({ isAsync }) => isAsync);
  return !isRead && !isQuestion(code, node);
}

/** Whether a function has a source, and neither it nor those that it calls show any work. */
export const onlyChecksOrCounts = oncePer((call: SkippedCall, interpreter: Interpreter): boolean => {
  const functions = sourceOf(interpreter, call);
  const reached = reachableFrom(functions, (fn) =>
    passingCodeOf(interpreter, fn).flatMap((node) => functionsAt(interpreter, node)),
  );
  const doesWork = (fn: IrFunction): boolean => {
    const returnsPromise = fn.isAsync || (call.isAwaited && functions.includes(fn));
    return passingCodeOf(interpreter, fn).some((node) => isWork(interpreter, node, returnsPromise));
  };
  return functions.length > 0 && ![...reached].some(doesWork);
});
