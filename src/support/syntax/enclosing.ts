import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { isClass, isFunction, isLoop, type ClassNode, type FunctionNode } from './node-kinds.ts';

/** Whether a node lies within another. */
export const contains = (outer: TSESTree.Node, inner: TSESTree.Node): boolean =>
  inner.range[0] >= outer.range[0] && inner.range[1] <= outer.range[1];

/** The innermost function around a node; undefined at the top level. */
export function enclosingFunction(node: TSESTree.Node): FunctionNode | undefined {
  for (let at = node.parent; at; at = at.parent) if (isFunction(at)) return at;
  return undefined;
}

/** The innermost class around a node. */
export function enclosingClass(node: TSESTree.Node): ClassNode | undefined {
  for (let at = node.parent; at; at = at.parent) if (isClass(at)) return at;
  return undefined;
}

/** The innermost `try` whose block contains a node, within one function. */
export function enclosingTry(node: TSESTree.Node): TSESTree.TryStatement | undefined {
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    if (at.parent.type === T.TryStatement && at.parent.block === at) return at.parent;
  }
  return undefined;
}

/** The innermost catch clause around a node, within one function. */
export function enclosingCatch(node: TSESTree.Node): TSESTree.CatchClause | undefined {
  for (let at: TSESTree.Node | undefined = node; at && !isFunction(at); at = at.parent) {
    if (at.type === T.CatchClause) return at;
  }
  return undefined;
}

/** The innermost loop around a node, within its function. */
export function enclosingLoop(node: TSESTree.Node): TSESTree.Node | undefined {
  for (let at: TSESTree.Node | undefined = node.parent; at && !isFunction(at); at = at.parent) {
    if (isLoop(at)) return at;
  }
  return undefined;
}

export const isInLoop = (node: TSESTree.Node): boolean => enclosingLoop(node) !== undefined;

export const topLevelOf = (node: TSESTree.Node): TSESTree.ProgramStatement =>
  node.parent?.parent ? topLevelOf(node.parent) : (node as TSESTree.ProgramStatement);
