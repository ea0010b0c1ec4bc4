/*
 * Rule: no-defunct-producer-reuse
 *
 * A handler closes or replaces the producer, but the next call or iteration does not get a working one. A
 * timer or a later failure may complete the recovery, so nothing is reported if any path from the failure
 * gets a working producer or stops.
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
import { profileOf } from '../../../clients/index.js';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import { creationSiteOf } from '../../domain/values.js';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.js';
import { lastingVariants } from '../../kafka/errors/effects.js';
import { isOnProducer } from '../../kafka/errors/error-relations.js';
import type { OperationEvent } from '../../kafka/events.js';
import { certainOrigins, reportError, type Check } from '../check.js';
import { isOneOfSeveral } from '../queries/keyed-producers.js';
import { producerKeyOf } from '../queries/report-sites.js';
import type { Fate } from './fates/fate.js';
import { defectAt, type Defect } from './fates/producer-defects.js';

/** A begin that gets no working producer, although the path has closed or replaced one after an error. */
interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly begin: Site;
  readonly defect: Defect;
}

/**
 * Whether no unseen code can have repaired the producer of a begin. The owner of a received producer may do
 * so between two calls, but not between two iterations of a loop, if a close is final as it is in Java.
 */
function isFollowed({ interpreter, producer, client }: OperationEvent, error: ErrorRecord): boolean {
  if (creationSiteOf(producer)) return true;
  const isSameCall = interpreter.previous === undefined;
  const isOnlyClosed = isOnProducer(error, producer) && !has(error, Status.Replaced);
  return profileOf(client).isJavaPort === true && isSameCall && isOnlyClosed;
}

export const halfRecovery: Check = (context) => {
  const { interpreter, fates } = context;
  const suspects: Suspect[] = [];

  function noteIfBroken(event: OperationEvent, error: ErrorRecord): void {
    const { operation, state, site, producer } = event;
    if (operation !== 'begin' || !error.table || !has(error, Status.ClosedOrReplaced)) return;

    const defect = defectAt(event, error);
    // Judge only if nothing else has failed on the path.
    if (!defect || state.errors.length > 1 || !isFollowed(event, error)) return;

    const origins = certainOrigins(error, lastingVariants(error.table));
    // If the value stands for several producers, as in a pool, this begin may get a working one.
    if (origins.length === 0 || isOneOfSeveral(interpreter, state, producer)) return;
    for (const origin of origins) suspects.push({ error, origin, begin: site, defect });
  }

  return {
    operation(event) {
      for (const error of event.state.errors) if (has(error, Status.Caught)) noteIfBroken(event, error);
    },
    nextCall(event, errors) {
      if (behaviourOf(interpreter.entry).passesErrorsOn) return; // other code gets a queue's errors
      for (const error of errors) noteIfBroken(event, error);
    },
    finish() {
      for (const { error, origin, begin, defect } of suspects) {
        const broken = { ...origin, mask: fates.variantsLeftWith(defect, error, origin) };
        // Other paths complete the recovery from each of these errors.
        if (broken.mask === 0n) continue;
        // Code that notices the close of the old producer does not initialise the new one.
        const isKept = (fate: Fate): boolean => fate === 'closed' && defect === 'uninitialised';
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
