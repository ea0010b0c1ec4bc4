/* What declarations and callees are called, read from the syntax alone. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { nestedStatements } from '../../support/syntax/nested-statements.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';

/** The names that spell an expression: `this.log().warn` is `['this', 'log', 'warn']`. */
export function pathOf(expression: TSESTree.Node): string[] {
  const node = unwrapped(expression);
  switch (node.type) {
    case T.Identifier:
      return [node.name];
    case T.ThisExpression:
      return ['this'];
    case T.MemberExpression:
      return [...pathOf(node.object), memberName(node) ?? ''];
    case T.TSQualifiedName:
      return [...pathOf(node.left), node.right.name];
    case T.CallExpression:
      return pathOf(node.callee);
    default:
      return [''];
  }
}

/** The names that a binding pattern declares. */
export function boundNames(pattern: TSESTree.Node | null): string[] {
  switch (pattern?.type) {
    case T.Identifier:
      return [pattern.name];
    case T.ObjectPattern:
      return pattern.properties.flatMap((part) => boundNames(part.type === T.Property ? part.value : part));
    case T.ArrayPattern:
      return pattern.elements.flatMap(boundNames);
    case T.AssignmentPattern:
      return boundNames(pattern.left);
    case T.RestElement:
      return boundNames(pattern.argument);
    case T.TSParameterProperty:
      return boundNames(pattern.parameter);
    default:
      return [];
  }
}

/** The declaration of an export statement, or the statement itself. */
export const declarationOf = (node: TSESTree.Node): TSESTree.Node =>
  node.type === T.ExportNamedDeclaration || node.type === T.ExportDefaultDeclaration
    ? (node.declaration ?? node)
    : node;

/** The block-scoped names that a statement declares. */
export function lexicalNames(statement: TSESTree.Node): string[] {
  const node = declarationOf(statement);
  switch (node.type) {
    case T.VariableDeclaration:
      return node.kind === 'var' ? [] : node.declarations.flatMap(({ id }) => boundNames(id));
    case T.FunctionDeclaration:
    case T.ClassDeclaration:
    case T.TSEnumDeclaration:
    case T.TSModuleDeclaration:
      return boundNames(node.id);
    case T.TSImportEqualsDeclaration:
      return node.moduleReference.type === T.TSExternalModuleReference ? [] : [node.id.name];
    default:
      return [];
  }
}

/** The variables to which a declaration gives a value. That of `declare var` is given elsewhere. */
export function initialisedNames(statement: TSESTree.Node): string[] {
  const node = declarationOf(statement);
  return node.type === T.VariableDeclaration
    ? node.declarations.flatMap(({ id, init }) => (init || node.declare ? boundNames(id) : []))
    : [];
}

/** The names that a statement declares with `var`, in nested statements too. */
export function hoistedNames(node: TSESTree.Node): string[] {
  if (node.type !== T.VariableDeclaration) return nestedStatements(node).flatMap(hoistedNames);
  return node.kind === 'var' ? node.declarations.flatMap(({ id }) => boundNames(id)) : [];
}
