import { AST_NODE_TYPES as T, type TSESTree } from './estree.js';

export type FunctionNode =
  TSESTree.FunctionDeclaration | TSESTree.FunctionExpression | TSESTree.ArrowFunctionExpression;

export type ClassNode = TSESTree.ClassDeclaration | TSESTree.ClassExpression;

export type LoopNode =
  | TSESTree.ForStatement
  | TSESTree.ForOfStatement
  | TSESTree.ForInStatement
  | TSESTree.WhileStatement
  | TSESTree.DoWhileStatement;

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
