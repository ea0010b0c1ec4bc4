/*
 * Rule: no-defunct-producer-reuse
 *
 * Reports a handler that closes or replaces the producer, if the next call or iteration does not get a
 * working one. fates/producer-defects.ts says what is wrong with it. A timer or a later failure may complete
 * the recovery, so nothing is reported if any path from the failure gets a working producer or stops.
 *
 * Reported, in a route:
 *   try { await transact(record); } catch (error) { await producer.disconnect(); throw error; }
 * Accepted:
 *   try { await transact(record); }
 *   catch (error) {
 *     await producer.disconnect();
 *     producer = await connectProducer();
 *     throw error;
 *   }
 */
import { profileOf } from '../../../clients/index.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { reachable } from '../../domain/reachability.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { creationSiteOf } from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { lastingVariants } from '../../kafka/errors/effects.ts';
import { isOnProducer } from '../../kafka/errors/error-relations.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { isOneOfSeveral } from '../queries/keyed-producers.ts';
import { producerKeyOf } from '../queries/report-sites.ts';
import type { Fate } from './fates/fate.ts';
import { defectAt, type Defect } from './fates/producer-defects.ts';

/** A begin that gets no working producer, although the path has closed or replaced one after an error. */
interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly begin: Site;
  readonly defect: Defect;
}

/**
 * Whether the analysis would see a repair of this producer. If unknown code has made it, as in
 * `producer = await provider.get()`, that code may return a new one after a close. The exception is the Java
 * client's API, where a close is final: a loop that goes on with the closed producer cannot work.
 */
function wouldSeeRepair({ interpreter, producer, client }: OperationEvent, error: ErrorRecord): boolean {
  if (creationSiteOf(producer)) return true;
  const isSameCall = interpreter.previous === undefined; // `previous` is set only during a second call
  const isOnlyClosed = isOnProducer(error, producer) && !has(error, Status.Replaced);
  return profileOf(client).behaviour.reopensByOwnMethod === true && isSameCall && isOnlyClosed;
}

/**
 * Whether a call has closed the producer of `producers.get(tenant)` and left its entry. The second call has
 * the same arguments, so it gets that very producer.
 */
function isLeftInMap({ interpreter, state, producer }: OperationEvent, defect: Defect): boolean {
  if (defect !== 'closed' || interpreter.previous === undefined) return false;
  return [...state.heap.values()].some(
    ({ kind, fields }) =>
      kind === 'map' && reachable(interpreter.values, state, fields.values(), 'data').has(producer),
  );
}

/** Whether the failed call has created the next call's producer, as `producer ??= create()` does. */
function isCreatedOnDemand({ error, origin, begin }: Suspect): boolean {
  const creation = creationSiteOf(error.producer);
  const failedCall = entrySiteOf(origin.site);
  return creation !== undefined && entrySiteOf(creation) === failedCall && entrySiteOf(begin) !== failedCall;
}

export const halfRecovery: Check = (context) => {
  const { interpreter, fates } = context;
  const suspects: Suspect[] = [];

  function noteIfBroken(event: OperationEvent, error: ErrorRecord): void {
    const { operation, state, site, producer, runner } = event;
    // In `runners.get(partition).run(work)`, the runner replaces its producer by itself.
    if (operation !== 'begin' || runner || !error.table || !has(error, Status.ClosedOrReplaced)) return;

    const defect = defectAt(event, error);
    // With a second error, as in `tx.abort().catch(() => producer.disconnect())`, the close is the answer to
    // that error, and no attempt to recover from the first.
    if (!defect || state.errors.length > 1 || !wouldSeeRepair(event, error)) return;

    // Only an error that leaves the producer unusable for the next transaction needs a recovery.
    const origins = certainOrigins(error, lastingVariants(error.table));
    if (origins.length === 0) return;
    // `producers[tenant]` is one value for several producers, so this begin may get a working one.
    if (isOneOfSeveral(interpreter, state, producer) && !isLeftInMap(event, defect)) return;
    for (const origin of origins) suspects.push({ error, origin, begin: site, defect });
  }

  return {
    operation(event) {
      for (const error of event.state.errors) if (has(error, Status.Caught)) noteIfBroken(event, error);
    },
    nextCall(event, errors) {
      // After `queue(worker)` has run a task, the code that added the task may complete the recovery.
      if (behaviourOf(interpreter.entry).passesErrorsOn) return;
      for (const error of errors) noteIfBroken(event, error);
    },
    finish() {
      for (const suspect of suspects) {
        const { error, origin, begin, defect } = suspect;
        const broken = { ...origin, mask: fates.variantsLeftWith(defect, error, origin) };
        // Another path gets a working producer, as behind `if (Date.now() > expiry) await renew()`.
        if (broken.mask === 0n) continue;
        // The fate `closed` usually withdraws the report, since a health check may notice the close. That is
        // no excuse for a new producer without its `initTransactions()`.
        // Nor is it for a producer that is created on demand, unless a flag such as `isHealthy` says so.
        const isUnwatched =
          defect === 'uninitialised' || (isCreatedOnDemand(suspect) && !fates.setsFlag(broken));
        const isKept = (fate: Fate): boolean => fate === 'closed' && isUnwatched;
        reportError(context, broken, {
          kind: 'defunct-reuse',
          detail: defect,
          site: begin,
          related: origin.site,
          producer: producerKeyOf(error.producer),
          unless: () => fates.silenceReasonOf(error, broken, isKept),
        });
      }
    },
  };
};
