/*
 * Rule: require-application-recoverable-path
 *
 * Reports a function that replaces its producer after one operation has failed, and keeps it after an unknown
 * error of another. The handler that replaces it is called the owner.
 *
 * Reported:
 *   try { await tx.send(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 *   await tx.commit();
 * Accepted:
 *   try { await tx.send(record); await tx.commit(); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 */
import { profileOf } from '../../../clients/index.js';
import { reportError, type Check, type CheckContext } from '../check.js';
import { callFrom, divergence } from '../queries/report-sites.js';
import { isInTransaction, type Owner } from './fates/recoveries.js';
import { isClosed, recoveriesOf, suspectsOf, type Suspect } from './recovery-suspects.js';
import { skipsOf } from './skipped-recovery.js';

/** Whether the owner's recovery shows that the suspect needs one too. */
function isReplacedOnlyAfterOthers(suspect: Suspect, owner: Owner): boolean {
  const { error, origin, table, isThrown } = suspect;
  // With librdkafka, an abort that succeeds shows that the producer still works.
  if (error.abort && profileOf(table.client).behaviour.refusesAbortWhenFatal) return false;
  // If the suspect's error is thrown, an unknown caller may exit. But an owner that replaces the producer and
  // then throws shows that the function expects to be called again.
  const mayEndInCaller = isThrown && !owner.throws;
  const isCertain = origin.doubt === undefined && recoveriesOf(suspect).length === 0;
  return isInTransaction(error) && owner.origin.site !== origin.site && isCertain && !mayEndInCaller;
}

/** @param isInOwner - The suspect's error reaches the owner too, but takes a branch without the recovery. */
function reportOtherOperation(
  context: CheckContext,
  suspect: Suspect,
  owner: Owner,
  isInOwner: boolean,
): void {
  const { error, origin, table, isReused } = suspect;
  // If no handler deals with the error, no-defunct-producer-reuse has the better report.
  if (isReused && !isInOwner && !error.abort) return;

  // The suspect's handler, if it is in the same call of the function as the owner.
  const siblingHandler = origin.handler?.caller === owner.handler.caller ? origin.handler : undefined;
  reportError(context, origin, {
    kind: 'swallowed',
    detail: 'other-operation',
    site: isInOwner ? owner.handler : (siblingHandler ?? divergence(owner.handler, origin.site)),
    offender: callFrom(owner.handler, owner.site),
    related: owner.origin.site,
    quoted: { recovered: owner.origin.call?.table.operation ?? '', kept: table.operation },
  });
}

export const unrecoveredOperation: Check = (context) => ({
  finish() {
    const suspects = suspectsOf(context);
    const { recoveries, bypasses } = suspects;
    // A handler that recovers only from listed errors is reported itself, and is no owner.
    const selectiveHandlers = new Set(skipsOf(context).map(({ recovery }) => recovery.handler));
    for (const suspect of suspects.all.filter((kept) => !isClosed(kept))) {
      const { origin, recovered } = suspect;
      // A missing `await` is the cause, and has a report of its own.
      if (bypasses.byOperation.has(origin.site) && suspects.confirm(suspect, recovered)) continue;

      const owner = recoveries.owners.get(origin.begin);
      if (!owner || selectiveHandlers.has(owner.handler) || !isReplacedOnlyAfterOthers(suspect, owner)) {
        continue;
      }
      if (suspects.confirm(suspect, recoveries.byOperation.get(owner.origin.site))) {
        reportOtherOperation(context, suspect, owner, suspects.branchesIn(owner.handler, suspect));
      }
    }
  },
});
