/*
 * The conditions of the autofix "Add the default", for a handler that lists some errors and at most logs the
 * others:
 *
 *   if (error instanceof TransactionAbortableException) await producer.abortTransaction();
 *   else console.error(error);
 */
import { profileOf } from '../../clients/index.ts';
import { oncePer } from '../../support/memoize.ts';
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { isCalled } from '../../support/syntax/usage.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { performs } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { defaultOf, fallsIntoDefault, isBareExit, type BranchNode } from '../editing/default-of.ts';
import { namesIn } from '../editing/names.ts';
import { branchBodyOf, isThrowOf, siblingsAfter, type StatementList } from '../editing/statements.ts';
import { doesOnly, effectsOf, onlyRecords, type Effect } from '../effects.ts';
import { outcomesIn } from '../verification/recovery.ts';
import { hasOtherFailures, onlyClientCallsCanThrow } from './failures.ts';
import { testsOnlyError } from './handlers.ts';
import { isGivenProducer, isUncalled } from './possible-callers.ts';
import { mayBeRefusedAsBusy } from './producers.ts';
import { announcesSurvival, isProse } from './prose.ts';

/** The default that `--fix` may add to a handler. */
export interface SafeDefault {
  readonly handler: TSESTree.CatchClause;
  readonly errorName: string;
  /** The last branch of the handler, which the default follows. */
  readonly last: BranchNode;
  /** The statement with which another branch closes the producer. Without it, the default only rethrows. */
  readonly close: TSESTree.Statement | undefined;
}

const isLogLine = (context: FixContext, statement: TSESTree.Node): boolean =>
  onlyRecords(context, statement) && doesOnly(context, statement, 'log');

/** The `if` statements of a chain, or the cases of a `switch`. */
function branchesOf(statement: TSESTree.Node | null): readonly BranchNode[] {
  if (statement?.type === T.SwitchStatement) return statement.cases;
  return statement?.type === T.IfStatement ? [statement, ...branchesOf(statement.alternate)] : [];
}

const statementsOf = ({ consequent }: BranchNode): StatementList => [consequent].flat().flatMap(branchBodyOf);

/** Whether each branch of an `if` chain leaves, so that only the unlisted errors reach the next statement. */
const allBranchesLeave = (statement: TSESTree.Node | null): boolean =>
  statement?.type === T.IfStatement &&
  alwaysLeaves(statement.consequent) &&
  (!statement.alternate || allBranchesLeave(statement.alternate));

/** Whether a `switch` has a `default` above its last case. */
const hasEarlyDefault = (branching: TSESTree.Node): boolean =>
  branching.type === T.SwitchStatement && branching.cases.slice(0, -1).some(({ test }) => !test);

/**
 * The last branch of a handler that only chooses among errors, and whose default at most logs. The default
 * must be reached by the unlisted errors alone, and no statement may follow it.
 */
function lastBranchOf(context: FixContext, { body }: TSESTree.BlockStatement): BranchNode | undefined {
  const branching = body.findLast((statement) => branchesOf(statement).length > 0);
  const last = branching && branchesOf(branching).at(-1);
  if (!branching || !last) return undefined;

  const leavesOrLogs = (statement: TSESTree.Statement): boolean =>
    allBranchesLeave(statement) || (doesOnly(context, statement, 'log') && exitsOf([statement]).length === 0);
  if (!body.slice(0, body.indexOf(branching)).every(leavesOrLogs)) return undefined;
  // The listed errors would reach the statements after the `if` or `switch` too.
  if (branching !== body.at(-1) && !allBranchesLeave(branching)) return undefined;

  const { statements } = defaultOf(context.sourceCode, last);
  const end = statements.at(-1);
  const hasExit = end !== undefined && isBareExit(end);
  // A case falls through into the default, or the default into a case.
  if (fallsIntoDefault(branching) || (!hasExit && hasEarlyDefault(branching))) return undefined;

  const beforeExit = hasExit ? statements.slice(0, -1) : statements;
  return beforeExit.every((statement) => isLogLine(context, statement)) ? last : undefined;
}

/** The statement that closes the producer, in a branch that does nothing else but log, and then rethrows. */
function closeIn(context: FixContext, branch: BranchNode, errorName: string): TSESTree.Statement | undefined {
  const statements = statementsOf(branch);
  const [close, ...others] = statements.slice(0, -1).filter((statement) => !isLogLine(context, statement));
  const isPlainClose =
    close !== undefined &&
    hasType(close, [T.ExpressionStatement, T.TryStatement]) &&
    performs(context, close, 'close') &&
    doesOnly(context, close, 'close', 'log') &&
    exitsOf([close]).length === 0;
  return isPlainClose && others.length === 0 && isThrowOf(statements.at(-1), errorName) ? close : undefined;
}

/** Whether a statement can throw nothing but the client's errors. A log line must not compute anything. */
const cannotFailByItself = (context: FixContext, statement: TSESTree.Node): boolean =>
  onlyClientCallsCanThrow(context, statement) ||
  (isLogLine(context, statement) &&
    !hasOtherFailures(context, statement) &&
    // The one call is that of the logger.
    nodesIn(context.sourceCode, statement).filter(isCalled).length === 1);

