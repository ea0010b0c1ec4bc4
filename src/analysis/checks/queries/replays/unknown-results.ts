/* What is known of the unknown call that has given a value, such as `await registry.encode(id, order)`. */
import { looksLikeEncoding } from '../../../domain/name-guesses.js';
import { ownersOf, untyped, type Value } from '../../../domain/values.js';
import type { Machine } from '../../../engine/machine.js';

/** The callee, followed by the arguments. Empty if the value is not the result of a call. */
function callOf(m: Machine, value: Value): readonly Value[] {
  const call = untyped(m.awaited.get(value) ?? value);
  if (call.kind !== 'term' || call.op !== 'call') return [];
  // A result that may differ each time wraps the call, together with its site.
  return call.site && call.args[0] ? callOf(m, call.args[0]) : call.args;
}

function nameOf(value: Value): string {
  if (value.kind === 'closure') return value.fn.name ?? '';
  return value.kind === 'term' && value.op !== 'function' ? value.name : '';
}

/** The names that lead to the callee: `['registry', 'encode']`. */
export const calleePathOf = (m: Machine, value: Value): string[] =>
  ownersOf(callOf(m, value)[0]).map(nameOf).filter(Boolean).reverse();

export const isEncoded = (m: Machine, value: Value): boolean => looksLikeEncoding(calleePathOf(m, value));

/** The arguments of the call, or the receiver of `order.serialize()`. */
export function operandsOf(m: Machine, value: Value): readonly Value[] {
  const [callee, ...args] = callOf(m, value);
  return args.length === 0 && callee?.kind === 'term' && isEncoded(m, value) ? callee.args : args;
}
