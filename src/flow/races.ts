import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { type PromiseValue, type Value, debtOf, promise, errorsIn } from '../model/value.js';
import type { Interpreter } from './interpreter.js';
import { together } from './promises.js';
import { contains } from './sites.js';
import type { State } from './state.js';

/**
 * The promises that `Promise.race` or `Promise.any` can give. A deadline, which is always rejected, need not strike first.
 *
 * @param isAny - No rejection decides while another promise may be fulfilled.
 */
export function raced(
  it: Interpreter,
  state: State,
  value: Value | undefined,
  isAny: boolean,
  node: TSESTree.Node,
): readonly Value[] {
  const all = together(value);
  if (value?.kind !== 'list' || all.kind !== 'promise') return [all];
  const items = value.items.map((item) => (item.kind === 'promise' ? item : promise(true, item)));
  const fulfilled = items.filter((item) => item.fulfilled);
  if (fulfilled.length === 0) return [all];
  const rejected = isAny
    ? []
    : items.filter((item) => !item.fulfilled).map((item) => promise(false, item.value, all.owes));
  if (rejected.some((item) => errorsIn(item).length > 0)) return rejected;
  // Nothing in view shows that an unknown promise wins against an operation.
  const winners = fulfilled.filter(
    (item) => all.owes.length === 0 || item.owes.length > 0 || item.value.kind !== 'unknown',
  );
  const owes = leavesSends(it, state, items, value.many, node) ? [] : all.owes;
  return [
    ...(winners.length > 0 ? winners : fulfilled).map((item) => promise(true, item.value, owes)),
    ...rejected,
  ];
}

/** Whoever waits for the first of several sends has not waited for the others, unless a loop does it again. */
function leavesSends(
  it: Interpreter,
  state: State,
  items: readonly PromiseValue[],
  isMany: boolean,
  node: TSESTree.Node,
): boolean {
  const sends = items.flatMap(
    ({ owes }) => owes.map(debtOf).find((id) => state.fact('debt', id)?.operation === 'send') ?? [],
  );
  const isSeveral = new Set(sends).size > 1 || (isMany && sends.length === items.length);
  return isSeveral && !it.loops.some((loop) => loop.type !== T.ForOfStatement && contains(loop, node));
}
