/* What declarations and callees are called, read from the syntax alone. */
import { AST_NODE_TYPES as T, type TSESTree } from '../syntax/estree.js';

/** An expression without the wrappers that do not change its value. */
export function withoutWrappers(node: TSESTree.Node): TSESTree.Node {
  switch (node.type) {
    case T.TSAsExpression:
    case T.TSSatisfiesExpression:
    case T.TSTypeAssertion:
    case T.TSNonNullExpression:
    case T.TSInstantiationExpression:
      return withoutWrappers(node.expression);
    default:
      return node;
  }
}

/** The name of a property key that is written out. */
export function keyName(key: TSESTree.Node, computed: boolean): string | undefined {
  if (key.type === T.Literal) return String(key.value);
  if (key.type === T.PrivateIdentifier) return `#${key.name}`;
  return key.type === T.Identifier && !computed ? key.name : undefined;
}

/** The names that spell an expression: `this.log().warn` is `['this', 'log', 'warn']`. */
export function pathOf(expression: TSESTree.Node): string[] {
  const node = withoutWrappers(expression);
  switch (node.type) {
    case T.Identifier:
      return [node.name];
    case T.ThisExpression:
      return ['this'];
    case T.MemberExpression:
      return [...pathOf(node.object), keyName(node.property, node.computed) ?? ''];
    case T.ChainExpression:
      return pathOf(node.expression);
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
    default:
      return [];
  }
}

/** The names that a statement declares with `var`, in nested statements too. */
export function hoistedNames(node: TSESTree.Node | null): string[] {
  switch (node?.type) {
    case T.VariableDeclaration:
      return node.kind === 'var' ? node.declarations.flatMap(({ id }) => boundNames(id)) : [];
    case T.ExportNamedDeclaration:
      return hoistedNames(node.declaration);
    case T.Program:
    case T.BlockStatement:
      return node.body.flatMap(hoistedNames);
    case T.IfStatement:
      return [node.consequent, node.alternate].flatMap(hoistedNames);
    case T.ForStatement:
      return [node.init, node.body].flatMap(hoistedNames);
    case T.ForInStatement:
    case T.ForOfStatement:
      return [node.left, node.body].flatMap(hoistedNames);
    case T.WhileStatement:
    case T.DoWhileStatement:
    case T.LabeledStatement:
      return hoistedNames(node.body);
    case T.TryStatement:
      return [node.block, node.handler?.body ?? null, node.finalizer].flatMap(hoistedNames);
    case T.SwitchStatement:
      return node.cases.flatMap(({ consequent }) => consequent.flatMap(hoistedNames));
    default:
      return [];
  }
}
