/*
 * Rule: require-matching-offsets
 *
 * Reports an offset that is counted from the start of a batch. Offsets have gaps, such as the markers of
 * transactions, so the first offset plus a count can fall short. The first plus one covers only one record.
 *
 * Reported, in eachBatch:
 *   await tx.send({ topic: 'out', messages: batch.messages });
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.firstOffset()) + BigInt(batch.messages.length))));
 *   await tx.commit();
 * Accepted:
 *   await tx.send({ topic: 'out', messages: batch.messages });
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 */
import type { Site } from '../../domain/sites.ts';
import { fieldNameOf, nameIn, ownersOf, type Value } from '../../domain/values.ts';
import { derivesFrom, isBatchRecords, isStartOfBatch } from '../../kafka/consumers/batches.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { about, type Check, type CheckReport } from '../check.ts';
import { keepsValue, positionsIn } from './sent-offsets.ts';

/** The operands of a sum, without their conversions: `a` and `1n` for `String(BigInt(a) + 1n)`. */
function addendsOf(value: Value): Value[] {
  const isSplit = value.kind === 'term' && (value.op === '+' || keepsValue(value));
  return isSplit ? value.args.flatMap(addendsOf) : [value];
}

/** `batch.firstOffset()` or `batch.messages[0].offset`. */
function isFirstOffset(value: Value): boolean {
  if (nameIn(value, 'call') !== undefined) return ownersOf(value).some(isStartOfBatch);
  const [, record = value, records] = ownersOf(value);
  return fieldNameOf(value) === 'offset' && fieldNameOf(record) === '0' && isBatchRecords(records);
}

/** `messages.length`, or `sent` after `sent++`. */
const isCount = (value: Value): boolean =>
  value.kind === 'term' && (value.op === 'counter' || value.op === 'size' || fieldNameOf(value) === 'length');

/** Whether a value is each element of `batch.messages` in turn, or `{ topic, messages }` with all of them. */
const coversBatch = (value: Value): boolean =>
  value.kind === 'term' &&
  (value.op === 'element' || value.op === 'content') &&
  value.args.some(isBatchRecords);

export const countedOffset: Check = ({ interpreter, report }) => {
  const found = new Map<Site, CheckReport>();
  /**
   * The calls that get another offset on some path. The first offset is then only an initial value:
   *
   *   let last = batch.firstOffset();
   *   for (const message of batch.messages) last = message.offset;
   */
  const withOtherOffset = new Set<Site>();

  function noteOffset(event: OperationEvent, addends: readonly Value[]): void {
    const { state, site, session } = event;
    const bases = addends.filter((addend) => addend.kind !== 'constant' && !isCount(addend));
    if (bases.length !== 1 || !bases.every(isFirstOffset)) {
      withOtherOffset.add(site);
    } else if (addends.some(isCount)) {
      found.set(site, { ...about(event), kind: 'unfinished-batch', detail: 'counted' });
    } else if (addends.length > 1 && !found.has(site)) {
      // The first offset plus one is right for a transaction that sends only `batch.messages[0]`.
      if (!derivesFrom(interpreter, { state, args: session.payloads }, coversBatch)) return;
      found.set(site, { ...about(event), kind: 'unfinished-batch', detail: 'first-record' });
    }
  }

  return {
    operation(event) {
      const { operation, state, session, invocation } = event;
      const [offsets] = invocation.args;
      if (operation !== 'sendOffsets' || !offsets || session.payloads.length === 0) return;
      for (const { value, isOffsetField } of positionsIn(state, offsets)) {
        if (isOffsetField) noteOffset(event, addendsOf(value));
      }
    },
    finish() {
      for (const [site, finding] of found) if (!withOtherOffset.has(site)) report(finding);
    },
  };
};
