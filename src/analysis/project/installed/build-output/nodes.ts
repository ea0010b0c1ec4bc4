/* Reads, builds and replaces the nodes of a compiled file's syntax tree. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import { isNode } from '../../../../support/syntax/walk.ts';
import { helperOf } from './helper-names.ts';

export type AstNode = TSESTree.Node;

/** A new node at the position of another. It needs only the fields that the lowering reads. */
export const nodeAt = <Type extends T>(
  { range, loc }: AstNode,
  type: Type,
  fields: Partial<Record<keyof Extract<AstNode, { type: Type }>, unknown>>,
): Extract<AstNode, { type: Type }> =>
  ({ ...fields, type, range, loc }) as unknown as Extract<AstNode, { type: Type }>;

export const identifier = (at: AstNode, name: string): AstNode => nodeAt(at, T.Identifier, { name });

export const assignment = (at: AstNode, left: AstNode, right = identifier(at, 'undefined')): AstNode =>
  nodeAt(at, T.AssignmentExpression, { operator: '=', left, right });

export const member = (at: AstNode, object: AstNode | undefined, property: AstNode): AstNode =>
  nodeAt(at, T.MemberExpression, { object, property, computed: property.type !== T.PrivateIdentifier });

export const variable = (at: AstNode, name: string, init?: AstNode): AstNode =>
  nodeAt(at, T.VariableDeclaration, {
    kind: 'var',
    declarations: [nodeAt(at, T.VariableDeclarator, { id: identifier(at, name), init })],
  });

export const identifierOf = (node: AstNode | null | undefined): string | undefined =>
  node?.type === T.Identifier ? node.name : undefined;

export const stringOf = (node: AstNode | undefined): string | undefined =>
  node?.type === T.Literal && typeof node.value === 'string' ? node.value : undefined;

export const isVoid = (node: AstNode): boolean => node.type === T.UnaryExpression && node.operator === 'void';

export const expressionOf = (node: AstNode | undefined): AstNode | undefined =>
  node?.type === T.ExpressionStatement ? node.expression : undefined;

/** The variable of a statement that declares exactly one. */
export function declaredBy(statement: AstNode): { name?: string | undefined; init?: AstNode | undefined } {
  const [only, other] = statement.type === T.VariableDeclaration ? statement.declarations : [];
  return only && !other ? { name: identifierOf(only.id), init: only.init ?? undefined } : {};
}

export const propertiesOf = (node: AstNode | undefined): TSESTree.Property[] =>
  node?.type === T.ObjectExpression ? node.properties.filter((property) => property.type === T.Property) : [];

export const propertyOf = (node: AstNode | undefined, name: string): AstNode | undefined =>
  propertiesOf(node).find(({ key }) => identifierOf(key) === name)?.value;

/** What a function returns in its last statement. */
export function returnedBy(node: AstNode | undefined): AstNode | undefined {
  if (!node || !('generator' in node) || !node.body) return undefined;
  if (node.body.type !== T.BlockStatement) return node.body;
  const last = node.body.body.at(-1);
  return last?.type === T.ReturnStatement ? (last.argument ?? undefined) : undefined;
}

/** The arguments of a call of one of these helpers; none for any other node. */
export const argumentsOf = (node: AstNode | undefined, ...helpers: string[]): readonly AstNode[] =>
  node?.type === T.CallExpression && helpers.includes(helperOf(node) ?? '') ? node.arguments : [];

/** Gives the replacement of a node, or undefined to keep it. */
export type NodeRewrite = (node: AstNode) => AstNode | undefined;

/**
 * Rewrites a tree in place, children first. The names of properties are left out, so each identifier is a
 * variable or a label.
 */
export function rewrite(node: AstNode, replace: NodeRewrite, enters?: (node: AstNode) => boolean): AstNode {
  if (enters?.(node) === false) return node;
  const fields = node as unknown as Record<string, unknown>;
  for (const key in fields) {
    const field = fields[key];
    if (typeof field !== 'object' || key === 'range' || key === 'loc') continue;
    if (Array.isArray(field)) {
      field.forEach((child: unknown, index) => {
        if (isNode(child)) field[index] = rewrite(child, replace, enters);
      });
    } else if (isNode(field)) {
      const isPropertyName = (key === 'key' || key === 'property') && !fields['computed'];
      if (!isPropertyName) fields[key] = rewrite(field, replace, enters);
    }
  }
  return replace(node) ?? node;
}
