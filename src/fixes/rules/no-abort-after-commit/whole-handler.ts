/* The changes for a whole handler that aborts after a commit. If it also swallows the error, both reports offer them. */
import type { Finding } from '../../../analysis/result.js';
import { contains } from '../../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../syntax/estree.js';
import { exitsOf } from '../../../syntax/exits.js';
import { isGlobalName } from '../../../syntax/variables.js';
import { someNode } from '../../../syntax/walk.js';
import { ASSUMES_ABORT, NEEDS_RESTART, NEEDS_REVIEW, RECOVERS, safeIf } from '../../applicability.js';
import { limited, type Candidate, type FixContext } from '../../candidate.js';
import { guarded } from '../../editing/abort-guard.js';
import { replaced, type Change } from '../../editing/change.js';
import { indentAt, layoutOf } from '../../editing/layout.js';
import { namesIn } from '../../editing/names.js';
import { newProducer } from '../../editing/new-producer.js';
import { rethrown } from '../../editing/rethrow.js';
import { appended, isThrowOf } from '../../editing/statements.js';
import { mentionsRollback, restAfter, suitsFailedCommit } from '../../preconditions/after-abort.js';
import { isUnguarded, recoversByItself } from '../../preconditions/handlers.js';
import { endsScript, propagationFrom } from '../../preconditions/rejection.js';
import { handlerOf, lateAbortOf, reportsFailure, skipping, type LateAbort } from './conditional-abort.js';

export type WholeHandlerIds = 'mendHandler' | 'resumeAndRethrow' | 'replaceProducer' | 'exit';

interface Mistakes {
  readonly handler: TSESTree.CatchClause;
  readonly late: Finding;
  readonly swallowed: Finding | undefined;
  readonly abort: LateAbort;
  /** The guard for the abort, if it has none. */
  readonly guard: Change;
  readonly resolves: readonly Finding[];
}

function mistakesOf(context: FixContext): Mistakes | undefined {
  const { finding, reported } = context;
  const handler = finding.kind === 'swallowed' ? finding.node : handlerOf(finding);
  const swallowed = reported.find(({ kind, node }) => kind === 'swallowed' && node === handler);
  const late = reported.find((one) => one.kind === 'abort-after-commit' && handlerOf(one) === handler);
  const abort = late && lateAbortOf({ ...context, finding: late });
  if (handler?.type !== T.CatchClause || !abort || (finding !== late && finding !== swallowed))
    return undefined;
  const guard = isUnguarded(late.node) ? guarded(context, late.node) : [];
  return { handler, late, swallowed, abort, guard, resolves: swallowed ? [swallowed, late] : [late] };
}

/** Replaces a kafkajs producer that the handler keeps. An await after the commit would let another call begin on it meanwhile. */
function replacementIn(context: FixContext, { handler, late, abort }: Mistakes): Change | undefined {
  const { client, isInConsumer, call, related: commit = call } = late;
  const { analysis, sourceCode } = context;
  const fates = analysis.entryPoints.flatMap(({ outcomes }) =>
    outcomes.flatMap((one) => (one.call === commit ? one.fate : [])),
  );
  const isKept = fates.includes('kept') && !fates.includes('replaced') && !fates.includes('exits');
  const awaitsLater = (node: TSESTree.Node): boolean =>
    node.type === T.AwaitExpression && node.range[0] > commit.range[1];
  if (client !== 'kafkajs' || isInConsumer || !isKept || abort.statement.parent !== handler.body)
    return undefined;
  if (someNode(handler.parent.block, sourceCode.visitorKeys, awaitsLater)) return undefined;
  return endsScript(propagationFrom(context, handler.parent))
    ? undefined
    : newProducer(context, handler.parent, abort.statement);
}

/** Aborts only before the commit, passes the error on, and replaces the producer where that is possible. */
export function wholeHandler(context: FixContext): Candidate<WholeHandlerIds>[] {
  const { sourceCode } = context;
  const mistakes = mistakesOf(context);
  if (!mistakes) return [];
  const { handler, swallowed, abort, guard, resolves } = mistakes;
  const { test, resumes } = abort.condition;
  const rest = restAfter(abort.statement);
  const limit = abort.mayThrow && mentionsRollback(sourceCode, rest) ? ASSUMES_ABORT : safeIf(!resumes);
  const rethrows = limited(swallowed ? rethrown(context, handler) : [], limit).map(
    (one): Candidate<WholeHandlerIds> => ({
      ...one,
      change: skipping(sourceCode, abort, one.change),
      resolves,
      followUps: {},
      messageId: resumes ? 'resumeAndRethrow' : 'mendHandler',
      data: { ...one.data, test },
    }),
  );
  const replacement = replacementIn(context, mistakes);
  if (!replacement) return rethrows;
  const passing =
    swallowed || !reportsFailure(context, handler, rest)
      ? rethrows
      : [{ change: skipping(sourceCode, abort, guard), resolves, data: { test } }];
  const replacing = passing.map((one): Candidate<WholeHandlerIds> => ({
    ...one,
    change: [...replacement, ...one.change],
    messageId: 'replaceProducer',
    recovers: true,
  }));
  return [...limited(replacing, NEEDS_REVIEW), ...rethrows];
}

/** Ends a consumer's process after an error. It then restarts from the committed offsets, whatever has become of the commit. */
export function exiting(context: FixContext): Candidate<WholeHandlerIds>[] {
  const { analysis, sourceCode } = context;
  const mistakes = mistakesOf(context);
  if (!mistakes?.late.isInConsumer || mistakes.handler.param?.type !== T.Identifier) return [];
  const { handler, swallowed, abort, guard, resolves } = mistakes;
  const { name } = mistakes.handler.param;
  const { body, parent: attempt } = handler;
  const [exit, other] = exitsOf(body.body);
  const hasOffsets = analysis.sources.some(
    ({ operation, node }) => operation === 'sendOffsets' && contains(attempt, node),
  );
  if (!hasOffsets || other || (exit && (exit !== body.body.at(-1) || !isThrowOf(exit, name)))) return [];
  if (attempt.finalizer || abort.condition.resumes || !isGlobalName(sourceCode, 'process', handler))
    return [];
  const { newline, semicolon } = layoutOf(sourceCode);
  const isLogged = body.body.some((one) => one !== exit && namesIn(sourceCode, one).has(name));
  const line = semicolon + newline + indentAt(sourceCode, abort.statement.range[0]);
  const text = `${isLogged ? '' : `console.error(${name})${line}`}process.exit(1)`;
  const change = skipping(sourceCode, abort, [
    ...guard,
    exit ? replaced(exit.range, text + semicolon) : appended(sourceCode, body, text),
  ]);
  const applicability = !suitsFailedCommit(context, restAfter(abort.statement), name)
    ? ASSUMES_ABORT
    : swallowed && recoversByItself(context, handler, attempt.block)
      ? RECOVERS
      : NEEDS_RESTART;
  return [
    {
      change,
      applicability,
      resolves,
      recovers: true,
      messageId: 'exit',
      data: { test: abort.condition.test },
    },
  ];
}
