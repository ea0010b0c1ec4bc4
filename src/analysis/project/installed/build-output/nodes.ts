/* Reads, builds and replaces the nodes of a compiled file's syntax tree. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.js';
import { isNode } from '../../../../support/syntax/walk.js';
import { helperOf } from './helper-names.js';

export type Node = TSESTree.Node;

/** A new node at the position of another. It needs only the fields that the lowering reads. */
export const nodeAt = <Type extends T>(
  { range, loc }: Node,
  type: Type,
  fields: Partial<Record<keyof Extract<Node, { type: Type }>, unknown>>,
): Extract<Node, { type: Type }> =>
  ({ ...fields, type, range, loc }) as unknown as Extract<Node, { type: Type }>;

export const identifier = (at: Node, name: string): Node => nodeAt(at, T.Identifier, { name });

export const assignment = (at: Node, left: Node, right = identifier(at, 'undefined')): Node =>
  nodeAt(at, T.AssignmentExpression, { operator: '=', left, right });

export const member = (at: Node, object: Node | undefined, property: Node): Node =>
  nodeAt(at, T.MemberExpression, { object, property, computed: property.type !== T.PrivateIdentifier });

export const variable = (at: Node, name: string, init?: Node): Node =>
  nodeAt(at, T.VariableDeclaration, {
    kind: 'var',
    declarations: [nodeAt(at, T.VariableDeclarator, { id: identifier(at, name), init })],
  });

export const nameOf = (node: Node | null | undefined): string | undefined =>
  node?.type === T.Identifier ? node.name : undefined;

export const stringOf = (node: Node | undefined): string | undefined =>
  node?.type === T.Literal && typeof node.value === 'string' ? node.value : undefined;

export const isVoid = (node: Node): boolean => node.type === T.UnaryExpression && node.operator === 'void';

export const expressionOf = (node: Node | undefined): Node | undefined =>
  node?.type === T.ExpressionStatement ? node.expression : undefined;

/** The variable of a statement that declares exactly one. */
export function declaredBy(statement: Node): { name?: string | undefined; init?: Node | undefined } {
  const [only, other] = statement.type === T.VariableDeclaration ? statement.declarations : [];
  return only && !other ? { name: nameOf(only.id), init: only.init ?? undefined } : {};
}

export const propertiesOf = (node: Node | undefined): TSESTree.Property[] =>
  node?.type === T.ObjectExpression ? node.properties.filter((property) => property.type === T.Property) : [];

export const propertyOf = (node: Node | undefined, name: string): Node | undefined =>
  propertiesOf(node).find(({ key }) => nameOf(key) === name)?.value;

/** What a function returns in its last statement. */
export function resultOf(node: Node | undefined): Node | undefined {
  if (!node || !('generator' in node) || !node.body) return undefined;
  if (node.body.type !== T.BlockStatement) return node.body;
  const last = node.body.body.at(-1);
  return last?.type === T.ReturnStatement ? (last.argument ?? undefined) : undefined;
}

/** The arguments of a call of one of these helpers; none for any other node. */
export const argumentsOf = (node: Node | undefined, ...helpers: string[]): readonly Node[] =>
  node?.type === T.CallExpression && helpers.includes(helperOf(node) ?? '') ? node.arguments : [];

/** Gives the replacement of a node, or undefined to keep it. */
export type Rewrite = (node: Node) => Node | undefined;

/**
 * Rewrites a tree in place, children first. The names of properties are left out, so each identifier is a
 * variable or a label.
 */
export function rewrite(node: Node, replace: Rewrite, enters?: (node: Node) => boolean): Node {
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
