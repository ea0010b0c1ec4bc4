/*
 * Runs the body of any retry loop once, as its last pass would run. The body stays as it is, so it does not
 * matter how the loop learns of a failure:
 *
 *   do error = await tx.send(record).then(() => null, (e) => e); while (error && ++attempts < 3);
 *   while (tx.isActive()) await tx.abort().catch(log);
 */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { isMutated, isWritten } from '../../support/syntax/usage.ts';
import { usesOf, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { limitsIn, stepsIn } from '../editing/counters.ts';
import { alwaysEnds, entryConditionsOf, loopHeadOf, singlePass } from '../editing/loops.ts';
import { statementsAfter } from '../editing/statements.ts';
import { doesOnly, PASSIVE } from '../effects.ts';
import { forced } from './forced-test.ts';
import { canForce } from './forcible-tests.ts';
import type { Repair } from './repair.ts';

/** Whether a loop does nothing but abort, and always the same transaction. */
function onlyAborts(context: FixContext, loop: LoopNode): boolean {
  const { sourceCode, finding } = context;
  const changesInLoop = (name: TSESTree.Node): boolean =>
    [
      ...(variableOf(sourceCode, name)?.identifiers ?? []),
      ...usesOf(sourceCode, name).filter((use) => isWritten(use) || isMutated(use)),
    ].some((write) => contains(loop, write));
  return (
    doesOnly(context, loop.body, ...PASSIVE, 'abort', 'assign') &&
    contains(loop, finding.call) &&
    !nodesIn(sourceCode, finding.call).some(changesInLoop)
  );
}

export function asLastPass(context: FixContext, loop: LoopNode): Repair[] {
  const { sourceCode: source, finding } = context;
  const handlers = nodesIn(source, loop.body).flatMap((node) =>
    node.type === T.CatchClause ? node : (rejectionHandlerOf(node) ?? []),
  );
  // A loop that can go on after a successful send iterates over records, and must stay.
  const isRetry =
    (finding.operation === 'abort' && onlyAborts(context, loop)) ||
    (alwaysEnds(source, loop, loop.body, handlers) && entryConditionsOf(source, loop).length === 0);
  const pass = isRetry && singlePass(source, loop);
  if (!pass) return [];

  const steps = stepsIn(source, loop);
  const limits = limitsIn(source, handlers, steps);
  // Outside the handlers, a success reaches `attempt === 3` too, so that test cannot become a constant.
  const testsCountOnSuccess =
    limitsIn(source, [loop.body, ...statementsAfter(loop)], steps).size > limits.size;
  if (testsCountOnSuccess) return [];
  // The loop's head goes, so a counter that it advances would have the wrong value.
  const needsCount = loopHeadOf(loop)
    .flatMap((part) => nodesIn(source, part).filter(isWritten))
    .flatMap((counter) => usesOf(source, counter))
    .some((use) => ![...loopHeadOf(loop), ...handlers].some((part) => contains(part, use)));
  if (needsCount || ![...loopHeadOf(loop), ...limits.keys()].every((test) => canForce(context, test))) {
    return [];
  }
  return [
    { change: [...pass, ...Array.from(limits, ([test, value]) => forced(test, value))], between: handlers },
  ];
}
