/*
 * Checks that a fix does not make a consumer lose or duplicate a record. If its callback throws, a consumer
 * delivers the record again, even if the transaction has committed its offset.
 */
import type { EntryPoint, Finding } from '../../analysis/result.js';
import { breaksOnFailedSend } from '../../clients/derived-facts.js';
import { enclosingTry } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.js';
import { DOUBLES_RECORD, safeIf, type Applicability } from '../applicability.js';
import type { Source } from '../candidate.js';
import type { ToOld } from '../editing/change.js';
import { isConsumerCallback } from '../preconditions/consumers.js';
import { isSleep } from '../effects.js';
import { NEVER_REUSED } from './recovery.js';

/** The offsets, in the old text, of the code whose failure leads to a harmful redelivery. */
interface Redeliveries {
  /** The record goes to a producer that may drop it as a duplicate. */
  readonly lost: (number | undefined)[];
  /**
   * The output is written twice: the commit has succeeded, or is in doubt and a new producer repeats it. A
   * restart avoids that only if the transaction included the offsets.
   */
  readonly doubled: (number | undefined)[];
}

export function redeliveriesOf(
  entryPoints: readonly EntryPoint[],
  source: Source,
  toOld: ToOld,
): Redeliveries {
  const found: Redeliveries = { lost: [], doubled: [] };
  for (const { node, outcomes, lateFailures, isConsumer } of entryPoints) {
    const sendsOffsets = outcomes.some(({ operation }) => operation === 'sendOffsets');
    const isCallback = isConsumerCallback(source, node);
    if (!isCallback && !(node && isConsumer)) continue;
    for (const { call, client, operation, fate } of outcomes.filter(({ isFailure }) => isFailure)) {
      if (!NEVER_REUSED.includes(fate)) {
        if (isCallback && operation === 'send' && breaksOnFailedSend(client)) {
          found.lost.push(toOld(call.range[0]));
        }
      } else if (operation === 'commit' && !(sendsOffsets && fate === 'exits')) {
        found.doubled.push(toOld(call.range[0]));
      }
    }
    for (const path of lateFailures) {
      if (!path.some((code) => isSleep(source, code.type === T.AwaitExpression ? code.argument : code))) {
        found.doubled.push(...path.flatMap(({ range }) => toOld(range[0]) ?? []));
      }
    }
  }
  return found;
}

export function safetyOfRedeliveries(
  resolved: readonly Finding[],
  before: Redeliveries,
  after: Redeliveries,
): Applicability {
  // In the unchanged code, the abort after the commit fails and stops a kafkajs consumer. So errors in that
  // `try` caused no redelivery before the fix.
  const blocks = resolved.flatMap(({ kind, call, handler }) =>
    kind === 'abort-after-commit' ? [enclosingTry(call)?.block ?? call, handler?.parent ?? []].flat() : [],
  );
  const known = before.doubled.filter(
    (at = -1) => !blocks.some(({ range }) => range[0] <= at && at < range[1]),
  );
  return after.doubled.every((at) => known.includes(at))
    ? safeIf(after.lost.every((at) => before.lost.includes(at)))
    : DOUBLES_RECORD;
}
