/*
 * Checks that a fix does not make a consumer duplicate its output. If its callback throws, a consumer
 * delivers the record again, even if the transaction has committed its offset.
 */
import { isGone } from '../../analysis/checks/recovery/fates/fate.ts';
import type { EntryPoint, ErrorOutcome, Finding } from '../../analysis/result.ts';
import { enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { Source } from '../candidate.ts';
import type { ToOld } from '../editing/change.ts';
import { isConsumerCallback } from '../preconditions/consumers.ts';
import { isSleep } from '../effects.ts';

/**
 * The code whose failure makes a consumer write its output twice, as offsets in the old text. New code has
 * none. The commit has succeeded, or is in doubt and a new producer repeats it.
 */
type Redeliveries = (number | undefined)[];

/** Whether a failed commit, which may have succeeded, is repeated by a new producer or a new process. */
function mayDoubleOutput({ operation, fate }: ErrorOutcome, sendsOffsets: boolean): boolean {
  if (operation !== 'commit' || !isGone(fate)) return false;
  // A restarted consumer resumes from the offsets of the transaction, if that has committed.
  return fate !== 'exits' || !sendsOffsets;
}

export function redeliveriesOf(
  entryPoints: readonly EntryPoint[],
  source: Source,
  toOld: ToOld,
): Redeliveries {
  const offsetOf = ({ call }: ErrorOutcome): number | undefined => toOld(call.range[0]);
  const sleeps = (code: TSESTree.Node): boolean =>
    isSleep(source, code.type === T.AwaitExpression ? code.argument : code);

  const found: Redeliveries = [];
  for (const { node, outcomes, lateFailures, isConsumer } of entryPoints) {
    if (!isConsumerCallback(source, node) && !(node && isConsumer)) continue;

    const failures = outcomes.filter(({ isFailure }) => isFailure);
    const sendsOffsets = outcomes.some(({ operation }) => operation === 'sendOffsets');
    found.push(...failures.filter((failure) => mayDoubleOutput(failure, sendsOffsets)).map(offsetOf));

    // Any code that throws after the commit doubles the output too, but a sleep does not throw.
    const throwing = lateFailures.filter((path) => !path.some(sleeps)).flat();
    found.push(...throwing.flatMap(({ range }) => toOld(range[0]) ?? []));
  }
  return found;
}

export function doublesOutput(
  resolved: readonly Finding[],
  before: Redeliveries,
  after: Redeliveries,
): boolean {
  // In the unchanged code, the abort after the commit fails and stops a kafkajs consumer. So errors in that
  // `try` caused no redelivery before the fix.
  const blocks = resolved
    .filter(({ kind }) => kind === 'abort-after-commit')
    .flatMap(({ call, handler }) => [enclosingTry(call)?.block ?? call, handler?.parent ?? []].flat());
  const doubledBefore = before.filter(
    (at) => at === undefined || !blocks.some(({ range }) => range[0] <= at && at < range[1]),
  );
  return after.some((at) => !doubledBefore.includes(at));
}
