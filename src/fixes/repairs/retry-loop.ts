/* Finds the parts of a retry loop: its counters, its limits, and the code that gives up after it. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { limitsIn, stepsIn } from '../editing/counters.ts';
import { alwaysEnds, conditionsOf, entryConditionsOf, loopHeadOf } from '../editing/loops.ts';
import { flagFalsifying } from '../editing/flags.ts';
import { branchBodyOf, siblingsAfter, statementsAfter, type StatementList } from '../editing/statements.ts';

/** The code after a loop that runs only if every attempt has failed, such as `if (!sent) throw lastError`. */
export interface LoopEnding {
  readonly statements: StatementList;
  /** The same statements, or the `if` around them. */
  readonly holders: StatementList;
}

/** A loop around a `try`, which ends once the `try` block succeeds. */
export interface RetryLoop {
  readonly loop: LoopNode;
  readonly handler: TSESTree.CatchClause;
  /** The expressions that assign the loop's counters and flags. */
  readonly steps: readonly TSESTree.Node[];
  /** The statements after the `try`, if only a failure reaches them. */
  readonly afterFailure: StatementList;
  /** The statements after the `try`, if both a success and a failure reach them. */
  readonly afterEither: StatementList;
  /** The tests of a counter in the loop's condition. */
  readonly headLimits: readonly TSESTree.Node[];
  /** The tests of a counter after a failure, each with its value in the last attempt. */
  readonly failureLimits: ReadonlyMap<TSESTree.Node, boolean>;
  /** A counter or a list of delays limits the attempts. */
  readonly isBounded: boolean;
  readonly ending: LoopEnding | undefined;
}

/** The parts of a retry loop. Undefined if it continues after a success: it then iterates over records. */
export function retryLoopOf(
  source: Source,
  loop: LoopNode,
  handler: TSESTree.CatchClause,
): RetryLoop | undefined {
  const { parent: attempt } = handler;
  const rest = siblingsAfter(attempt);
  const endsOnSuccess =
    [attempt.block, ...rest].some((statement) => alwaysEnds(source, loop, statement)) ||
    alwaysEnds(source, loop, loop.body, [handler]);
  // The `try` must be directly in the loop, and no condition such as `while (tx.isActive())` may skip it.
  if (
    !branchBodyOf(loop.body).includes(attempt) ||
    !endsOnSuccess ||
    entryConditionsOf(source, loop).length > 0
  ) {
    return undefined;
  }
  const steps = stepsIn(source, loop);
  const afterFailure = alwaysLeaves(attempt.block) ? rest : [];
  const headLimits = [...limitsIn(source, conditionsOf(loop), steps).keys()];
  const failureLimits = limitsIn(source, [handler, ...afterFailure], steps);
  const isOverList = 'right' in loop;
  const runsOut = isOverList || headLimits.length > 0;
  return {
    loop,
    handler,
    steps,
    afterFailure,
    afterEither: [attempt.block, handler.body].some(alwaysLeaves) ? [] : rest,
    headLimits,
    failureLimits,
    isBounded: runsOut || failureLimits.size > 0,
    ending: runsOut ? endingOf(source, loop, handler, steps) : undefined,
  };
}

function endingOf(
  source: Source,
  loop: LoopNode,
  { parent: { block }, param }: TSESTree.CatchClause,
  steps: readonly TSESTree.Node[],
): LoopEnding | undefined {
  const following = siblingsAfter(loop);
  const [next] = following;
  // A success leaves the function, so only a failure gets past the loop.
  if (alwaysLeaves(block) && !exitsOf([block]).some(isJump)) {
    return following.some(alwaysLeaves) ? { statements: following, holders: following } : undefined;
  }
  if (next?.type !== T.IfStatement || next.alternate || !alwaysLeaves(next.consequent)) return undefined;
  // `if (!isSent)`, `if (lastError)` or `if (attempt === 3)`
  const isFailure =
    block.body.some((statement) => flagFalsifying(source, statement, next.test)) ||
    copiesOf(source, param).includes(next.test) ||
    limitsIn(source, [next.test], steps).get(next.test);
  return isFailure ? { statements: branchBodyOf(next.consequent), holders: [next] } : undefined;
}

/** The uses of the variables to which a caught error is assigned. */
export const copiesOf = (source: Source, error: TSESTree.Node | null): TSESTree.Node[] =>
  usesOf(source, error)
    .map(wrapped)
    .flatMap(({ parent }) => (parent?.type === T.AssignmentExpression ? usesOf(source, parent.left) : []));

/** Whether a node comes after the loop and its ending. */
export const isAfterRetry = ({ loop, ending }: RetryLoop, node: TSESTree.Node): boolean =>
  node.range[0] > (ending?.holders.at(-1) ?? loop).range[1];

/**
 * Whether code that a success also reaches tests `attempt === 3` to detect a failure. It needs a counter that
 * still counts.
 */
export function testsCounterLater(source: Source, retry: RetryLoop): boolean {
  const later = statementsAfter(retry.loop).filter((statement) => isAfterRetry(retry, statement));
  return limitsIn(source, [...retry.afterEither, ...later], retry.steps).size > 0;
}

/**
 * Whether code reads, after a success, a counter that the loop's head advances. A single pass does not
 * evaluate `attempts++ < 3`.
 */
export function readsCounterOnSuccess(
  source: Source,
  { loop, handler, afterFailure, ending }: RetryLoop,
): boolean {
  const { parent: attempt } = handler;
  const failureOnly = [...loopHeadOf(loop), handler, ...afterFailure, ...(ending?.holders ?? [])];
  const successSkipsUpdate = [attempt.block, ...siblingsAfter(attempt)].some(alwaysLeaves);
  // A counter in the update of a `for` advances after the body. Only code after the loop sees that, and only
  // if a success reaches the update.
  const isRead = (counter: TSESTree.Node): boolean => {
    const isInUpdate = 'update' in loop && loop.update !== null && contains(loop.update, counter);
    return usesOf(source, counter)
      .filter((use) => !failureOnly.some((part) => contains(part, use)))
      .some((use) => !isInUpdate || (use.range[0] >= loop.range[1] && !successSkipsUpdate));
  };
  return loopHeadOf(loop)
    .flatMap((part) => nodesIn(source, part))
    .filter(isWritten)
    .some(isRead);
}
