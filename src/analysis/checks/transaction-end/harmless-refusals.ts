/*
 * Tells whether an abort after a failed commit is harmless. The client refuses that abort while the commit is
 * in doubt, so only the paths on which it is refused are judged:
 *
 *   try { await tx.send(record); await tx.commit(); }
 *   catch (error) { await tx.abort().catch(() => process.exit(1)); throw error; }
 */
import { profileOf } from '../../../clients/index.ts';
import { variantsOf, type ErrorOrigin, type ErrorRecord, type Reaction } from '../../domain/errors.ts';
import { isWithin } from '../../domain/sites.ts';
import { fieldNameOf } from '../../domain/values.ts';
import { overlap } from '../../domain/variants.ts';
import { timeoutVariants } from '../../kafka/errors/effects.ts';
import { looksLikeRowRelease } from '../../name-guesses/records.ts';
import type { CheckContext } from '../check.ts';
import { surfacedAtExit } from '../queries/exits.ts';
import { isBefore } from '../queries/report-sites.ts';
import { isGuarded } from '../queries/sole-error.ts';
import type { Refusal } from '../recovery/fates/refused-aborts.ts';

/**
 * Whether the handler of a failed commit has to abort. That is so after any error but a timeout, if the
 * client keeps the transaction open and does not mark errors as abortable, as Confluent's does:
 *   if (error.name !== 'KafkaJSTimeout') await producer.abort();
 */
function needsAbort(error: ErrorRecord): boolean {
  if (!error.table) return false;
  const { alwaysFalse, ongoingAfterFailedCommit } = profileOf(error.table.client).behaviour;
  return (
    ongoingAfterFailedCommit &&
    alwaysFalse.includes('abortable') &&
    !overlap(variantsOf(error), timeoutVariants(error.table))
  );
}

/**
 * Whether a handler treats the records as unsent, whether or not its abort is refused:
 *   await tx.abort().catch(giveUp); await db.release(rows);
 *   try { await tx.abort(); } finally { await db.update(rows, 'ready'); }
 */
function releasesRows({ fates }: CheckContext, refusal: Refusal): boolean {
  const { error, origin, abortError } = refusal;
  const { handler } = origin;
  if (!handler || !error.abort) return false;
  const { abort } = error;
  const isRelease = (effect: Reaction): boolean => {
    const { kind, site, callee, value } = effect;
    // A call that gets the error records the failure, and `client.release()` gets no rows.
    if (kind !== 'call' || !callee || value?.taint !== 0 || !isWithin(site, handler)) return false;
    if (fates.refusals.isAlsoAfterSuccess(refusal, effect) === false) return false;
    const isInFinally = isBefore(abort, site) && !isGuarded(abortError);
    return isInFinally || looksLikeRowRelease(fieldNameOf(callee) ?? '');
  };
  return fates.effectsOf(origin).some(isRelease);
}

function isHarmless(context: CheckContext, refusal: Refusal): boolean {
  const { interpreter, fates } = context;
  const { error, abortError, exit } = refusal;
  const surfaced = exit ? surfacedAtExit(interpreter, exit) : 0;
  const isSurfaced = (surfaced & error.bit) !== 0;
  if (isSurfaced && needsAbort(error)) return true;

  // After `catch (error) { await tx.abort(); throw error; }`, an unknown caller gets the abort's error, and
  // does not learn that the commit may have succeeded.
  const hasUnknownCaller = exit?.kind === 'throw' && exit.entry.kind !== 'module';
  const hidesCommit = hasUnknownCaller && !isSurfaced && !isGuarded(abortError);
  return !hidesCommit && !releasesRows(context, refusal) && fates.refusals.isAnswered(refusal);
}

/** Whether the program handles each refusal of the abort after a commit. Ask once all paths have run. */
export const hasOnlyHarmlessRefusals = (context: CheckContext, origin: ErrorOrigin): boolean =>
  context.fates.refusals.after(origin).every((refusal) => isHarmless(context, refusal));
