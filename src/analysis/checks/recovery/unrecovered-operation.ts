/*
 * Rule: require-application-recoverable-path
 *
 * Reports a function that replaces its producer after one operation has failed, and keeps it after an unknown
 * error of another. recovery-suspects.ts finds the paths that keep it. The handler that replaces it is called
 * the owner, because it shows that this function owns the recovery.
 *
 * Reported:
 *   try { await tx.send(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 *   await tx.commit();
 * Accepted:
 *   try { await tx.send(record); await tx.commit(); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 */
import { has, Status } from '../../domain/errors.ts';
import { reportError, type Check, type CheckContext } from '../check.ts';
import { callFrom, divergence } from '../queries/report-sites.ts';
import { isInTransaction, type Owner } from './fates/recoveries.ts';
import { isClosed, recoveriesOf, suspectsOf, type Suspect } from './recovery-suspects.ts';
import { skipsOf } from './skipped-recovery.ts';

/** Whether the owner's recovery shows that the suspect needs one too. */
function isReplacedOnlyAfterOthers(suspect: Suspect, owner: Owner): boolean {
  const { error, origin, isThrown } = suspect;
  if (has(error, Status.Usable)) return false; // as in `await tx.abort(); isHealthy = true;`
  // If the owner ends in `await renew(); return false;`, a throw of the commit may be meant to stop the
  // caller. After `await renew(); throw error;` it cannot be: the function expects calls after a throw.
  const mayEndInCaller = isThrown && !owner.throws;
  // Behind an undecided test, as in `if (!isStopping) await renew()`, the suspect's path may be infeasible.
  const isCertain = origin.doubt === undefined && recoveriesOf(suspect).length === 0;
  const isOtherOperation = owner.origin.site !== origin.site;
  const isAfterBegin = isInTransaction(error); // a failed connect or begin does not count
  return isAfterBegin && isOtherOperation && isCertain && !mayEndInCaller;
}

/** @param isInOwner - The suspect's error reaches the owner too, but takes a branch without the recovery. */
function reportOtherOperation(
  context: CheckContext,
  suspect: Suspect,
  owner: Owner,
  isInOwner: boolean,
): void {
  const { error, origin, table, isReused } = suspect;
  // If the producer is seen in use again, and the error has led to neither the owner nor an abort, then
  // no-defunct-producer-reuse has the better report.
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
    // skipped-recovery.ts reports `if (isFenced(error)) await renew()`. A second report would add nothing.
    const selectiveHandlers = new Set(skipsOf(context).map(({ recovery }) => recovery.handler));
    // A path that ends in `await producer.disconnect(); throw error;` has given up, and keeps nothing in use.
    for (const suspect of suspects.all.filter((kept) => !isClosed(kept))) {
      const { origin, recovered } = suspect;
      // With `return tx.commit()` in the `try`, the cause is the missing `await`: see bypassed-recovery.ts.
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
