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
import type { Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import { looksLikeDatabaseTransaction } from '../../name-guesses/locks.ts';
import { looksLikeAcknowledgement, looksLikeCommit } from '../../name-guesses/receipts.ts';
import { looksLikeProducerRecovery } from '../../name-guesses/recovery.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { functionAt } from '../queries/code-at.ts';
import { isBefore } from '../queries/report-sites.ts';
import { onlyObserves, pathOfCall } from '../records/effects.ts';
import { receiptOfCall, type Receipt } from '../records/receipts.ts';
import { beginOf } from '../records/recorded-effects.ts';

/**
 * Whether a call after the commit may be the real receipt, or carry out the early one:
 *
 *   await outbox.markSent(row.id);
 *   await entityManager.flush();
 */
function mayConfirm(begin: Site, callee: Value, call: Invocation): boolean {
  // The next iteration starts with `await outbox.pending()`.
  if (isBefore(call.site, begin) || onlyObserves(callee, call)) return false;
  // `await pool.end()` only closes a connection, unlike `await runner.commitTransaction()`.
  const name = pathOfCall(callee, call).at(-1) ?? '';
  return !looksLikeProducerRecovery(name) || looksLikeCommit(name);
}

export const earlyReceipt: Check = (context) => {
  const { interpreter, records } = context;
  const { sources, otherWork } = records.effects;
  /** For each transaction, the receipts between its send and its commit. */
  const receipts = new Map<Site, Map<Site, Receipt>>();
  /** The transactions whose commit is followed by a call that may confirm their records. */
  const confirmedLater = new Set<Site>();
  /** The calls of unknown code that run their callback at once. */
  const wrappers = new Set<Site>();
  const failedCommits = new Map<Site, ErrorOrigin>();

  /** `@Transactional() async relay() { … }` */
  const isInTransactionalMethod = (site: Site): boolean =>
    functionAt(interpreter, site)?.decorators.some(({ name = '' }) =>
      looksLikeDatabaseTransaction([name.toLowerCase()]),
    ) === true;

  /** Whether a receipt may be undone, or take effect only later. */
  function mayBeDeferred({ name }: Receipt, begin: Site, call: Invocation): boolean {
    // `await unitOfWork.run(async () => …)` may roll back what its callback has written.
    if (call.site.chain.some((step) => wrappers.has(step) || isInTransactionalMethod(step))) return true;
    // `channel.ack(message)` and `message.ack()` cannot be taken back. `multi.xack(key, group, id)` may wait.
    const getsInput = [call.receiver, ...call.args.slice(0, 1)].some((value) =>
      sources.isSource(begin, value),
    );
    if (getsInput && looksLikeAcknowledgement(name)) return false;
    // The callback of `sql.begin(async (sql) => …)` is an entry point. `job.updateProgress({ sent })` and
    // `trx.update(…)` write to something that only the caller knows.
    if (interpreter.entry?.kind === 'callback' || isArgument(call.receiver, call.site)) return true;

    // `batch.update(row.ref, { sent: true })` only adds to a batch.
    const isWaitedFor = call.code?.isAwaited === true || call.code?.isDiscarded !== true;
    // `markSent(row, trx)` joins the caller's transaction.
    const mayBeTransaction = (value: Value): boolean =>
      isArgument(value, call.site) && !sources.areIn(begin, call.state, [value]);
    const given = call.args.flatMap((arg) => call.state.get(arg)?.fields.values().toArray() ?? arg);
    return !isWaitedFor || given.some(mayBeTransaction);
  }

  function noteReceipt(begin: Site, callee: Value, call: Invocation): void {
    const receipt = receiptOfCall(interpreter, sources, begin, callee, call);
    if (!receipt || receipt.mayBeOwnWork || mayBeDeferred(receipt, begin, call)) return;
    receipts.getOrInsertComputed(begin, () => new Map()).set(call.site, receipt);
  }

  return {
    calledUnknown(callee, call, isWrapper) {
      if (isWrapper) wrappers.add(call.site);
      if (!call.state.isOnSuccessPath) return;
      for (const { phase, begin, payloads } of call.state.sessions) {
        if (!begin) continue;
        if (phase === 'open' && payloads.length > 0) noteReceipt(begin, callee, call);
        if (phase === 'committed' && mayConfirm(begin, callee, call)) confirmedLater.add(begin);
      }
    },
    raised(_state, error) {
      if (error.table?.operation !== 'commit') return;
      for (const origin of certainOrigins(error)) failedCommits.set(beginOf(origin), origin);
    },
    finish() {
      for (const [begin, origin] of failedCommits) {
        const early = [...(receipts.get(begin)?.values() ?? [])];
        if (early.length === 0 || confirmedLater.has(begin)) continue;
        // `catch (error) { await db.query('ROLLBACK'); throw error; }`
        if (records.comparison.ownEffectsOf(origin).some(({ isUnknownCall }) => isUnknownCall)) continue;

        const [receipt] = otherWork.receiptsForRecords(early, begin);
        if (!receipt) continue;
        reportError(context, origin, { kind: 'receipt', detail: 'early', site: receipt.site, receipt });
      }
    },
  };
};
