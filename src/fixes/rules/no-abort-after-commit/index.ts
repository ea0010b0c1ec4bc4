import { profileOf } from '../../../clients/index.js';
import { contains, enclosingCatch, enclosingTry } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import {
  DOUBLES_RECORD,
  IN_DOUBT,
  RUNS_RECOVERY,
  SAFE,
  weakest,
  type Applicability,
} from '../../applicability.js';
import { clientOf, limited, type Candidate, type FixContext, type Source } from '../../candidate.js';
import { inserted, removed, type Change } from '../../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, moved, trimmed } from '../../editing/layout.js';
import { namesIn, sharesVariables } from '../../editing/names.js';
import {
  awaitingStatement,
  endBefore,
  endOfLineComments,
  isRethrow,
  isUsing,
  statementListOf,
  separatorBefore,
  statementsAfter,
} from '../../editing/statements.js';
import { reaches } from '../../calls.js';
import { doesOnly, PASSIVE } from '../../effects.js';
import { hasOtherFailures } from '../../preconditions/failures.js';
import { alwaysThrows, isUnguarded, safetyOfReaching } from '../../preconditions/handlers.js';
import { abortIfRequired } from './commit-callback.js';
import { conditionalAbort } from './conditional-abort.js';
import { skippableAbortOf, onlyAbortsAndLogs } from './skippable-abort.js';
import { wholeHandler, type WholeHandlerIds } from './whole-handler.js';

type MessageIds = 'moveCommit' | 'checkActive' | 'rethrowEnded' | 'resumeCommit' | WholeHandlerIds;

/** The fixes that keep a failed commit from leading to an abort. */
export function withoutLateAbort(context: FixContext): Candidate<MessageIds>[] {
  const { call, isInConsumer, related: commit = call } = context.finding;
  // Only with kafkajs can the commit leave the `try`. Other clients need the abort after a refused commit.
  const simplest = profileOf(clientOf(context)).behaviour.stuckAfterFailedEnd
    ? commitAfterTry(context, commit)
    : abortIfRequired(context, commit);

  // If a statement after the commit fails and the handler rethrows, the consumer gets the record again.
  const attempt = enclosingTry(commit);
  const later = statementsAfter(commit).filter((statement) => attempt && contains(attempt.block, statement));
  const isRedelivered =
    isInConsumer &&
    attempt?.handler &&
    alwaysThrows(attempt.handler.body) &&
    later.some((statement) => hasOtherFailures(context, statement));
  const changes = [...wholeHandler(context), ...simplest, ...conditionalAbort(context)];
  return limited(changes, isRedelivered ? DOUBLES_RECORD : safetyForCallers(context, attempt));
}

/**
 * With this fix, a caller's handler gets the commit's error in place of the failed abort's. If it tests the
 * error, it may then retry a commit that has succeeded.
 */
function safetyForCallers(context: FixContext, attempt: TSESTree.Node | undefined): Applicability {
  // This concerns only a commit in a `try`, and an awaited abort whose error is not caught.
  if (!attempt || !isUnguarded(context.finding.node)) return SAFE;
  const mayRecover = [...context.analysis.errorTests].some(([test, { sources }]) => {
    const testsErrorOfAttempt = sources.some(({ node }) => contains(attempt, node));
    // Only a test in a caller counts, and not one that the `try` statement itself runs.
    if (!testsErrorOfAttempt || reaches(context, attempt, (node) => node === test)) return false;
    const handler = enclosingCatch(test);
    return !handler || safetyOfReaching(context, [handler.body]) !== SAFE;
  });
  return mayRecover ? weakest(RUNS_RECOVERY, IN_DOUBT) : SAFE;
}

/** Whether code is one simple statement, perhaps in an `if` or a `try`: `if (tx) { await tx.abort(); }`. */
function isSingleStatement(node: TSESTree.Statement): boolean {
  if (node.type === T.IfStatement) return !node.alternate && isSingleStatement(node.consequent);
  if (node.type === T.TryStatement) return !node.finalizer && isSingleStatement(node.block);
  return node.type !== T.BlockStatement || (node.body.length === 1 && node.body.every(isSingleStatement));
}

/**
 * Whether a handler only aborts and rethrows, so that the commit can move out of its `try` without losing any
 * handling.
 */
function onlyAborts(context: FixContext, { param: error, body }: TSESTree.CatchClause): boolean {
  const [first, ...rest] = body.body;
  const { node, offender } = context.finding;
  // A helper that gets the error may log it.
  const takesError =
    node !== offender && error?.type === T.Identifier && namesIn(context.sourceCode, node).has(error.name);
  return (
    first !== undefined &&
    contains(first, node) &&
    isSingleStatement(first) &&
    !takesError &&
    isRethrow(rest, error) &&
    onlyAbortsAndLogs(context, first)
  );
}

/** Moves the commit, and what follows it, out of a `try` whose `catch` only aborts and rethrows. */
function commitAfterTry(context: FixContext, commit: TSESTree.Node): Candidate<MessageIds>[] {
  const statement = awaitingStatement(commit);
  const attempt = enclosingTry(commit);
  if (!statement || !attempt?.handler || attempt.finalizer || !statementListOf(attempt)) return [];
  const { block, handler } = attempt;
  const index = block.body.indexOf(statement);
  // A commit that is nested (-1) cannot move, and one that comes first (0) would leave the `try` empty.
  if (index < 1 || !onlyAborts(context, handler)) return [];
  // A helper that sends before it commits must stay in the `try`, so that a failed send is still aborted.
  if (!doesOnly(context, commit, ...PASSIVE, 'abort', 'commit')) return [];

  // The moved statements would leave the scope of what the block declares.
  const kept = block.body.slice(0, index);
  if (block.body.some(isUsing) || sharesVariables(context.sourceCode, kept, block.body.slice(index))) {
    return [];
  }
  return [
    {
      change: movedAfter(context.sourceCode, attempt, statement),
      messageId: 'moveCommit',
      applicability: skippableAbortOf(context)?.applicability ?? SAFE,
    },
  ];
}

/** Moves the statements of a `try` block from `first` on, with their comments, to after the `try`. */
function movedAfter(source: Source, attempt: TSESTree.TryStatement, first: TSESTree.Statement): Change {
  const { body, range } = attempt.block;
  const outer = indentAt(source, attempt.range[0]);
  const start = endOfLineComments(source, source.getTokenBefore(first)?.range[1] ?? first.range[0]);
  const rest: TSESTree.Range = [start, endBefore(source, range[1] - 1)];
  const pieces = isFirstOnLine(source, first.range[0])
    ? moved(source, rest, outer)
    : [layoutOf(source).newline + outer, trimmed(source, rest)];
  const separator = separatorBefore(source, body.at(-1) ?? first, source.getTokenAfter(attempt));
  return [removed(rest), inserted(endOfLineComments(source, attempt.range[1]), ...pieces, separator)];
}
