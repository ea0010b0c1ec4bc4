/*
 * Rule: no-defunct-producer-reuse
 *
 * Reports an entry point that runs repeatedly and keeps a producer that an error has made unusable, so that
 * the next request, message or tick gets it. Reports nothing if the handler calls unknown code of the
 * project, which may end the process. A failed begin is not detected.
 *
 * Reported, in a route:
 *   await transact(record);
 * Accepted:
 *   await transact(record).catch(() => process.exit(1));
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import { lastingVariants } from '../../kafka/effects.js';
import { isInRunner } from '../../kafka/runner.js';
import { certainOrigins, reportError, type Check } from '../check.js';
import { endingHandlerOf, producerKeyOf } from '../queries/places.js';

interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly begin: Site;
}

export const keptProducer: Check = (context) => {
  const { interpreter } = context;
  const suspects: Suspect[] = [];
  /**
   * The producers that a runner's factory returns without creating them, as in `() => sharedProducer`, each
   * with the place where that runner is created.
   */
  const runners = new Map<Value, Site>();
  /**
   * For each failed operation, whether every path on which nothing else fails replaces the producer or exits.
   */
  const isGivenUp = new Map<Site, boolean>();
  const thrown = new Set<ErrorRecord>();
  return {
    exit(exit) {
      const { state, kind } = exit;
      for (const error of kind === 'throw' ? state.errors : []) thrown.add(error);
      const [error, other] = state.errors;
      if (error?.table && !other && kind !== 'side') {
        for (const { site } of certainOrigins(error, lastingVariants(error.table))) {
          isGivenUp.set(
            site,
            isGivenUp.get(site) !== false &&
              ['exits', 'replaced'].includes(context.fates.fateAtExit(exit, error)),
          );
        }
      }
    },
    operation({ runner, producer, site }) {
      const made = producer.kind === 'term' && producer.op === 'resource' ? producer.site : undefined;
      if (runner?.site && made && !made.chain.some(isInRunner)) {
        runners.set(
          producer,
          runner.site.at.file === interpreter.project.linted.file ? runner.site : site.beside(runner.site.at),
        );
      }
    },
    raised(_state, { producer, origins: [origin] }) {
      const site = runners.get(producer);
      if (site && origin) {
        reportError(context, origin, {
          kind: 'defunct-reuse',
          detail: 'factory',
          site,
          producer: producerKeyOf(producer),
        });
      }
    },
    nextCall({ operation, producer, runner, session, site }, errors) {
      // Skip a runner, which replaces its own producer, and a producer that is an argument, since the next
      // call may get another.
      if (operation !== 'begin' || runner || isArgument(producer, errors[0]?.origins[0]?.site)) return;
      // A producer that is still closed, or was replaced and not connected again, is left to
      // half-recovery.ts.
      if (session.isClosed || session.renewal === 'done') return;
      for (const error of errors) {
        const isStale = has(error, Status.Replaced) && session.phase === 'unknown';
        if (!error.table || error.producer !== producer || isStale) continue;
        for (const origin of certainOrigins(error, lastingVariants(error.table))) {
          suspects.push({ origin, begin: site, error });
        }
      }
    },
    finish() {
      for (const { origin, begin, error } of suspects) {
        reportError(context, origin, {
          kind: 'defunct-reuse',
          ...(error.abort && isGivenUp.get(origin.site)
            ? { detail: 'failed-abort', related: error.abort }
            : {
                detail: has(error, Status.ClosedOrReplaced | Status.Reconnected)
                  ? 'reconnected'
                  : 'next-call',
                related: origin.site,
              }),
          site: begin,
          // If the abort has failed too, its error may have left the handler instead.
          endedBy: thrown.has(error) ? undefined : endingHandlerOf(error, origin),
          onlyLogsAndResponds: context.fates.onlyLogsAndResponds(origin),
          producer: producerKeyOf(error.producer),
          unless: () => context.fates.silenceReasonOf(error, origin),
        });
      }
    },
  };
};
