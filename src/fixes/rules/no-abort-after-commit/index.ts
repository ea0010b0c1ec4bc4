import { profileOf } from '../../../clients/index.js';
import {
  contains,
  enclosingCatch,
  enclosingFunction,
  enclosingTry,
} from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { isFunction, isHandler } from '../../../support/syntax/node-kinds.js';
import { discardOf, nextInChain, rejectionHandlerOf } from '../../../support/syntax/promise-chain.js';
import { lastNameOf } from '../../../support/syntax/static-name.js';
import {
  DOUBLES_RECORD,
  IN_DOUBT,
  RUNS_RECOVERY,
  SAFE,
  weakest,
  type Applicability,
} from '../../applicability.js';
import {
  alternatives,
  clientOf,
  limited,
  type Candidate,
  type FixContext,
  type Source,
} from '../../candidate.js';
import { inserted, removed, type Change } from '../../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, moved, trimmed } from '../../editing/layout.js';
import { namesIn, sharesVariables } from '../../editing/names.js';
import { deleted, withoutHandler } from '../../editing/removal.js';
import {
  awaitingStatement,
  conditional,
  enclosingStatement,
  endBefore,
  endOfLineComments,
  isRethrow,
  isUsing,
  keepingComments,
  lastExpression,
  listOf,
  prepended,
  separatorBefore,
  statementsAfter,
  statementsBefore,
} from '../../editing/statements.js';
import { restAfter, suitsFailedCommit } from '../../preconditions/after-abort.js';
import { reaches } from '../../calls.js';
import { doesOnly, PASSIVE } from '../../effects.js';
import { hasOtherFailures } from '../../preconditions/failures.js';
import { alwaysThrows, errorOf, isUnguarded, safetyOfReaching } from '../../preconditions/handlers.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { conditionalAbort, onlyAbortsAndLogs } from './conditional-abort.js';
import { wholeHandler, type WholeHandlerIds } from './whole-handler.js';

type MessageIds =
  'moveCommit' | 'removeAbort' | 'checkActive' | 'rethrowEnded' | 'resumeCommit' | WholeHandlerIds;

/** The fixes that keep a failed commit from leading to an abort. */
export function withoutLateAbort(context: FixContext): Candidate<MessageIds>[] {
  const { call, isInConsumer, related: commit = call } = context.finding;
  // Only with kafkajs can the abort simply go. The other clients need it after a refused commit.
  const simplest = profileOf(clientOf(context)).behaviour.stuckAfterFailedEnd
    ? [...withoutAbort(context, commit), ...commitAfterTry(context, commit)]
    : inCallback(context, commit);
  const attempt = enclosingTry(commit);
  const later = statementsAfter(commit).filter((one) => attempt && contains(attempt.block, one));
  const isRedelivered =
    isInConsumer &&
    attempt?.handler &&
    alwaysThrows(attempt.handler.body) &&
    later.some((one) => hasOtherFailures(context, one));
  const changes = [...wholeHandler(context), ...simplest, ...conditionalAbort(context)];
  return alternatives<MessageIds>(
    limited(changes, isRedelivered ? DOUBLES_RECORD : safetyForCallers(context, attempt)),
  );
}

/**
 * A caller's handler used to get the error of the failed abort, and now gets the commit's. If it tests the error, it may now
 * retry a commit that has succeeded.
 */
function safetyForCallers(context: FixContext, attempt: TSESTree.Node | undefined): Applicability {
  if (!attempt || !isUnguarded(context.finding.node)) return SAFE;
  const mayRecover = [...context.analysis.errorTests].some(([test, { sources }]) => {
    if (
      !sources.some(({ node }) => contains(attempt, node)) ||
      reaches(context, attempt, (node) => node === test)
    )
      return false;
    const handler = enclosingCatch(test);
    return !handler || safetyOfReaching(context, [handler.body]) !== SAFE;
  });
  return mayRecover ? weakest(RUNS_RECOVERY, IN_DOUBT) : SAFE;
}

