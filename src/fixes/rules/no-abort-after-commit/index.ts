import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { profileOf } from '../../../clients/index.js';
import { contains, enclosingTry } from '../../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf, isProcessExit } from '../../../syntax/exits.js';
import { isFunction } from '../../../syntax/node-kinds.js';
import { memberName } from '../../../syntax/static-name.js';
import { variableOf } from '../../../syntax/variables.js';
import { someNode } from '../../../syntax/walk.js';
import type { Candidate, FixContext } from '../../candidate.js';
import { inserted, removed, type Change, type Piece } from '../../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, reindented } from '../../editing/layout.js';
import { freeErrorName, variablesUsedIn } from '../../editing/names.js';
import {
  appended,
  enclosingStatement,
  endBefore,
  endOfLineComments,
  hasComment,
  listOf,
  rangeWithComments,
  removedWithLine,
  separatorBefore,
} from '../../editing/statements.js';
import { isRethrow, unwrappedTry } from '../../editing/unwrapped-try.js';
import { ENDS, isInert } from '../../preconditions/effects.js';
import { isPlainHandler, recoversByItself, throwsOnly } from '../../preconditions/handlers.js';
import { activeCheck, runsAfterFailedCommit } from './active-check.js';
import { declaredBefore } from './declared-before.js';

type Source = Readonly<TSESLint.SourceCode>;
type MessageIds = 'moveCommit' | 'moveCommitAndThrow' | 'removeAbort' | 'markBefore';

/** Keeps the abort away from the errors of the commit. */
export const withoutLateAbort = (context: FixContext): Candidate<MessageIds | 'checkActive'>[] =>
  // With any other client the abort may be what frees the producer after a refused commit.
  profileOf(context.finding.client).behaviour.stuckAfterFailedEnd
    ? [...commitAfterTry(context), ...activeCheck(context)]
    : [];

/** Moves the commit, and what follows it, out of the `try` whose `catch` aborts. The `catch` must not fall through to it. */
function commitAfterTry(context: FixContext): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const commit = finding.related ?? finding.call;
  const chained = withoutHandler(context, commit);
  if (chained.length > 0) return chained;
  const statement = enclosingStatement(commit);
  const attempt = statement && enclosingTry(statement);
  if (!statement || !attempt) return [];
  if (attempt.finalizer) return attempt.handler ? [] : markBefore(context, statement, attempt);
  const { handler } = attempt;
  if (!handler || !contains(handler, finding.node)) return [];
  const index = attempt.block.body.indexOf(statement);
  const moved = attempt.block.body.slice(index);
  const kept = attempt.block.body.slice(0, index);
  if (index < 0 || !listOf(attempt)) return [];
  if (needsAbort(context, commit, moved)) return [];
  if (kept.length === 0) return removeAbort(context, handler, attempt);
  if (handlesFailedCommit(context, handler)) return [];
  if (kept.some((s) => s.type === T.VariableDeclaration && s.kind.includes('using'))) return [];
  const declared = declaredBefore(context, attempt, variablesUsedIn(sourceCode, kept, moved));
  if (!declared) return [];
  const move = [...declared, ...movedAfter(sourceCode, attempt, kept, moved)];
  if (alwaysLeaves(handler.body)) {
    return [
      {
        change: move,
        isSafe: isPlainHandler(context, handler) && !endsProcess(sourceCode, handler),
        messageId: 'moveCommit',
      },
    ];
  }
  const param = handler.param;
  if ((param && param.type !== T.Identifier) || recoversByItself(context, handler, attempt.block)) return [];
  const name = param ? param.name : freeErrorName(sourceCode, handler);
  const binding: Change = param
    ? []
    : [inserted(sourceCode.getFirstToken(handler)?.range[1] ?? handler.range[0], ` (${name})`)];
  return [
    {
      change: [...move, ...binding, appended(sourceCode, handler.body, `throw ${name}`)],
      isSafe: false,
      messageId: 'moveCommitAndThrow',
      data: { name },
    },
  ];
}

/** Whether a handler does more for an error of the commit than log it and pass it on. Moving the commit away would lose that. */
function handlesFailedCommit(context: FixContext, handler: TSESTree.CatchClause): boolean {
  const code = runsAfterFailedCommit(context, handler);
  return (
    code.some((statement) => !isInert(context, statement)) ||
    exitsOf(code).some((exit) => exit.type === T.ReturnStatement && exit.argument !== null)
  );
}

/** Whether the moved statements can fail before the commit, or on a path that skips it. */
function needsAbort(
  context: FixContext,
  commit: TSESTree.Node,
  statements: readonly TSESTree.Statement[],
): boolean {
  const [first] = statements;
  if (!first) return false;
  const { visitorKeys } = context.sourceCode;
  const canFail = (node: TSESTree.Node): boolean => !isInert(context, node, ENDS);
  if (someNode(first, visitorKeys, (node) => BRANCHING.has(node.type) && contains(node, commit)))
    return statements.some(canFail);
  return someNode(
    first,
    visitorKeys,
    (node) => node.type === T.CallExpression && node.range[1] <= commit.range[0] && canFail(node),
  );
}

const BRANCHING: ReadonlySet<string> = new Set([
  T.IfStatement,
  T.SwitchStatement,
  T.ConditionalExpression,
  T.LogicalExpression,
]);

