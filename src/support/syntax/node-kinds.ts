import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';

export type FunctionNode =
  TSESTree.FunctionDeclaration | TSESTree.FunctionExpression | TSESTree.ArrowFunctionExpression;

export type ClassNode = TSESTree.ClassDeclaration | TSESTree.ClassExpression;

export type LoopNode =
  | TSESTree.ForStatement
  | TSESTree.ForOfStatement
  | TSESTree.ForInStatement
  | TSESTree.WhileStatement
  | TSESTree.DoWhileStatement;

export const hasType = (node: TSESTree.Node | undefined, types: readonly T[]): boolean =>
  node !== undefined && types.includes(node.type);

/** Every type of node that only TypeScript has. */
export const TYPESCRIPT_SYNTAX: readonly T[] = Object.values(T).filter((type) => type.startsWith('TS'));

/** The declarations that only TypeScript has. */
export const TYPE_DECLARATIONS: readonly T[] = [
  T.TSInterfaceDeclaration,
  T.TSTypeAliasDeclaration,
  T.TSEnumDeclaration,
  T.TSModuleDeclaration,
  T.TSImportEqualsDeclaration,
  T.TSNamespaceExportDeclaration,
];

export const isFunction = (node: TSESTree.Node): node is FunctionNode =>
  node.type === T.FunctionDeclaration ||
  node.type === T.FunctionExpression ||
  node.type === T.ArrowFunctionExpression;

export const isClass = (node: TSESTree.Node): node is ClassNode =>
  node.type === T.ClassDeclaration || node.type === T.ClassExpression;

export const isLoop = (node: TSESTree.Node): node is LoopNode =>
  node.type === T.ForStatement ||
  node.type === T.ForOfStatement ||
  node.type === T.ForInStatement ||
  node.type === T.WhileStatement ||
  node.type === T.DoWhileStatement;

/** A `catch` clause, a rejection handler or an error-first callback. */
export type Handler = TSESTree.CatchClause | FunctionNode;

export const isHandler = (node: TSESTree.Node | null | undefined): node is Handler =>
  !!node && (node.type === T.CatchClause || isFunction(node));

export const isEmptyBlock = (node: TSESTree.Node): boolean =>
  node.type === T.BlockStatement && node.body.length === 0;

/** Whether a node is `null` or `undefined`. */
export const isAbsentValue = (node: TSESTree.Node): boolean =>
  node.type === T.Literal ? node.raw === 'null' : node.type === T.Identifier && node.name === 'undefined';

export const isBoolean = (node: TSESTree.Node): node is TSESTree.BooleanLiteral =>
  node.type === T.Literal && typeof node.value === 'boolean';

/** Whether a node is a string or a template. */
export const isText = (node: TSESTree.Node): boolean =>
  node.type === T.TemplateLiteral || (node.type === T.Literal && typeof node.value === 'string');

/** Whether a node is a declaration such as `class TimeoutException extends Error {}`, which has no effect. */
export const isEmptyClass = (node: TSESTree.Node): boolean =>
  node.type === T.ClassDeclaration &&
  node.superClass?.type === T.Identifier &&
  node.body.body.length === 0 &&
  // ESLint's own parser has no decorators.
  !(node as { readonly decorators?: readonly unknown[] }).decorators?.length;

/** Whether a class member is `#name` or has TypeScript's `private`. */
export const isPrivateMember = (member: {
  readonly key: TSESTree.Node;
  readonly accessibility?: TSESTree.Accessibility | undefined;
}): boolean => member.key.type === T.PrivateIdentifier || member.accessibility === 'private';