/** Whether a statement is one expression, perhaps under an `if` or in a `try`. */
function isSingleStatement(node: TSESTree.Statement): boolean {
  if (node.type === T.IfStatement) return !node.alternate && isSingleStatement(node.consequent);
  if (node.type === T.TryStatement) return !node.finalizer && isSingleStatement(node.block);
  return node.type !== T.BlockStatement || (node.body.length === 1 && node.body.every(isSingleStatement));
}

/** Whether a handler only aborts and rethrows, so that the commit can move out of its `try` without losing any handling. */
function onlyAborts(
  context: FixContext,
  { body: [first, ...rest] }: TSESTree.BlockStatement,
  error: TSESTree.Node | null | undefined,
): boolean {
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
  if (!statement || !attempt?.handler || attempt.finalizer || !listOf(attempt)) return [];
  const { block, handler } = attempt;
  const index = block.body.indexOf(statement);
  if (
    index < 1 ||
    !onlyAborts(context, handler.body, handler.param) ||
    !doesOnly(context, commit, ...PASSIVE, 'abort', 'commit')
  )
    return [];
  const kept = block.body.slice(0, index);
  if (block.body.some(isUsing) || sharesVariables(context.sourceCode, kept, block.body.slice(index)))
    return [];
  return [
    {
      change: movedAfter(context.sourceCode, attempt, statement),
      messageId: 'moveCommit',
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

/** The handler that gets the errors of the commit alone. */
function ownHandlerOf(commit: TSESTree.Node): TSESTree.Node | null | undefined {
  const chained = nextInChain(commit);
  if (chained) return rejectionHandlerOf(chained);
  const attempt = enclosingTry(commit);
  return attempt?.block.body.every((one) => one === awaitingStatement(commit)) ? attempt.handler : undefined;
}

/** Removes the abort from a handler of the commit alone, or the handler if it has no other purpose. */
function withoutAbort(context: FixContext, commit: TSESTree.Node): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const handler = ownHandlerOf(commit);
  if (
    !isHandler(handler) ||
    handler.body.type !== T.BlockStatement ||
    !doesOnly(context, commit, ...PASSIVE, 'abort', 'commit')
  )
    return [];
  const removing = (change: Change): Candidate<MessageIds>[] => [{ change, messageId: 'removeAbort' }];
  const removal = keepingComments(sourceCode, withoutHandler(sourceCode, handler));
  if (removal && onlyAborts(context, handler.body, errorOf(handler))) return removing(removal);
  const statement = enclosingStatement(finding.node);
  if (statement?.type !== T.ExpressionStatement || statement.parent !== handler.body) return [];
  const suits = suitsFailedCommit(context, restAfter(statement), lastNameOf(errorOf(handler) ?? handler));
  return suits && onlyAbortsAndLogs(context, statement) ? removing([deleted(sourceCode, statement)]) : [];
}

/** In the callback of node-rdkafka's commit, aborts only if the error asks for it. Other errors go where the abort's callback leads. */
function inCallback(context: FixContext, commit: TSESTree.Node): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const { node, client } = context.finding;
  const fn = enclosingFunction(node);
  const [error] = fn?.parent === commit ? fn.params : [];
  const then = node.type === T.CallExpression ? node.arguments.at(-1) : undefined;
  if (client !== 'rdkafka' || error?.type !== T.Identifier || !then || !isFunction(then)) return [];
  const statement = discardOf(node) ?? awaitingStatement(node);
  const next = lastExpression(then);
  if (!statement || !next || sharesVariables(sourceCode, [then], [next])) return [];
  if (mentionsRollback(sourceCode, [next])) return [];
  if (!statementsBefore(next, then.range[0]).every((skipped) => onlyAbortsAndLogs(context, skipped)))
    return [];
  const test = `${error.name}.isTxnRequiresAbort`;
  const change = prepended(
    sourceCode,
    statement,
    conditional(sourceCode, `!${test}`, `return ${sourceCode.getText(next)}`),
  );
  return [{ change, messageId: 'checkActive', data: { test } }];
}
