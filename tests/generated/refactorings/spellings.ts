/* Rewrites that use a newer built-in in place of plain code that does the same. */
import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { isFunction } from '../../../src/support/syntax/node-kinds.ts';
import type { Refactoring, Rewriter } from './rewriter.ts';

type Node = TSESTree.Node;

const isGlobal = (node: Node, name: string, { source }: Rewriter): boolean =>
  source.getText(node) === name &&
  !source.scopeManager?.scopes.some((scope) => scope.set.get(name)?.defs.length);

/** The call in `await f(x)`, unless it is a method's. */
function awaitedCallOf(node: Node): TSESTree.CallExpression | undefined {
  const isAwaited = node.type === T.CallExpression && node.parent.type === T.AwaitExpression;
  return isAwaited && node.callee.type === T.Identifier && !node.optional ? node : undefined;
}

/** The receiver and the callback of `items.map(callback)`, if that is the argument of `Promise.all`. */
function mappingOf(node: Node, file: Rewriter): readonly [Node, Node] | undefined {
  if (node.type !== T.CallExpression || node.callee.type !== T.MemberExpression) return undefined;
  const {
    callee,
    parent,
    arguments: [callback],
  } = node;
  const isArgument =
    parent.type === T.CallExpression && file.source.getText(parent.callee).startsWith('Promise.all');
  const isMap = file.source.getText(callee.property) === 'map' && !callee.optional;
  return isArgument && isMap && callback && isFunction(callback) ? [callee.object, callback] : undefined;
}

export const SPELLINGS: Readonly<Record<string, Refactoring>> = {
  'Error.isError': (node, file) =>
    node.type === T.BinaryExpression && node.operator === 'instanceof' && isGlobal(node.right, 'Error', file)
      ? `Error.isError(${file.print(node.left)})`
      : undefined,
  'Promise.try': (node, file) => {
    const call = awaitedCallOf(node);
    return call && `Promise.try(${file.all([call.callee, ...call.arguments], ', ')})`;
  },
  'Temporal.Now': (node, { source }) =>
    node.type === T.CallExpression && source.getText(node) === 'Date.now()'
      ? 'Temporal.Now.instant().epochMilliseconds'
      : undefined,
  'Set.union': (node, file) => {
    const [list] = node.type === T.NewExpression && isGlobal(node.callee, 'Set', file) ? node.arguments : [];
    const items = list?.type === T.ArrayExpression ? list.elements.filter((item) => item !== null) : [];
    if (items.length < 2) return undefined;
    return `new Set([${file.all(items.slice(0, 1))}]).union(new Set([${file.all(items.slice(1), ', ')}]))`;
  },
  'iterator helpers': (node, file) => {
    const [items, callback] = mappingOf(node, file) ?? [];
    return items && callback && `(${file.print(items)}).values().map(${file.print(callback)})`;
  },
  'scheduler.wait': (node, file) => {
    const isSleep = /^new Promise\(\(?(\w+)\)? => setTimeout\(\1, [^,]+\)\)$/;
    const [executor] =
      node.type === T.NewExpression && isSleep.test(file.source.getText(node)) ? node.arguments : [];
    const timer = executor && isFunction(executor) ? executor.body : undefined;
    if (timer?.type !== T.CallExpression) return undefined;
    const name = file.fresh('timers');
    file.declare(`import * as ${name} from 'node:timers/promises';`);
    return `${name}.scheduler.wait(${file.all(timer.arguments.slice(1))})`;
  },
};
