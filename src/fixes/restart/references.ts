/* Finds the places in a file that refer to the same variable or field as an expression. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { oncePer } from '../../support/memoize.ts';
import type { Source } from '../candidate.ts';

export const allNodesOf = oncePer((source: Source): readonly TSESTree.Node[] => nodesIn(source, source.ast));

/** `a` in `a.b.c`. */
export function baseOf(expression: TSESTree.Node): TSESTree.Node {
  const node = unwrapped(expression);
  return node.type === T.MemberExpression ? baseOf(node.object) : node;
}

/** Whether two expressions are the same name, or the same path of fields such as `this.deps.producer`. */
export function isSameReference(source: Source, left: TSESTree.Node, right: TSESTree.Node): boolean {
  const [a, b] = [unwrapped(left), unwrapped(right)];
  if (a.type === T.MemberExpression && b.type === T.MemberExpression) {
    const name = memberName(a);
    return name !== undefined && name === memberName(b) && isSameReference(source, a.object, b.object);
  }
  if (a.type === T.Identifier && b.type === T.Identifier) {
    return a.name === b.name && variableOf(source, a) === variableOf(source, b);
  }
  return a.type === T.ThisExpression && b.type === T.ThisExpression;
}

/** Every place in the file with the same name or path of fields as an expression. */
export const referencesLike = (source: Source, expression: TSESTree.Node): TSESTree.Node[] =>
  allNodesOf(source).filter(
    (node) => node.type === expression.type && isSameReference(source, node, expression),
  );

/** Whether a reference is assigned there, also by destructuring. A declaration does not count. */
export function isAssigned(source: Source, reference: TSESTree.Node): boolean {
  const use = variableOf(source, reference)?.references.find(({ identifier }) => identifier === reference);
  if (use) return use.isWrite() && !use.init;

  // A field, as in `this.producer = next` or `[this.producer] = pool`
  const { parent } = wrapped(reference);
  const isInPattern = [parent, parent?.parent].some(
    (node) => node?.type === T.ArrayPattern || node?.type === T.ObjectPattern,
  );
  return isWritten(reference) || (reference.type === T.MemberExpression && isInPattern);
}

export function isInConstructor(node: TSESTree.Node): boolean {
  const method = enclosingFunction(node)?.parent;
  return method?.type === T.MethodDefinition && method.kind === 'constructor';
}

/**
 * The local variables that may share an object with an expression, because their initialiser mentions it or
 * another of them: `items` after `const { items } = order`. Returns the references to all of these.
 */
export function aliasesOf(source: Source, expression: TSESTree.Node): TSESTree.Node[] {
  const found = new Set(referencesLike(source, expression));
  // The loop also visits the references that it adds.
  for (const reference of found) {
    const declarator = source.getAncestors(reference).findLast((node) => node.type === T.VariableDeclarator);
    const init = declarator?.init;
    // The result of `await producer.send(record)` is neither the producer nor the record.
    if (!init || !contains(init, reference) || init.type === T.AwaitExpression) continue;
    if (enclosingFunction(declarator) !== enclosingFunction(reference)) continue;
    for (const { references } of source.getDeclaredVariables(declarator)) {
      for (const { identifier } of references) found.add(identifier);
    }
  }
  return [...found];
}
