/*
 * Rule: no-defunct-producer-reuse
 *
 * Reports an entry point that runs repeatedly and keeps a producer that an error has made unusable, so that
 * the next request, message or tick gets it. A failed begin is not detected. Also reports a transaction
 * runner whose factory returns the same producer each time: `createTransactionRunner(() => sharedProducer)`.
 * defunct-reuse.ts reports a reuse within one call, and half-recovery.ts one after a close or a replacement.
 *
 * Reported, in a route:
 *   await transact(record);
 * Accepted:
 *   await transact(record).catch(() => process.exit(1));
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { creationSiteOf, type Value } from '../../domain/values.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Exit } from '../../engine/interpreter.ts';
import { lastingVariants } from '../../kafka/errors/effects.ts';
import { isInRunner } from '../../kafka/runner.ts';
import { abortAfter, certainOrigins, reportError, type Check } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { swallowingHandlerOf, producerKeyOf } from '../queries/report-sites.ts';
import { isGivenUp } from './fates/fate.ts';

/** An error after which the next call begins a transaction on the same producer. */
interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly begin: Site;
}

export const keptProducer: Check = (context) => {
  const { interpreter } = context;
  const suspects: Suspect[] = [];
  /** The producers that a factory returns without creating them, each with the place of its runner. */
  const reusedByFactory = new Map<Value, Site>();
  /** For each failed operation, whether its paths without a second error all replace the producer or exit. */
  const hasRecovered = new Map<Site, boolean>();
  /** The errors of the paths on which an entry point throws. */
  const thrown = new Set<ErrorRecord>();

  function noteWhetherSoleErrorRecovers(exit: Exit): void {
    const [error, otherError] = exit.state.errors;
    // A `side` exit is the end of a listener that ran in the middle of this path, not of the entry point.
    if (!error?.table || otherError || exit.kind === 'side') return;

    for (const { site } of certainOrigins(error, lastingVariants(error.table))) {
      // Another path has kept the producer already.
      if (hasRecovered.get(site) === false) continue;
      const fate = context.fates.fateAtExit(exit, error);
      hasRecovered.set(site, isGivenUp(fate));
    }
  }

  function causeOf({ error, origin }: Suspect): { detail: DetailOf<'defunct-reuse'>; related: Site } {
    // In `catch { await tx.abort(); await renew(); }`, only a failure of the abort skips the recovery.
    if (error.abort && hasRecovered.get(origin.site)) return { detail: 'failed-abort', related: error.abort };
    const isReconnected = has(error, Status.ClosedOrReplaced | Status.Reconnected);
    return { detail: isReconnected ? 'reconnected' : 'next-call', related: origin.site };
  }

  return {
    exit(exit) {
      if (exit.kind === 'throw') for (const error of exit.state.errors) thrown.add(error);
      noteWhetherSoleErrorRecovers(exit);
    },
    operation({ runner, producer, site }) {
      const creation = creationSiteOf(producer);
      // Skip a producer that is created during the runner's call of its factory, and so is new each time.
      if (!runner?.site || !creation || creation.chain.some(isInRunner)) return;

      const isInLintedFile = runner.site.at.file === interpreter.project.linted.file;
      reusedByFactory.set(producer, isInLintedFile ? runner.site : site.beside(runner.site.at));
    },
    // An operation has failed. The runner will ask for a new producer, and get this one again.
    raised(_state, { producer, origins: [origin] }) {
      const site = reusedByFactory.get(producer);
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
      if (runner) return; // `runner.run(work)` replaces its own producer
      // The next call may get another argument, as with NestJS's `context.getProducer().transaction()`.
      const siteInFirstCall = errors[0]?.origins[0]?.site; // any will do: it only identifies the entry point
      if (operation !== 'begin' || isArgument(producer, siteInFirstCall)) return;
      // half-recovery.ts judges a producer that is still closed. And NestJS's `ClientKafka` has a new one
      // after `await client.close(); await client.connect();`.
      if (session.isClosed || session.renewal === 'done') return;
      for (const error of errors) {
        // half-recovery.ts also judges a call that gets the old producer after the handler has replaced it.
        const isStale = has(error, Status.Replaced) && session.phase === 'unknown';
        if (!error.table || error.producer !== producer || isStale) continue;
        for (const origin of certainOrigins(error, lastingVariants(error.table))) {
          suspects.push({ origin, begin: site, error });
        }
      }
    },
    finish() {
      for (const suspect of suspects) {
        const { origin, begin, error } = suspect;
        reportError(context, origin, {
          kind: 'defunct-reuse',
          ...causeOf(suspect),
          site: begin,
          abort: abortAfter(error),
          // A route that throws has swallowed nothing, even if the framework's error handler then logs.
          swallowedBy: thrown.has(error) ? undefined : swallowingHandlerOf(error, origin),
          onlyLogsAndResponds: context.fates.onlyLogsAndResponds(origin),
          producer: producerKeyOf(error.producer),
          unless: () => context.fates.silenceReasonOf(error, origin),
        });
      }
    },
  };
};
