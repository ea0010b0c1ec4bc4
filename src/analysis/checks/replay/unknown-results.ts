/* What is known of the unknown call that has given a value, such as `await registry.encode(id, order)`. */
import { COMPUTING_BUILT_INS } from '../../../support/built-ins.ts';
import { looksLikeEncoding, looksLikeFetching } from '../../name-guesses/records.ts';
import { ownersOf, untyped, type Value } from '../../domain/values.ts';
import {
  functionsIn,
  functionsNamed,
  mayReach,
  irNodesIn,
  sourceValueOf,
} from '../../engine/calls/reached-code.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { constantKeyOf, type Node } from '../../project/references.ts';

/** The callee, followed by the arguments. Empty if the value is not the result of a call. */
function callOf(interpreter: Interpreter, value: Value): readonly Value[] {
  const call = untyped(interpreter.awaited.get(value) ?? value);
  if (call.kind !== 'term' || call.op !== 'call') return [];
  // A result that may differ each time is a second `call` term: it has a site, and the real call as argument.
  return call.site && call.args[0] ? callOf(interpreter, call.args[0]) : call.args;
}

function nameOf(value: Value): string {
  if (value.kind === 'closure') return value.fn.name ?? '';
  return value.kind === 'term' && value.op !== 'function' ? value.name : '';
}

/** The names that lead to the callee: `['registry', 'encode']`. */
export const calleePathOf = (interpreter: Interpreter, value: Value): string[] =>
  ownersOf(callOf(interpreter, value)[0]).map(nameOf).filter(Boolean).reverse();

export const isEncoded = (interpreter: Interpreter, value: Value): boolean =>
  looksLikeEncoding(calleePathOf(interpreter, value));

/** Whether a call may get new data, as `await db.pending(shop)` does. `await Promise.all(…)` gets none. */
function mayFetch({ models }: Interpreter, { code, fn, users }: Node): boolean {
  if (code.op !== 'call' || code.isDiscarded) return false;
  // `Order.encode(order).finish()` encodes too.
  if ([code.path, code.path.slice(0, -1)].some(looksLikeEncoding)) return false;
  if (looksLikeFetching(code.path.at(-1) ?? '') && code.path[0] !== 'Promise') return true;
  const isWaitedFor = code.isAwaited || (fn.isAsync && users.some((user) => user.code.op === 'return'));
  return isWaitedFor && !models.isGlobal(code.path[0] ?? '');
}

/** Whether the callee is named like an encoder, but its body fetches data. */
export function isFetchedByEncoder(interpreter: Interpreter, value: Value): boolean {
  const [callee] = callOf(interpreter, value);
  return (
    callee !== undefined &&
    isEncoded(interpreter, value) &&
    functionsIn(sourceValueOf(interpreter, callee)).some((fn) =>
      irNodesIn(interpreter, fn).some((node) => mayFetch(interpreter, node)),
    )
  );
}

/** The methods of arrays and strings that return an equal value each time. */
const PURE_METHODS = /^(?:map|flatMap|filter|reduce|slice|concat|join|split|trim|replace|includes|getTime)$/;

/** Whether an instruction may read or change state. The project's callees are judged by their own code. */
function mayUseState(interpreter: Interpreter, { code, sources }: Node): boolean {
  if (code.op === 'read') {
    return code.variable.name === 'this' || (code.variable.isCaptured && code.variable.writeCount > 1);
  }
  if (code.op === 'load') {
    // `totals[id]` and `gauges.level` may change, unlike a field of a parameter or `EventType.Closed`.
    const owner = sources.get(code.object)?.code;
    const isOuter = owner?.op === 'import' || (owner?.op === 'read' && owner.variable.depth === 0);
    return isOuter && !/^[A-Z]/.test(constantKeyOf(code.key) ?? '');
  }
  // A `step` is an update such as `x++` or `x += by`.
  if (code.op !== 'call') return code.op === 'step';
  const name = code.path.at(-1) ?? '';
  return !(
    COMPUTING_BUILT_INS.test(code.path[0] ?? '') ||
    PURE_METHODS.test(name) ||
    looksLikeEncoding(code.path) ||
    functionsNamed(interpreter, code).length > 0
  );
}

/** Whether a value comes from a call that is named like a query, and whose body is unknown or uses state. */
export function isFetched(interpreter: Interpreter, value: Value): boolean {
  const [callee] = callOf(interpreter, value);
  if (!callee || !looksLikeFetching(calleePathOf(interpreter, value).at(-1) ?? '')) return false;
  const functions = functionsIn(sourceValueOf(interpreter, callee));
  return functions.length === 0 || mayReach(interpreter, functions, (node) => mayUseState(interpreter, node));
}

/** The arguments of the call, or the receiver of `order.serialize()`. */
export function callInputsOf(interpreter: Interpreter, value: Value): readonly Value[] {
  const [callee, ...args] = callOf(interpreter, value);
  return args.length === 0 && callee?.kind === 'term' && isEncoded(interpreter, value) ? callee.args : args;
}