const endsProcess = (source: Source, handler: TSESTree.Node): boolean =>
  someNode(handler, source.visitorKeys, isProcessExit);

/** Moves the last statements of a `try` block, with their comments, to after the `try`. */
function movedAfter(
  source: Source,
  attempt: TSESTree.TryStatement,
  kept: readonly TSESTree.Statement[],
  moved: readonly TSESTree.Statement[],
): Change {
  const [first] = moved;
  const last = moved.at(-1);
  const lastKept = kept.at(-1);
  if (!first || !last || !lastKept) return [];
  const { newline } = layoutOf(source);
  const outer = indentAt(source, attempt.range[0]);
  const close = attempt.block.range[1] - 1;
  const end = endBefore(source, close);
  const after = endOfLineComments(source, attempt.range[1]);
  const next = source.getTokenAfter(attempt);
  const separator = separatorBefore(source, last, next);
  const ownLine = isFirstOnLine(source, first.range[0]);
  if (!ownLine) {
    const start = endBefore(source, first.range[0]);
    const [from] = rangeWithComments(source, first);
    const pieces: Piece[] = [`${newline}${outer}`, [from, end], separator];
    return [removed([start, end]), inserted(after, ...pieces)];
  }
  const start = endOfLineComments(source, lastKept.range[1]);
  const inner = indentAt(source, first.range[0]);
  return [
    removed([start, end]),
    inserted(after, ...reindented(source, [start, end], inner, outer), separator),
  ];
}

/** Removes the abort from the `catch` of a `try` that contains only the commit. */
function removeAbort(
  context: FixContext,
  handler: TSESTree.CatchClause,
  attempt: TSESTree.TryStatement,
): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const statement = enclosingStatement(finding.node);
  if (statement?.type !== T.ExpressionStatement || statement.parent !== handler.body) return [];
  if (attempt.block.body.length > 1) return [];
  if (hasComment(sourceCode, statement.range)) return [];
  const rest = handler.body.body.filter((other) => other !== statement);
  const unwrapped = isRethrow(rest, handler) ? unwrappedTry(sourceCode, attempt) : undefined;
  return [
    {
      change: unwrapped ?? [removedWithLine(sourceCode, statement.range)],
      isSafe: isPlainHandler(context, handler) && alwaysLeaves(handler.body),
      messageId: 'removeAbort',
    },
  ];
}

/** Where a `finally` aborts unless a flag is set after the commit, sets the flag before the commit. */
function markBefore(
  context: FixContext,
  statement: TSESTree.Statement,
  attempt: TSESTree.TryStatement,
): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const { finalizer } = attempt;
  const body = attempt.block.body;
  const mark = body[body.indexOf(statement) + 1];
  if (!finalizer || !contains(finalizer, finding.node) || !body.includes(statement)) return [];
  if (mark?.type !== T.ExpressionStatement || mark.expression.type !== T.AssignmentExpression) return [];
  const { left, right } = mark.expression;
  if (left.type !== T.Identifier || right.type !== T.Literal) return [];
  if (statement.type !== T.ExpressionStatement || !isFirstOnLine(sourceCode, mark.range[0])) return [];
  const between: TSESTree.Range = [statement.range[1], mark.range[0]];
  if (
    hasComment(sourceCode, between) ||
    hasComment(sourceCode, [mark.range[1], endOfLineComments(sourceCode, mark.range[1])])
  )
    return [];
  // The flag changes its meaning, so only the `finally` may read it.
  const flag = variableOf(sourceCode, left);
  const readers = flag?.references.filter((reference) => reference.isRead()) ?? [];
  const isOwn = readers.length > 0 && readers.every(({ identifier }) => contains(finalizer, identifier));
  const plain =
    !someNode(
      finalizer,
      sourceCode.visitorKeys,
      (node) => node.type === T.ThrowStatement || node.type === T.ReturnStatement,
    ) && isInert(context, finalizer);
  return [
    {
      change: [
        { range: statement.range, pieces: [mark.range] },
        { range: mark.range, pieces: [statement.range] },
      ],
      isSafe: isOwn && plain,
      messageId: 'markBefore',
      data: { name: left.name },
    },
  ];
}

/** Removes the `.catch` of a commit that aborts. */
function withoutHandler(context: FixContext, commit: TSESTree.Node): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const access = commit.parent;
  if (access?.type !== T.MemberExpression || access.object !== commit || memberName(access) !== 'catch')
    return [];
  const call = access.parent;
  const [handler] = call.type === T.CallExpression ? call.arguments : [];
  if (!handler || !isFunction(handler) || !contains(handler, finding.node)) return [];
  const { body } = handler;
  const [param] = handler.params;
  if (body.type !== T.BlockStatement || param?.type !== T.Identifier || !alwaysLeaves(body)) return [];
  const range: TSESTree.Range = [commit.range[1], call.range[1]];
  if (!isInert(context, body)) return [];
  const throwsOn = exitsOf(body.body).every(
    (exit) => exit.type === T.ThrowStatement && throwsOnly(exit.argument, param.name),
  );
  return [
    {
      change: [removed(range)],
      isSafe: throwsOn && !endsProcess(sourceCode, body) && !hasComment(sourceCode, range),
      messageId: 'removeAbort',
    },
  ];
}