const IN_TRANSACTION: readonly Effect[] = [
  'init',
  'begin',
  'send',
  'sendOffsets',
  'commit',
  'log',
  'loop',
  'compute',
];

/**
 * Whether a `try` block has only the client's calls and log lines, and builds arguments only between begin
 * and commit. Swallowing an error from there, as from `JSON.stringify(order)`, leaves the transaction open,
 * so the handler is no way to skip a bad record.
 */
function holdsOnlyTransaction(context: FixContext, block: TSESTree.BlockStatement): boolean {
  const { sourceCode } = context;
  const buildsRecord = (node: TSESTree.Node): boolean =>
    node.type === T.NewExpression &&
    /^(?:ProducerRecord|TopicPartition|OffsetAndMetadata)$/.test(sourceCode.getText(node.callee)) &&
    node.arguments.every((argument) => doesOnly(context, argument, 'compute'));
  const throwsOwnError = (node: TSESTree.Node): boolean =>
    node.type === T.ThrowStatement && !contains(block, enclosingCatch(node) ?? sourceCode.ast);

  const effects = [...effectsOf(context, block, sourceCode, buildsRecord)];
  if (!effects.every((effect) => IN_TRANSACTION.includes(effect))) return false;
  if (nodesIn(sourceCode, block).some(throwsOwnError)) return false;

  const begin = block.body.findIndex((statement) => performs(context, statement, 'begin'));
  const commit = block.body.findIndex((statement) => performs(context, statement, 'commit'));
  const alwaysCommits = hasType(block.body[commit], [T.ExpressionStatement, T.ReturnStatement]);
  const isInTransaction = (index: number): boolean => alwaysCommits && begin < index && index < commit;
  return block.body.every(
    (statement, index) => isInTransaction(index) || cannotFailByItself(context, statement),
  );
}

/** Whether an abort follows each abortable error, so that those do not take the new default. */
function abortsAbortableErrors({ analysis }: FixContext, block: TSESTree.BlockStatement): boolean {
  const abortable = outcomesIn(analysis, block).filter(({ rows }) =>
    rows.has('TransactionAbortableException'),
  );
  return abortable.length > 0 && abortable.every(({ isAborted }) => isAborted);
}

/**
 * Whether a rethrow leaves its function at once, and skips only log lines. The function must reject with some
 * errors of the producer already, and have no possible caller.
 */
function canRethrow(context: FixContext, { parent: attempt }: TSESTree.CatchClause): boolean {
  const fn = enclosingFunction(attempt);
  return (
    attempt.parent === fn?.body &&
    !attempt.finalizer &&
    siblingsAfter(attempt).every((statement) => isLogLine(context, statement)) &&
    outcomesIn(context.analysis, fn).some(({ isFailure, fate }) => isFailure && fate !== 'exits') &&
    isUncalled(context, attempt)
  );
}

/** Whether a comment or a log line outside the listed branches would be false beside a `throw`. */
function promisesToContinue(
  { sourceCode }: FixContext,
  handler: TSESTree.CatchClause,
  listed: readonly BranchNode[],
): boolean {
  const branchCode = listed.flatMap(({ consequent }) => consequent);
  return [
    ...sourceCode.getCommentsBefore(handler.parent),
    ...sourceCode.getTokens(handler, { includeComments: true }),
  ]
    .filter(isProse)
    .filter(({ range }) => !branchCode.some((code) => code.range[0] <= range[0] && range[1] <= code.range[1]))
    .some(({ value }) => announcesSurvival(value));
}

const testOf = (branch: BranchNode): TSESTree.Node =>
  branch.type === T.IfStatement ? branch.test : branch.parent.discriminant;

/** The default that `--fix` may add to the handler of a finding. Undefined if a condition does not hold. */
export const safeDefaultOf = oncePer((context: FixContext): SafeDefault | undefined => {
  const { sourceCode, finding } = context;
  const { node: handler } = finding;
  if (!profileOf(finding.client).behaviour.followsKipHandling || handler.type !== T.CatchClause) {
    return undefined;
  }
  const last = lastBranchOf(context, handler.body);
  if (!last || handler.param?.type !== T.Identifier) return undefined;

  const errorName = handler.param.name;
  const listed = handler.body.body.flatMap(branchesOf).filter(({ test }) => test);
  const close = listed.map((branch) => closeIn(context, branch, errorName)).findLast(Boolean);
  // A copied close must not read the listed error, or close a producer that another call is using. Without
  // a close, the default only rethrows to the caller that owns the producer. The handler must then have no
  // other call, which may be a recovery that unknown errors need too.
  const hasSuitableDefault = close
    ? !namesIn(sourceCode, close).has(errorName) && !mayBeRefusedAsBusy(context, handler.parent.block)
    : doesOnly(context, handler, 'log', 'abort', 'compute') && isGivenProducer(sourceCode, finding.call);
  if (!hasSuitableDefault) return undefined;

  const isSafe =
    listed.every((branch) => testsOnlyError(context, testOf(branch), errorName)) &&
    !promisesToContinue(context, handler, listed) &&
    holdsOnlyTransaction(context, handler.parent.block) &&
    abortsAbortableErrors(context, handler.parent.block) &&
    canRethrow(context, handler);
  return isSafe ? { handler, errorName, last, close } : undefined;
});
