/* When the recovery of a handler must not run for every error, and not only for those that it lists. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import type { Handler } from '../../support/syntax/node-kinds.ts';
import { isMutated } from '../../support/syntax/usage.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import {
  CLOSES_IN_USE,
  LOSES_RECOVERY,
  PASSES_WORK_ON,
  SAFE,
  STOPS,
  type Applicability,
} from '../applicability.ts';
import type { FixContext, Unnamed } from '../candidate.ts';
import { statementsBefore, type StatementList } from '../editing/statements.ts';
import { operationsIn, performs } from '../calls.ts';
import { doesOnly, mayDo, PASSIVE } from '../effects.ts';
import { hasOtherFailures } from '../preconditions/failures.ts';
import { attemptOf, passesWorkOn } from '../preconditions/handlers.ts';
import { mayBeRefusedAsBusy } from '../preconditions/producers.ts';
import { errorOutcomesOf, outcomesIn } from '../verification/recovery.ts';
import { findingsOfHandler } from './guarded-recoveries.ts';

/** Whether the producer is replaced after some error of the calls that reach the handler. */
const isEverReplaced = (context: FixContext): boolean =>
  findingsOfHandler(context).some(({ call }) =>
    outcomesIn(context.analysis, call).some(({ fate }) => fate === 'replaced'),
  );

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
 * Refuses to run the statements of a recovery by default if they would exit, or close the producer without
 * replacing it, after an error that the unchanged program survives.
 */
export function safetyAsDefault(
  context: FixContext,
  handler: Handler,
  code: StatementList,
  recovery: Unnamed['recovery'],
): Applicability {
  const { analysis, sourceCode } = context;
  const exits = code.some((statement) => mayDo(context, statement, 'exit'));
  const runsOtherCode =
    !exits && !code.every((statement) => doesOnly(context, statement, ...PASSIVE, 'abort', 'close'));
  const attempt = attemptOf(handler);

  // A failed commit may have succeeded, so the recovery must not requeue, as `queue.unshift(record)` does.
  const mayRequeue =
    runsOtherCode && code.some((statement) => nodesIn(sourceCode, statement).some(isMutated));
  const isInDoubt = operationsIn(context, attempt).includes('commit');
  if (recovery === 'any' && isInDoubt && mayRequeue && passesWorkOn(context, handler)) return PASSES_WORK_ON;

  const closes = code.some((statement) => operationsIn(context, statement).includes('close'));
  // The handler also runs if a begin is refused because another call is using the producer.
  const mayBeInUse = mayBeRefusedAsBusy(context, attempt);
  const hasOverlap = analysis.allFindings.some(({ kind }) => kind === 'concurrent');
  if (mayBeInUse && closes && hasOverlap) return CLOSES_IN_USE;

  const onlyCloses = closes && !isEverReplaced(context);
  if (recovery === 'replaces' || (runsOtherCode && !onlyCloses)) return SAFE;

  // What remains is a recovery that exits, or that does not create a producer itself.
  // That is too drastic for errors that are not Kafka's, such as those of a database call in the same `try`.
  if (hasOtherFailures(context, attempt)) return STOPS;
  if (exits) return SAFE;
  // The program may carry on after its abort, which a closed producer would prevent.
  if (abortsTransaction(context, handler, code)) return LOSES_RECOVERY;
  return mayBeInUse && onlyCloses ? CLOSES_IN_USE : SAFE;
}
