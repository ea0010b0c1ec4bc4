/*
 * Rule: require-matching-offsets
 *
 * A transaction sends the output of a batch with `uncommittedOffsets()`, before `resolveOffset` has been
 * called for that batch. kafkajs gives only resolved offsets, so the committed offsets stay one batch behind
 * the output.
 *
 * Reported, in eachBatch:
 *   for (const { value } of batch.messages) await tx.send({ topic: 'out', messages: [{ value }] });
 *   await tx.sendOffsets({ consumerGroupId, topics: uncommittedOffsets().topics });
 *   await tx.commit();
 * Accepted:
 *   for (const { value } of batch.messages) await tx.send({ topic: 'out', messages: [{ value }] });
 *   await tx.sendOffsets(offsetsAt(String(BigInt(batch.lastOffset()) + 1n)));
 *   await tx.commit();
 */
import { encloses, isWithin, entrySiteOf, type Site } from '../../domain/sites.ts';
import { newMark } from '../../domain/state.ts';
import { shapeOf } from '../../domain/values.ts';
import { derivesFrom, isBatchPayload, isUncommittedOffsets } from '../../kafka/consumers/batches.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { about, type Check } from '../check.ts';

/** The path has resolved an offset, or has passed the batch to unknown code that may do so. */
const RESOLVED = newMark();
/** The path had already resolved an offset when it called `uncommittedOffsets()`. */
const READ_RESOLVED = newMark();

export const staleOffsets: Check = ({ interpreter, report }) => {
  const stale = new Map<Site, OperationEvent>();
  /**
   * The sendOffsets calls that some path reaches with resolved offsets. One path is enough, since the others
   * may have had an empty batch.
   */
  const withResolvedOffsets = new Set<Site>();
  /** The entry points that call `resolveOffset` on some path, even if too late. */
  const resolving = new Set<Site>();
  /** The loops that commit a transaction in each iteration. */
  const recordLoops = new Set<Site>();

  /**
   * Whether code that was not executed may resolve the offsets: `sendOffsets` is in another file, or a
   * function that leads to it mentions `resolveOffset`, although no path has called that.
   */
  function mayResolveUnseen(site: Site): boolean {
    if (resolving.has(entrySiteOf(site))) return false; // its `resolveOffset` was executed
    const { file, functions } = interpreter.project.linted;
    if (site.at.file !== file) return true;

    // `depth > 0` leaves out the top level, which contains every name of the file.
    return functions.some(
      ({ at, names, depth }) =>
        depth > 0 && site.chain.some((call) => encloses(at, call.at)) && names.has('resolveOffset'),
    );
  }

  return {
    called({ method, invocation: { state, site } }) {
      if (method.role !== 'resolve-offset') return;
      state.marks |= RESOLVED;
      resolving.add(entrySiteOf(site));
    },
    // In a loop with one transaction for each record, the offsets that an earlier iteration has read are one
    // record behind.
    iterated(state, _source, loop, isDone) {
      const hasCommitted = state.sessions.some(
        ({ phase, end }) => phase === 'committed' && end && isWithin(end, loop),
      );
      if (!hasCommitted || isDone) return;
      state.marks &= ~(RESOLVED | READ_RESOLVED);
      recordLoops.add(loop);
    },
    calledUnknown(callee, { state, args }) {
      if (args.some((arg) => isBatchPayload(shapeOf(arg)))) state.marks |= RESOLVED;
      if (isUncommittedOffsets(callee) && state.marks & RESOLVED) state.marks |= READ_RESOLVED;
    },
    operation(event) {
      const { operation, state, site, session, invocation } = event;
      if (operation !== 'sendOffsets' || !derivesFrom(interpreter, invocation, isUncommittedOffsets)) return;
      if (state.marks & READ_RESOLVED) withResolvedOffsets.add(site);
      else if (state.isOnSuccessPath && session.payloads.length > 0) stale.set(site, event);
    },
    finish() {
      for (const [site, event] of stale) {
        if (!withResolvedOffsets.has(site) && !mayResolveUnseen(site)) {
          report({
            ...about(event),
            kind: 'missing-offsets',
            detail: [...recordLoops].some((loop) => isWithin(site, loop)) ? 'behind' : 'unresolved',
          });
        }
      }
    },
  };
};
