/*
 * Restores the top-level declarations that compilers turn into calls: enums, and the modules inside a bundle.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import {
  argumentsOf,
  declaredBy,
  expressionOf,
  identifier,
  identifierOf,
  nodeAt,
  propertiesOf,
  variable,
  type AstNode,
} from './nodes.ts';

/** The properties that `Code["A"] = "a"` or `Code[Code["A"] = 0] = "A"` defines; none for other code. */
function enumProperties(node: AstNode | undefined, owner: string | undefined): AstNode[] {
  if (node?.type !== T.AssignmentExpression || node.right.type !== T.Literal) return [];
  const { left, right } = node;
  if (left.type !== T.MemberExpression || !left.computed || identifierOf(left.object) !== owner) return [];
  const property = (key: AstNode, value: AstNode): AstNode =>
    nodeAt(node, T.Property, { key, value, kind: 'init', computed: true });
  return left.property.type === T.AssignmentExpression
    ? [property(right, left.property.right), property(left.property.right, right)]
    : [property(left.property, right)];
}

/**
 * `(function (Code) { Code["A"] = "a"; })(Code || (Code = {}))` becomes `Code = { A: "a" }`. The argument may
 * also be `{}`.
 */
export function restoreEnum(node: AstNode): AstNode | undefined {
  if (node.type !== T.CallExpression || !('generator' in node.callee)) return undefined;
  const { body, params } = node.callee;
  const [target] = node.arguments;
  if (body.type !== T.BlockStatement || !target) return undefined;
  const members = body.body
    .filter(({ type }) => type !== T.ReturnStatement)
    .map((statement) => enumProperties(expressionOf(statement), identifierOf(params[0])));
  const result = target.type === T.LogicalExpression ? target.right : target;
  let object: AstNode = result;
  while (object.type === T.AssignmentExpression) object = object.right;
  if (
    object.type !== T.ObjectExpression ||
    members.length === 0 ||
    members.some(({ length }) => length === 0)
  ) {
    return undefined;
  }
  Object.assign(object, { properties: members.flat() });
  return result;
}

/**
 * esbuild wraps a module that is imported on demand in `var init_a = __esm({ "a.ts"() { … } })`. Its code is
 * moved to the top level.
 */
function withoutLazyModule(statement: AstNode): AstNode[] {
  const { name, init } = declaredBy(statement);
  const module = propertiesOf(argumentsOf(init, '__esm')[0])[0]?.value;
  if (name === undefined || module?.type !== T.FunctionExpression) return [statement];
  const empty = nodeAt(module, T.FunctionExpression, { ...module, body: identifier(module, 'undefined') });
  return [variable(statement, name, empty), ...module.body.body];
}

export function restoreBundledModules(program: TSESTree.Program): void {
  Object.assign(program, { body: program.body.flatMap(withoutLazyModule) });
}
