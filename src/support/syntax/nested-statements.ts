import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';

/**
 * The statements directly inside a statement, and the head of a `for` loop. Functions and classes are not
 * entered.
 */
export function nestedStatements(node: TSESTree.Node): readonly TSESTree.Node[] {
  switch (node.type) {
    case T.ExportNamedDeclaration:
      return node.declaration ? [node.declaration] : [];
    case T.Program:
    case T.BlockStatement:
      return node.body;
    case T.IfStatement:
      return [node.consequent, node.alternate].filter((part) => !!part);
    case T.ForStatement:
      return [node.init, node.body].filter((part) => !!part);
    case T.ForInStatement:
    case T.ForOfStatement:
      return [node.left, node.body];
    case T.WhileStatement:
    case T.DoWhileStatement:
    case T.LabeledStatement:
      return [node.body];
    case T.TryStatement:
      return [node.block, node.handler?.body, node.finalizer].filter((part) => !!part);
    case T.SwitchStatement:
      return node.cases.flatMap(({ consequent }) => consequent);
    default:
      return [];
  }
}
