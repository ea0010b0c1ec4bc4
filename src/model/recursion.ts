import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import type { FileIndex } from './file-index.js';
import { enclosingFunction, type FunctionNode } from './syntax.js';

/** Whether a function may lead to another call of itself: it is named in it, or in a function that is, and so on. */
export const isRecursive = oncePer((fn: FunctionNode, index: FileIndex): boolean => {
  const callers = new Set([fn]);
  // A set is gone through to its end, with what is added meanwhile.
  for (const callee of callers) {
    for (const use of mentionsOf(callee, index)) {
      for (let caller = enclosingFunction(use); caller; caller = enclosingFunction(caller)) {
        if (caller === fn) return true;
        callers.add(caller);
      }
    }
  }
  return false;
});

/** Where the name of a function stands by itself, and that of a method behind `this`. */
function mentionsOf({ id, parent }: FunctionNode, index: FileIndex): readonly TSESTree.Node[] {
  const isMember = parent.type === T.MethodDefinition || parent.type === T.PropertyDefinition;
  const name = isMember ? parent.key : parent.type === T.VariableDeclarator ? parent.id : id;
  if (name?.type !== T.Identifier && name?.type !== T.PrivateIdentifier) return [];
  return (index.names.get(name.name) ?? []).filter((use) => {
    const owner =
      use.parent?.type === T.MemberExpression && use.parent.property === use ? use.parent.object : undefined;
    return isMember ? owner?.type === T.ThisExpression : use !== name && !owner;
  });
}
