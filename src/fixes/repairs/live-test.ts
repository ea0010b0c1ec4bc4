/*
 * Removes a test for abortable errors from the handler of an abort, although it is not shown to be dead. The
 * analysis may be unable to read it, or the client may pass it, as librdkafka does:
 *
 *   if (error.isTxnRequiresAbort) await producer.abortTransaction();
 *   else throw error;
 *
 * Its errors then take the path of every other failed abort.
 */
import { isClientPackage } from '../../clients/packages.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasThrow } from '../../support/syntax/exits.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { isHandler } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { functionOf } from '../calls.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { withoutTest } from '../editing/dead-branch.ts';
import { doesOnly, LOG_LEVELS, mayDo } from '../effects.ts';
import { callsApplication } from '../preconditions/application-calls.ts';
import { branchRemovals, type RemovalIds } from './branch-removals.ts';

/** Whether a branch that may run does more than log, wait and abort again. */
function hasOtherWork(context: FixContext, branch: readonly TSESTree.Node[]): boolean {
  // The analysis may not have run the branch, so its calls are told apart by their methods.
  const isOtherMethod = (node: TSESTree.Node): boolean => {
    const name = calledMethod(node)?.name;
    if (node.type !== T.CallExpression || name === undefined) return false;
    return (
      !/^abort(?:Transaction)?$/.test(name) &&
      !LOG_LEVELS.test(name) &&
      !functionOf(context, { source: context.sourceCode, node: node.callee }) &&
      !doesOnly(context, node, 'log', 'sleep', 'compute', 'abort')
    );
  };
  return (
    callsApplication(context, branch) ||
    hasThrow(branch) ||
    branch.some(
      (code) =>
        mayDo(context, code, 'assign', 'write', 'exit') ||
        nodesIn(context.sourceCode, code).some(isOtherMethod),
    )
  );
}

export function withoutLiveTest(context: FixContext): Candidate<RemovalIds>[] {
  const { sourceCode, finding } = context;
  const { node, handler, detail } = finding;
  // With the detail 'shared', the test also sees the errors of other calls.
  if (detail !== 'own' || !isHandler(handler) || !contains(handler, node)) return [];
  // A predicate of the project may be true for other errors too.
  if (node.type === T.CallExpression && functionOf(context, { source: sourceCode, node: node.callee })) {
    return [];
  }
  // Two kinds of unread call count as pure: the reported predicate, whose name says that it tests for
  // abortable errors, and the client's own predicates, such as `isKafkaJSError`.
  const isPure = (test: TSESTree.Node): boolean =>
    doesOnly(context, test, 'compute') ||
    (test.type === T.CallExpression &&
      (test === node || isClientPackage(importedFrom(sourceCode, test.callee) ?? '')));
  const { change, dropped = [] } = withoutTest(sourceCode, node, isPure) ?? {};
  if (!change || hasOtherWork(context, dropped)) return [];
  // If the rest of the handler rethrows, the abort may now be reported as unguarded. It always was unguarded.
  return branchRemovals(context, [{ change }]).map((fix) =>
    fix.messageId === 'removeBranch' ? { ...fix, mayUncover: ['unguarded-abort'] } : fix,
  );
}
