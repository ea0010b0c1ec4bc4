/*
 * Finds the application's own calls in a branch that a fix would remove. Even if the branch cannot run, such
 * a call shows what its author wanted to happen, and may be the only use of the recovery code:
 *
 *   if (error instanceof TransactionAbortableException) await this.restart();
 */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { importedFrom } from '../../support/syntax/imported-from.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { globalPathOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { directOperationsAt, functionOf } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { isSameCode } from '../editing/statements.ts';
import { doesOnly, effectsOf, LOG_LEVELS, mayDo } from '../effects.ts';
import { holdsProducer } from './producers.ts';

/** Whether a call goes to the client, judged by its receiver: the analysis does not run a dead branch. */
function isClientCall(context: FixContext, call: TSESTree.CallExpression): boolean {
  const { analysis, sourceCode } = context;
  const targetOf = (node: TSESTree.Node): TSESTree.Node =>
    calledMethod(node)?.receiver ?? ('callee' in node ? node.callee : node);
  const target = targetOf(call);
  return (
    holdsProducer(context, target) ||
    analysis.sources.some(
      ({ node }) =>
        directOperationsAt(context, node).size > 0 && isSameCode(sourceCode, [targetOf(node)], [target]),
    )
  );
}

/** Whether a call is a method of a global or of a package's value, as `Sentry.captureException()` is. */
function isLibraryMethod({ analysis, sourceCode }: FixContext, call: TSESTree.CallExpression): boolean {
  const receiver = calledMethod(call)?.receiver;
  if (!receiver) return false;
  const specifier = importedFrom(sourceCode, receiver);
  if (specifier === undefined) return globalPathOf(sourceCode, receiver) !== undefined;

  const isPackageName = /^@?\w/.test(specifier); // unlike `./bus` or `~/bus`
  return isPackageName && analysis.fileOf(specifier) === undefined;
}

function isApplicationCall(context: FixContext, call: TSESTree.CallExpression): boolean {
  const { sourceCode } = context;
  const callee = functionOf(context, { source: sourceCode, node: call.callee });
  if (callee) {
    // A recursive call and a sleep are parts of the retry.
    const isRecursion = callee.source === sourceCode && contains(callee.node, call);
    return !isRecursion && !(mayDo(context, call, 'sleep') && doesOnly(context, call, 'sleep'));
  }
  return (
    !isClientCall(context, call) &&
    !isLibraryMethod(context, call) &&
    !LOG_LEVELS.test(calledMethod(call)?.name ?? '') &&
    globalPathOf(sourceCode, call.callee) !== 'setTimeout' &&
    // Only the call itself counts here, without its arguments.
    effectsOf(context, call, sourceCode, (part) => part !== call).has('unknown')
  );
}

/** Whether code calls a function of the project, or an unknown function that may be one. */
export const callsApplication = (context: FixContext, code: readonly TSESTree.Node[]): boolean =>
  code
    .flatMap((part) => nodesIn(context.sourceCode, part))
    .some((node) => node.type === T.CallExpression && isApplicationCall(context, node));
