import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { contains, enclosingCatch, enclosingTry } from '../../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf } from '../../../syntax/exits.js';
import { memberName } from '../../../syntax/static-name.js';
import { wrapped } from '../../../syntax/unwrapped.js';
import type { Candidate, FixContext } from '../../candidate.js';
import { inserted } from '../../editing/change.js';
import { enclosingStatement, type StatementList } from '../../editing/statements.js';

/** Whether the abort's own failure leaves a handler. With kafkajs it always fails after a commit. */
function endsHandler(abort: TSESTree.Node, handler: TSESTree.CatchClause): boolean {
  const attempt = enclosingTry(abort);
  return wrapped(abort).parent?.type === T.AwaitExpression && !(attempt && contains(handler, attempt));
}

/** The statements of a handler that run for an error of the commit. */
export function runsAfterFailedCommit({ finding }: FixContext, handler: TSESTree.CatchClause): StatementList {
  const { body } = handler.body;
  const isDirect = finding.offender === finding.node;
  return isDirect && endsHandler(finding.node, handler)
    ? body.filter(({ range }) => range[1] <= finding.node.range[0])
    : body;
}

/** Aborts only while `isActive()`, which is false once a commit has been attempted. The handler still gets the commit's errors. */
export function activeCheck({ finding, sourceCode }: FixContext): Candidate<'checkActive'>[] {
  const { node } = finding;
  if (node.type !== T.CallExpression || node.callee.type !== T.MemberExpression) return [];
  const { object, optional } = node.callee;
  const statement = enclosingStatement(node);
  if (memberName(node.callee) !== 'abort' || object.type !== T.Identifier) return [];
  if (statement?.type !== T.ExpressionStatement) return [];
  let handler = enclosingCatch(node);
  while (handler && finding.related && !contains(handler.parent.block, finding.related))
    handler = enclosingCatch(handler.parent);
  // The abort's error reports the failed commit today. The rest of the handler must then do so.
  if (!handler || (endsHandler(node, handler) && !alwaysThrows(handler))) return [];
  const test = `${sourceCode.getText(object)}${optional ? '?.' : '.'}isActive()`;
  return [
    {
      change: [inserted(statement.range[0], `if (${test}) `)],
      isSafe: false,
      isLastResort: true,
      messageId: 'checkActive',
      data: { test },
    },
  ];
}

const alwaysThrows = ({ body }: TSESTree.CatchClause): boolean =>
  alwaysLeaves(body) && exitsOf(body.body).every(({ type }) => type === T.ThrowStatement);
