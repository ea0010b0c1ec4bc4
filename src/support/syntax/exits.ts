import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { nestedStatements } from './nested-statements.ts';
import { isLoop } from './node-kinds.ts';
import { calledMethod } from './static-name.ts';
import { unwrapped } from './unwrapped.ts';

/** Whether a statement never completes normally: every path throws, returns, jumps or exits the process. */
export function alwaysLeaves(node: TSESTree.Node): boolean {
  switch (node.type) {
    case T.ThrowStatement:
    case T.ReturnStatement:
    case T.BreakStatement:
    case T.ContinueStatement:
      return true;
    case T.ExpressionStatement:
      return isProcessExit(node.expression);
    case T.BlockStatement:
      return node.body.some(alwaysLeaves);
    case T.IfStatement:
      return alwaysLeaves(node.consequent) && node.alternate !== null && alwaysLeaves(node.alternate);
    case T.TryStatement:
      if (node.finalizer !== null && alwaysLeaves(node.finalizer)) return true;
      return alwaysLeaves(node.block) && (node.handler === null || alwaysLeaves(node.handler.body));
    case T.SwitchStatement: {
      const hasDefault = node.cases.some(({ test }) => test === null);
      if (!hasDefault || node.cases.at(-1)?.consequent.length === 0) return false;
      // An empty case falls through to the next.
      return node.cases.every(({ consequent }) => consequent.length === 0 || leavesSwitch(consequent));
    }
    default:
      return false;
  }
}

/** Whether a case always leaves, and has no `break`, after which the code below the `switch` may run. */
const leavesSwitch = (consequent: readonly TSESTree.Statement[]): boolean =>
  consequent.some(alwaysLeaves) && !exitsOf(consequent).some((exit) => exit.type === T.BreakStatement);

export const isProcessExit = (node: TSESTree.Node): boolean => {
  const { receiver, name } = calledMethod(unwrapped(node)) ?? {};
  const isProcess = receiver?.type === T.Identifier && receiver.name === 'process';
  return isProcess && (name === 'exit' || name === 'abort');
};

/** A statement that completes abruptly. */
export type ExitStatement =
  TSESTree.ThrowStatement | TSESTree.ReturnStatement | TSESTree.BreakStatement | TSESTree.ContinueStatement;

/** The statements that transfer control out of a list of statements, not counting nested functions. */
export function exitsOf(statements: readonly TSESTree.Node[]): ExitStatement[] {
  return statements.flatMap((node) =>
    node.type === T.ThrowStatement || node.type === T.ReturnStatement || isJump(node)
      ? [node]
      : exitsOf(nestedStatements(node)).filter((exit) => !isTargetOf(exit, node)),
  );
}

/** Whether statements have a `throw`, not counting nested functions. */
export const hasThrow = (statements: readonly TSESTree.Node[]): boolean =>
  exitsOf(statements).some(({ type }) => type === T.ThrowStatement);

function isTargetOf(exit: ExitStatement, node: TSESTree.Node): boolean {
  if (!isJump(exit)) return false;
  if (exit.label) return node.type === T.LabeledStatement && node.label.name === exit.label.name;
  return isLoop(node) || (node.type === T.SwitchStatement && exit.type === T.BreakStatement);
}

/** Whether a statement is `break` or `continue`. */
export const isJump = (node: TSESTree.Node): node is TSESTree.BreakStatement | TSESTree.ContinueStatement =>
  node.type === T.ContinueStatement || node.type === T.BreakStatement;
