import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { profileOf } from '../../clients/index.ts';
import { contains, enclosingCatch, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { exitsOf, type ExitStatement } from '../../support/syntax/exits.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { assigneeOf } from '../../support/syntax/usage.ts';
import { isGlobalName, usesOf } from '../../support/syntax/variables.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { abortGuardAt } from '../editing/abort-guard.ts';
import { abortMethodOf } from '../editing/abort-method.ts';
import { inserted, replaced } from '../editing/change.ts';
import { indentAt, isFirstOnLine, layoutOf, lineBreakAt, moved } from '../editing/layout.ts';
import { namesIn, sharesVariables } from '../editing/names.ts';
import {
  awaitingStatement,
  enclosingStatement,
  inBlock,
  isUsing,
  statementListOf,
  prepended,
  rangeWithComments,
  removedWithLine,
  siblingsAfter,
  statementsBefore,
  withParentheses,
} from '../editing/statements.ts';
import { operationsIn, performs } from '../calls.ts';
import { doesOnly } from '../effects.ts';

type MessageIds = 'abortBefore' | 'wrap' | 'beginBefore';

/** Suggestions for a transaction that is left open. */
export function transactionEnd(context: FixContext): Candidate<MessageIds>[] {
  // Offer nothing while the function has a send that is not awaited: an abort would reject it, and that
  // rejection would be unhandled.
  const owner = enclosingFunction(context.finding.call) ?? context.sourceCode.ast;
  if (context.reported.some(({ kind, node }) => kind === 'floating' && contains(owner, node))) return [];
  const begin = beginningOf(context);
  if (!begin) return [];
  const attempt = enclosingTry(begin.statement);
  // If an outer variable has the same name, the `catch` probably aborts that one. Moving the begin would
  // declare the name twice.
  if (attempt && begin.handle && !isGlobalName(context.sourceCode, begin.handle.name, attempt)) return [];
  const movedBegin = beginMovedBeforeTry(context, begin);
  return movedBegin.length > 0
    ? movedBegin
    : [...abortBeforeExits(context, begin), ...wrappedInTry(context, begin)];
}

/**
 * The statement `const transaction = await producer.transaction()`, and the call that aborts that
 * transaction.
 */
interface Beginning {
  readonly statement: TSESTree.Statement;
  /**
   * Undefined for a bare `await producer.transaction()`. Confluent's producer then ends the transaction
   * itself.
   */
  readonly handle: TSESTree.Identifier | undefined;
  readonly abort: string;
}

function beginningOf(context: FixContext): Beginning | undefined {
  const { node, client } = context.finding;
  const statement = enclosingStatement(node);
  const handle = node.parent?.type === T.AwaitExpression ? assigneeOf(node) : undefined;
  const producer = calledMethod(node)?.receiver;
  const method = abortMethodOf(context, producer ?? node);
  if (!statement || isUsing(statement) || method === undefined) return undefined;
  // The Java client's `beginTransaction()` returns nothing to abort.
  if (statement.type === T.VariableDeclaration && handle?.type === T.Identifier && method === 'abort') {
    return { statement, handle, abort: `${handle.name}.abort()` };
  }
  const endsOnProducer =
    profileOf(client).behaviour.operationsOn === 'producer' &&
    statement === awaitingStatement(node) &&
    performs(context, node, 'begin');
  // The abort evaluates the receiver again, so that must not be a call such as `pool.take()`.
  if (!producer || !endsOnProducer || !doesOnly(context, producer)) return undefined;
  const receiver = context.sourceCode.text.slice(...withParentheses(context.sourceCode, producer));
  return { statement, handle: undefined, abort: `${receiver}.${method}()` };
}

/**
 * Moves the begin out of `try { const tx = await begin(); … } catch { await tx.abort(); }`, whose `catch`
 * cannot see `tx`. The begin must be the first statement, and it and the `try` must each start a line.
 */
function beginMovedBeforeTry(
  { sourceCode }: FixContext,
  { statement, handle }: Beginning,
): Candidate<MessageIds>[] {
  const attempt = statement.parent.parent;
  if (attempt?.type !== T.TryStatement || attempt.block.body[0] !== statement || !statementListOf(attempt)) {
    return [];
  }
  if (!handle || !attempt.handler || !namesIn(sourceCode, attempt.handler).has(handle.name)) return [];
  if (!isFirstOnLine(sourceCode, statement.range[0]) || !isFirstOnLine(sourceCode, attempt.range[0])) {
    return [];
  }
  const range = rangeWithComments(sourceCode, statement);
  const pieces = moved(sourceCode, range, indentAt(sourceCode, attempt.range[0]));
  const begin = inserted(attempt.range[0], ...pieces, lineBreakAt(sourceCode, attempt));
  const change = [begin, removedWithLine(sourceCode, range)];
  return [{ change, rebinds: true, messageId: 'beginBefore', mayUncover: ['abort-after-commit'] }];
}

/** Inserts an abort before each statement that leaves the block of the transaction while it is open. */
function abortBeforeExits(
  context: FixContext,
  { statement, handle, abort }: Beginning,
): Candidate<MessageIds>[] {
  const fn = enclosingFunction(statement);
  // Where the function resends, the analysis could not tell whether the changed code ever ends.
  if (!fn?.async || context.reported.some(({ kind, node }) => kind === 'resend' && contains(fn, node))) {
    return [];
  }
  // After `return transaction` or `this.open = transaction`, other code ends it.
  const handovers = usesOf(context.sourceCode, handle).filter(
    (use) =>
      use.parent?.type !== T.MemberExpression && context.analysis.operationsAt(use.parent ?? use).size === 0,
  );
  const ends = (code: TSESTree.Node): boolean =>
    handovers.some((use) => contains(code, use)) ||
    operationsIn(context, code).some((operation) => operation === 'abort' || operation === 'commit');
  const isOpenAt = (exit: ExitStatement): boolean =>
    ![...statementsBefore(exit, statement.range[1]), exit].some(ends);
  const isFailure = (exit: ExitStatement): boolean =>
    exit.type === T.ThrowStatement || !!enclosingCatch(exit);
  // A normal exit after a send may lack a commit rather than an abort.
  const following = siblingsAfter(statement);
  const firstOperationAt =
    following.find((next) => operationsIn(context, next).length > 0)?.range[0] ?? Infinity;
  const exits = exitsOf(following).filter(
    (exit) => (isFailure(exit) || exit.range[0] < firstOperationAt) && isOpenAt(exit) && !isCaught(exit),
  );
  const change = exits.flatMap((exit) => {
    // The abort must not replace the error being handled or about to be thrown.
    const guard = isFailure(exit) ? abortGuardAt(context, exit) : '';
    return guard === undefined ? [] : prepended(context.sourceCode, exit, `await ${abort}${guard}`);
  });
  return change.length > 0 ? [{ change, messageId: 'abortBefore' }] : [];
}

/** Whether an exit throws to a `catch` of its function. The abort belongs there. */
function isCaught(exit: ExitStatement): boolean {
  let attempt = exit.type === T.ThrowStatement ? enclosingTry(exit) : undefined;
  while (attempt && !attempt.handler) attempt = enclosingTry(attempt);
  return attempt !== undefined;
}

/** Wraps the work of the transaction in a `try` whose `catch` aborts. */
function wrappedInTry(context: FixContext, { statement, abort }: Beginning): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const list = statementListOf(statement) ?? [];
  const index = list.indexOf(statement);
  const end = list.findIndex((other, at) => at > index && performs(context, other, 'commit'));
  const work = list.slice(index + 1, end);
  const [first] = work;
  const last = work.at(-1);
  if (end < 0 || !first || !last || enclosingFunction(statement)?.async !== true) return [];
  // The new block would end a `using` before the commit, and hide its variables from the code after it.
  if (work.some(isUsing) || sharesVariables(sourceCode, work, list.slice(end))) return [];

  // Work with a `try` of its own is not wrapped in another, and only whole lines are indented.
  if (work.some(({ type }) => type === T.TryStatement) || !isFirstOnLine(sourceCode, first.range[0])) {
    return [];
  }
  const { newline, indent, semicolon } = layoutOf(sourceCode);
  const [start] = rangeWithComments(sourceCode, first);
  const [, stop] = rangeWithComments(sourceCode, last);
  const outer = indentAt(sourceCode, start);
  const guard = abortGuardAt(context, first, { error: 'error', margin: outer + indent });
  if (guard === undefined) return [];
  const handler = [' catch (error) {', `await ${abort}${guard}${semicolon}`, `throw error${semicolon}`];
  const pieces = ['try ', ...inBlock(sourceCode, [start, stop]), handler.join(newline + outer + indent)];
  return [{ change: [replaced([start, stop], ...pieces, `${newline}${outer}}`)], messageId: 'wrap' }];
}
