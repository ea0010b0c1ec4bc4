/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that recovers only from the errors that it lists, so that an unknown error (one that no
 * Kafka table names) leaves the producer in use. recovery-suspects.ts finds the paths that keep the producer,
 * and this file compares each with the recoveries that other errors of the same operation reach.
 *
 * Reported:
 *   try { await transact(record); }
 *   catch (error) {
 *     if (error.type === 'INVALID_PRODUCER_EPOCH') producer = await connectProducer();
 *     throw error;
 *   }
 * Accepted:
 *   try { await transact(record); }
 *   catch (error) { producer = await connectProducer(); throw error; }
 */
import { SKIPPED_RECOVERY } from '../../../taxonomy/index.ts';
import { has, Status, type Choice, type ErrorOrigin } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import { union } from '../../domain/values.ts';
import { isSubset, overlap, without } from '../../domain/variants.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { variantsOfMistake } from '../../kafka/errors/effects.ts';
import { certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { divergence, functionAround } from '../queries/report-sites.ts';
import type { Recovery } from './fates/recoveries.ts';
import { oncePer } from '../../../support/memoize.ts';
import { recoveriesOf, suspectsOf, type Suspect } from './recovery-suspects.ts';

/** A path on which an unknown error keeps its producer, and a recovery that only the listed errors reach. */
interface Skip extends Suspect {
  readonly recovery: Recovery;
}

/** The recoveries that the listed errors reach and the suspect does not. */
function skippedBy(suspect: Suspect): Recovery[] {
  const { error, origin, table, recovered, keptVariants } = suspect;
  if (!recovered) return []; // no error of this operation recovers, so none is listed

  // The unknown error also reaches a recovery, so the path that skips it may be infeasible:
  //   if (isFenced(error)) await renew(); else if (!process.exitCode) await renew();
  // A counter is no such excuse, since both sides really occur: `if (isFenced(error) || ++failures > 4)`.
  const reachedBySuspect = recoveriesOf(suspect);
  const maySuspectRecover = reachedBySuspect.some(({ site, handler }) => isWithin(site, handler));
  if (maySuspectRecover && !has(error, Status.Counted)) return [];

  // Only errors that need a new producer, or get one, count as listed. Exiting on a configuration error is
  // not a recovery.
  const needingRecovery = variantsOfMistake(table, SKIPPED_RECOVERY) | recovered.replaced;
  const otherErrorsOfOperation = without(table.raised, origin.mask);
  const listed = otherErrorsOfOperation & needingRecovery;
  const alwaysRecovered = without(listed, keptVariants);

  return [...recovered.bySite.values()].filter((recovery) => {
    // `if (++failures < 3) throw error` delays the recovery from all errors alike, and so lists none. If the
    // unknown error recovers on some paths, another one counts as listed only if it recovers on all.
    const recoversSometimes = maySuspectRecover || reachedBySuspect.includes(recovery);
    return overlap(recovery.mask, recoversSometimes ? alwaysRecovered : listed);
  });
}

/** The tests at which the unknown error took one side, and the errors that recover took the other. */
const decidingChoices = (origin: ErrorOrigin, { choices }: Recovery): Choice[] =>
  origin.choices.filter(
    ({ site, side, mask }) =>
      side !== undefined &&
      overlap(mask, origin.mask) &&
      choices.some(
        (other) => other.site === site && other.side === !side && !isSubset(origin.mask, other.mask),
      ),
  );

/** Where to report: the handler, or `onError` if the handler is just `(error) => onError(error)`. */
function reportedSiteOf(interpreter: Interpreter, handler: Site, call: Site): Site {
  const isCallback = interpreter.project
    .moduleOf(handler.at.file)
    ?.functions.some(({ at }) => at === handler.at);
  if (!isCallback || encloses(handler.at, call.at) || !isWithin(call, handler)) return handler;
  return call.caller?.beside(functionAround(interpreter, call.at)) ?? handler;
}

function reportSkip(context: CheckContext, skip: Skip): void {
  const { error, origin, table, recovery } = skip;
  const choices = decidingChoices(origin, recovery).map(suspectsOf(context).storedTests.whereTested);
  // Blame the handler that tests the error, even if a `finally` or the next call makes the recovery:
  //   catch (error) { isBroken = isFenced(error); throw error; }
  const deciding = choices.at(-1)?.handler;
  const isInSameCall = deciding?.caller === recovery.handler.caller; // as a `catch` and its `finally` are
  const recoversOutsideHandler = !isWithin(recovery.site, recovery.handler);
  const handler = deciding && (isInSameCall || recoversOutsideHandler) ? deciding : recovery.handler;
  // The call that leads from the test to the recovery, such as `renew()`.
  const offender = divergence(choices.at(-1)?.site ?? handler, recovery.site);

  // The report also names the fatal errors that the handler's list omits.
  const omitted = without(variantsOfMistake(table, SKIPPED_RECOVERY), recovery.mask);
  const mask = certainOrigins(error, omitted)
    .filter((other) => other.site === origin.site)
    .reduce((all, other) => all | other.mask, origin.mask);
  reportError(
    context,
    { ...origin, mask, handler, choices },
    {
      kind: 'swallowed',
      detail: 'skipped',
      site: reportedSiteOf(context.interpreter, handler, offender),
      offender,
    },
  );
}

/** Pairs each confirmed suspect with the recoveries that a branch in its handler has made it skip. */
export const skipsOf = oncePer((context: CheckContext): Skip[] => {
  const suspects = suspectsOf(context);
  return suspects.all.flatMap((suspect) => {
    // A handler that does not test the error lists nothing.
    const skipped = skippedBy(suspect).filter(({ handler }) => suspects.branchesIn(handler, suspect));
    const isConfirmed = skipped.length > 0 && suspects.confirm(suspect, suspect.recovered);
    return isConfirmed ? skipped.map((recovery) => ({ ...suspect, recovery })) : [];
  });
});

function reportSkips(context: CheckContext, skips: readonly Skip[]): void {
  // A handler that gives the listed errors a new producer is responsible for the recovery. One that only
  // exits or closes may leave the rest to its callers, so it is wrong only if the producer is seen in use:
  //   catch (error) { if (isFenced(error)) process.exit(1); throw error; }
  // A list that covers only the errors of `connect()` is never enough for a report.
  const certain = skips.filter(
    ({ table, isReused, recovered, recovery }) =>
      table.operation !== 'init' && (isReused || overlap(recovery.mask, recovered?.replaced ?? 0n)),
  );
  // The other skips of a reported handler are part of the same mistake.
  for (const handler of new Set(certain.map(({ recovery }) => recovery.handler))) {
    const isHere = ({ recovery }: Skip): boolean => recovery.handler === handler;
    for (const skip of union(certain, skips).filter(isHere)) reportSkip(context, skip);
  }
}

export const skippedRecovery: Check = (context) => ({
  ...suspectsOf(context).observer,
  finish() {
    reportSkips(context, skipsOf(context));
  },
});
