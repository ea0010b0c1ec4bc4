/* The risks of running the recovery of a handler for every error, and not only for those that it lists. */
import { breaksOnFailedEnd } from '../../clients/derived-facts.js';
import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.js';
import type { Handler } from '../../support/syntax/node-kinds.js';
import { isMutated } from '../../support/syntax/usage.js';
import { nodesIn } from '../../support/syntax/walk.js';
import {
  CLOSES_IN_USE,
  ENDS_PENDING_COMMIT,
  IN_DOUBT,
  LOSES_RECOVERY,
  NEEDS_RESTART,
  PASSES_WORK_ON,
  RECONNECTS,
  RUNS_RECOVERY,
  SAFE,
  STOPS,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { FixContext, Unnamed } from '../candidate.js';
import { statementListOf, statementsBefore, type StatementList } from '../editing/statements.js';
import { operationsIn, performs } from '../calls.js';
import { doesOnly, PASSIVE } from '../effects.js';
import { hasOtherFailures } from '../preconditions/failures.js';
import { attemptOf, passesWorkOn, safetyOfReaching } from '../preconditions/handlers.js';
import { mayBeRefusedAsBusy } from '../preconditions/producers.js';
import { fatesIn, errorOutcomesOf } from '../verification/recovery.js';
import { findingsOfHandler } from './guarded-recoveries.js';

/** Whether the producer is replaced after some error of the calls that reach the handler. */
const isEverReplaced = (context: FixContext): boolean =>
  findingsOfHandler(context).some(({ call }) => fatesIn(context.analysis, call).includes('replaced'));

/** Whether a path of the finding ends with an abort, or the handler aborts before the recovery's `code`. */
function abortsTransaction(context: FixContext, handler: Handler, code: StatementList): boolean {
  const endsAborted = findingsOfHandler(context).some((finding) =>
    errorOutcomesOf(finding, context.analysis).some((outcome) => outcome.isAborted),
  );
  const isEarlyExit = (node: TSESTree.Node): boolean =>
    node.type === T.IfStatement && alwaysLeaves(node.consequent);
  const earlier = statementsBefore(code[0] ?? handler, handler.range[0]);
  return (
    endsAborted ||
    earlier.some((statement) => performs(context, statement, 'abort') && !isEarlyExit(statement))
  );
}

/**
 * The tier for running the statements of a recovery by default. There is no fix if they would exit, or close
 * the producer without replacing it, after an error that the unchanged program survives.
 */
export function safetyAsDefault(
  context: FixContext,
  handler: Handler,
  code: StatementList,
  recovery: Unnamed['recovery'],
): Applicability {
  const { analysis, sourceCode } = context;
  const ofRecoveryCode = safetyOfReaching(context, code);
  const exits = ofRecoveryCode === NEEDS_RESTART;
  const runsOtherCode = ofRecoveryCode === RUNS_RECOVERY;
  const attempt = attemptOf(handler);

  // A failed commit may have succeeded, so the recovery must not requeue, as `queue.unshift(record)` does.
  const isInDoubt =
    operationsIn(context, attempt).includes('commit') && (runsOtherCode || recovery === 'replaces');
  const doubt = isInDoubt ? IN_DOUBT : SAFE;
  const mutates = code.some((statement) => nodesIn(sourceCode, statement).some(isMutated));
  if (recovery === 'any' && isInDoubt && mutates && passesWorkOn(context, handler)) return PASSES_WORK_ON;

  const closes = code.some((statement) => operationsIn(context, statement).includes('close'));
  // The handler also runs if a begin is refused because another call is using the producer.
  const mayBeInUse = mayBeRefusedAsBusy(context, attempt);
  const hasOverlap = analysis.allFindings.some(({ kind }) => kind === 'concurrent');
  if (mayBeInUse && closes && hasOverlap) return CLOSES_IN_USE;

  if (recovery === 'replaces') return weakest(RECONNECTS, exits ? ofRecoveryCode : SAFE, doubt);
  const onlyCloses = closes && !isEverReplaced(context);
  if (runsOtherCode && !onlyCloses) return weakest(closes ? RECONNECTS : ofRecoveryCode, doubt);

  // What remains is a recovery that exits, or that does not create a producer itself.
  // That is too drastic for errors that are not Kafka's, such as those of a database call in the same `try`.
  if (hasOtherFailures(context, attempt)) return STOPS;
  const safetyOfOverlap = mayBeInUse ? RUNS_RECOVERY : SAFE;
  if (exits) return weakest(ofRecoveryCode, safetyOfOverlap);
  // The program may carry on after its abort, which a closed producer would prevent.
  if (abortsTransaction(context, handler, code)) return LOSES_RECOVERY;
  if (mayBeInUse && onlyCloses) return CLOSES_IN_USE;
  const endsCommit = closes && mayResumeCommit(context, handler, code);
  return weakest(ofRecoveryCode, safetyOfOverlap, endsCommit ? ENDS_PENDING_COMMIT : SAFE);
}

/**
 * Whether the program may repeat a failed commit later. The handler may note the failure, as in
 * `postponed.push(job)` or `return 'pending'`, or the transaction may belong to a caller.
 */
function mayResumeCommit(context: FixContext, handler: Handler, recovery: StatementList): boolean {
  const { finding, sourceCode } = context;
  if (breaksOnFailedEnd(finding.client) || !operationsIn(context, attemptOf(handler)).includes('commit')) {
    return false;
  }
  const followsAbort = (exit: TSESTree.Node): boolean =>
    statementListOf(exit)?.some(
      (statement) => statement.type === T.ExpressionStatement && performs(context, statement, 'abort'),
    ) ?? false;
  const notesFailure =
    !doesOnly(context, handler.body, ...PASSIVE, 'abort', 'close') ||
    exitsOf([handler.body]).some(
      (exit) => exit.type === T.ReturnStatement && exit.argument && !followsAbort(exit),
    );
  const ownsTransaction = operationsIn(context, enclosingFunction(handler.parent) ?? sourceCode.ast).includes(
    'begin',
  );
  const throws = recovery.some(({ type }) => type === T.ThrowStatement);
  return notesFailure || (!ownsTransaction && !throws);
}
