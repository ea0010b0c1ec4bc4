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
import type { Block, Call, IrFunction } from '../../ir/instructions.ts';
import { allInstructionsOf, isCallersOutcome, isUnused } from '../../ir/uses.ts';
import { looksLikeReading, looksLikeWriting } from '../../name-guesses/locks.ts';
import { loggingNamedBy } from '../../name-guesses/logging.ts';
import {
  looksLikeChange,
  looksLikeGuard,
  looksLikeQueryOption,
  looksLikeTest,
} from '../../name-guesses/receipts.ts';
import { looksLikeWaitOrQuery } from '../../name-guesses/recovery.ts';
import { constantKeyOf, type Node } from '../../project/references.ts';

/** A call that the engine has not executed. */
export interface SkippedCall extends Pick<Invocation, 'receiver'> {
  readonly callee: Value;
  readonly isForEffect: boolean;
}

function sourceOf(interpreter: Interpreter, { callee, receiver }: SkippedCall): IrFunction[] {
  const state = new State(interpreter.shared);
  const name = fieldNameOf(callee);
  const instance = readInstance(interpreter, state, receiver);
  const method = instance && name ? fieldOf(interpreter, state, instance, name) : undefined;
  return functionsIn(method ?? sourceValueOf(interpreter, callee));
}

const isLogging = (call: Call): boolean => !call.isAwaited && loggingNamedBy(call.path, true) !== undefined;

const leadsToThrow = ({ terminator }: Block): boolean =>
  terminator.op === 'jump' ? leadsToThrow(terminator.target) : terminator.op === 'throw';

/** The code of a function, without its logging and without what it does just before it throws. */
function passingCodeOf(interpreter: Interpreter, fn: IrFunction): Node[] {
  const rejecting = new Set<Node['code']>(
    fn.blocks.filter(leadsToThrow).flatMap((block) => block.instructions),
  );
  return irNodesIn(interpreter, fn).filter(
    ({ code }) => !rejecting.has(code) && !(code.op === 'call' && isLogging(code)),
  );
}

/** Whether a value is another one plus 1. */
function isCount(node: Node | undefined): boolean {
  const code = node?.code;
  if (code?.op === 'step') return constantKeyOf(code.by) === '1';
  return code?.op === 'prim' && code.operator === '+' && constantKeyOf(code.args[1]) === '1';
}

/** Whether a call of code that cannot be read may change something. */
function mayWrite(call: Call, { fn, sources }: Node): boolean {
  const name = call.path.findLast((part) => !looksLikeQueryOption(part)) ?? '';
  const texts = [name, constantKeyOf(call.args[0]?.value) ?? ''];
  if (!call.isAwaited) {
    if (name === 'set' && isCount(sources.get(call.args[1]?.value))) return false;
    if (looksLikeGuard(name) || call.path[0] === 'assert') return false;
  }
  // The name `fetch` does not tell the method of the request.
  if (name === 'fetch' || looksLikeChange(name) || texts.some(looksLikeWriting)) return true;
  if (call.isDiscarded || isUnused(call, fn)) return true;
  if (!call.isAwaited && !isCallersOutcome(call, fn)) return false;
  return !texts.some(looksLikeReading) && !looksLikeTest(name) && !looksLikeWaitOrQuery(call.path);
}

/** Whether an instruction may change something outside its function, other than a count. */
function isEffect(interpreter: Interpreter, node: Node): boolean {
  const { code, fn, sources } = node;
  if (code.op === 'store' || (code.op === 'write' && code.variable.depth < fn.depth)) {
    return !isCount(sources.get(code.from));
  }
  // A promise that is awaited later may come from any call.
  if (code.op === 'await') return sources.get(code.from)?.code.op !== 'call';
  if (code.op !== 'call') return false;
  // In `save(order) { return this.orders.save(order); }`, the name would lead back to the method itself.
  const isDirect = code.path.length === (code.path[0] === 'this' ? 2 : 1);
  return !(isDirect && functionsNamed(interpreter, code).length > 0) && mayWrite(code, node);
}

/** Whether the source of a function, and of those that it calls, shows that it only checks or counts. */
export const onlyChecksOrCounts = oncePer((call: SkippedCall, interpreter: Interpreter): boolean => {
  const functions = sourceOf(interpreter, call);
  const reached = [
    ...reachableFrom(functions, (fn) =>
      passingCodeOf(interpreter, fn).flatMap((node) => functionsAt(interpreter, node)),
    ),
  ];
  // `await sendMail(row)` that can neither reject nor answer is no check, even if it is still a stub.
  const mayReject = reached.flatMap(allInstructionsOf).some(({ op }) => op === 'throw');
  if (call.isForEffect && functions.some(({ isAsync }) => isAsync) && !mayReject) return false;

  const code = reached.flatMap((fn) => passingCodeOf(interpreter, fn));
  return functions.length > 0 && !code.some((node) => isEffect(interpreter, node));
});
