/*
 * Rule: require-transaction-end
 *
 * Reports a receipt between the send and the commit of its records. If the commit fails, they are lost. The
 * check has no model of a database's transaction, so it is silent if anything may undo or defer the receipt.
 *
 * Reported:
 *   const tx = await producer.transaction();
 *   try { await tx.send(record); await markSent(record); await tx.commit(); } catch { process.exit(1); }
 * Accepted:
 *   const tx = await producer.transaction();
 *   try { await tx.send(record); await tx.commit(); await markSent(record); } catch { process.exit(1); }
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { constantTextOf, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import { looksLikeDatabaseTransaction } from '../../name-guesses/locks.ts';
import { looksLikeAcknowledgement, looksLikeCommit } from '../../name-guesses/receipts.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { functionAt } from '../queries/code-at.ts';
import { pathOfCall } from '../records/effects.ts';
import { receiptOfCall, type Receipt } from '../records/receipts.ts';
import { beginOf } from '../records/recorded-effects.ts';

export const earlyReceipt: Check = (context) => {
  const { interpreter, records } = context;
  const { sources, otherWork } = records.effects;
  /** For each transaction, the receipts between its send and its commit. */
  const receipts = new Map<Site, Map<Site, Receipt>>();
  /** The transactions that are followed by a call such as `db.query('COMMIT')`. */
  const beforeOtherCommit = new Set<Site>();
  const failedCommits = new Map<Site, ErrorOrigin>();

  /** `@Transactional() async relay() { … }` */
  const isInTransactionalMethod = (site: Site): boolean =>
    functionAt(interpreter, site)?.decorators.some(({ name = '' }) =>
      looksLikeDatabaseTransaction([name.toLowerCase()]),
    ) === true;

  /** Whether a write may take effect only later. An acknowledgement cannot be taken back. */
  function mayBeDeferred({ name }: Receipt, begin: Site, call: Invocation): boolean {
    if (looksLikeAcknowledgement(name)) return false;
    if (records.effects.databaseScopeOf(call.site) || call.site.chain.some(isInTransactionalMethod)) {
      return true;
    }
    // `batch.update(row.ref, { sent: true })` only adds to a batch.
    const isWaitedFor = call.code?.isAwaited === true || call.code?.isDiscarded !== true;
    // `db.transaction(async (trx) => …)` passes its transaction, and `markSent(row, trx)` joins it.
    const mayBeTransaction = (value: Value): boolean =>
      isArgument(value, call.site) && !sources.areIn(begin, call.state, [value]);
    const given = [
      call.receiver,
      ...call.args.flatMap((arg) => call.state.get(arg)?.fields.values().toArray() ?? arg),
    ];
    return !isWaitedFor || given.some(mayBeTransaction);
  }

  function noteReceipt(begin: Site, callee: Value, call: Invocation): void {
    const receipt = receiptOfCall(interpreter, sources, begin, callee, call);
    if (!receipt || receipt.mayBeOwnWork || mayBeDeferred(receipt, begin, call)) return;
    receipts.getOrInsertComputed(begin, () => new Map()).set(call.site, receipt);
  }

  return {
    calledUnknown(callee, call) {
      if (!call.state.isOnSuccessPath) return;
      for (const { phase, begin, payloads } of call.state.sessions) {
        if (!begin) continue;
        if (phase === 'open' && payloads.length > 0) noteReceipt(begin, callee, call);
        if (phase !== 'committed' || !receipts.has(begin)) continue;
        const names = [pathOfCall(callee, call).at(-1), constantTextOf(call.args[0])];
        if (names.some(looksLikeCommit)) beforeOtherCommit.add(begin);
      }
    },
    raised(_state, error) {
      if (error.table?.operation !== 'commit') return;
      for (const origin of certainOrigins(error)) failedCommits.set(beginOf(origin), origin);
    },
    finish() {
      for (const [begin, origin] of failedCommits) {
        const early = [...(receipts.get(begin)?.values() ?? [])];
        if (early.length === 0 || beforeOtherCommit.has(begin)) continue;
        // `catch (error) { await db.query('ROLLBACK'); throw error; }`
        if (records.comparison.ownEffectsOf(origin).some(({ isUnknownCall }) => isUnknownCall)) continue;

        const later = records.comparison.allReceiptsOf(origin);
        const receipt = otherWork
          .receiptsForRecords([...early, ...later], begin)
          .find((other) => early.includes(other));
        // `outbox.update(row, 'COMMITTING')` is only a step on the way to `outbox.update(row, 'PUBLISHED')`.
        if (!receipt || later.some(({ name }) => name === receipt.name)) continue;
        reportError(context, origin, { kind: 'receipt', detail: 'early', site: receipt.site, receipt });
      }
    },
  };
};
