/*
 * Rule: require-matching-offsets
 *
 * A loop over a batch is left early, and the transaction then commits the offset of the batch's last record.
 * Or it commits the partition's high watermark, which can lie beyond the batch.
 *
 * Silent if a test that cannot be decided follows the loop, since it may tell that the loop was left early,
 * or if there is a second loop. Missed: a loop with an index.
 *
 * Reported, in eachBatch:
 *   for (const message of batch.messages) {
 *     if (!isRunning()) break;
 *     await tx.send({ topic: 'out', messages: [message] });
 *   }
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 * Accepted:
 *   for (const message of batch.messages) await tx.send({ topic: 'out', messages: [message] });
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 */
import { isWithin, entrySiteOf, type Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import { kindOf } from '../../kafka/api.ts';
import { derivesFrom, isBatchRecords, isEndOfBatch, isHighWatermark } from '../../kafka/consumers/batches.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { isModelCode } from '../../project/project.ts';
import { about, type Check } from '../check.ts';

/** The path has entered the loop over a batch, and has not come to its end. */
const UNFINISHED = newMark();

interface Loop {
  readonly site: Site;
  /**
   * Whether the loop sends records, and whether it adds to a collection. A loop that does neither only
   * searches, and may be left early.
   */
  sends: boolean;
  collects: boolean;
  /** Its entry point has another loop over the batch, which may do the rest. */
  hasOther: boolean;
  /**
   * The sendOffsets call with the batch's last offset, and the commit, that follow an early exit from the
   * loop.
   */
  offsets?: OperationEvent;
  commit?: Site;
}

/**
 * Whether a transaction that has sent records commits the high watermark. One that sends nothing skips to the
 * end on purpose. If the offset also derives from the batch, the code may choose between the two values.
 */
const isSendingHighWatermark = ({ interpreter, operation, session, invocation }: OperationEvent): boolean =>
  operation === 'sendOffsets' &&
  session.payloads.length > 0 &&
  derivesFrom(interpreter, invocation, isHighWatermark) &&
  !derivesFrom(interpreter, invocation, (source) => isBatchRecords(source) || isEndOfBatch(source));

export const unfinishedBatch: Check = ({ interpreter, report }) => {
  /** The first loop over a batch under each entry point. */
  const loops = new Map<Site, Loop>();
  const unfinishedLoop = ({ marks }: State, site: Site): Loop | undefined =>
    marks & UNFINISHED ? loops.get(entrySiteOf(site)) : undefined;

  function noteOperationAfterLoop(loop: Loop, event: OperationEvent): void {
    const { operation, state, site, invocation } = event;
    if (operation === 'sendOffsets') {
      if (derivesFrom(interpreter, invocation, isEndOfBatch)) loop.offsets = event;
      else state.marks &= ~UNFINISHED;
    }
    // If the loop sends records, a send after it may forward the rest of the batch.
    if (operation === 'send' && loop.sends) state.marks &= ~UNFINISHED;
    // Skip paths with a failed operation, which other rules cover. If the loop only collects, skip paths with
    // any error: it may be why the batch is abandoned.
    const isOrdinary = loop.sends ? state.errors.every(({ table }) => !table) : state.isOnSuccessPath;
    if (operation === 'commit' && isOrdinary && loop.offsets?.session.begin === event.session.begin) {
      loop.commit = site;
    }
  }

  return {
    iterated(state, source, site, isDone) {
      if (!isBatchRecords(source) || isModelCode(site.at)) return;
      const loop = loops.get(entrySiteOf(site)) ?? { site, sends: false, collects: false, hasOther: false };
      loops.set(entrySiteOf(site), loop);
      loop.hasOther ||= loop.site.at !== site.at;
      state.marks = isDone ? state.marks & ~UNFINISHED : state.marks | UNFINISHED;
    },
    retained(state, _value, _target, site) {
      const loop = unfinishedLoop(state, site);
      if (loop && isWithin(site, loop.site)) loop.collects = true;
    },
    branched(state, test, _code, site) {
      const loop = unfinishedLoop(state, site);
      // An undecided test after the loop may tell that it was left early.
      if (loop && test.kind === 'term' && !isWithin(site, loop.site)) state.marks &= ~UNFINISHED;
    },
    called({ receiver, name, invocation: { state } }) {
      // A seek may bring back the rest of the batch.
      if (name === 'seek' && kindOf(receiver) === 'consumer') state.marks &= ~UNFINISHED;
    },
    operation(event) {
      const { operation, state, site } = event;
      if (isSendingHighWatermark(event)) {
        report({ ...about(event), kind: 'unfinished-batch', detail: 'watermark' });
      }
      const loop = unfinishedLoop(state, site);
      if (!loop) return;
      if (operation === 'abort') state.marks &= ~UNFINISHED;
      else if (!isWithin(site, loop.site)) noteOperationAfterLoop(loop, event);
      else if (operation === 'send') loop.sends = true;
    },
    finish() {
      for (const { site, sends, collects, hasOther, offsets, commit } of loops.values()) {
        if (!offsets || !commit || hasOther) continue;
        const onlySearches = !sends && !collects;
        if (onlySearches) continue;
        report({
          ...about(offsets),
          kind: 'unfinished-batch',
          detail: 'early-exit',
          site,
          related: offsets.site,
        });
      }
    },
  };
};
