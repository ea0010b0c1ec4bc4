/*
 * Rule: no-replay-after-commit
 *
 * Reports a consumer callback that throws after a commit has timed out, if the redelivered records then get a
 * new producer. The consumer redelivers from its in-memory position, so the records are written twice if the
 * commit did succeed. Reports nothing if the program may read the committed offsets again, or may tell the
 * consumer not to retry.
 *
 * Reported, in eachMessage:
 *   try { await transactWithOffsets({ message }); }
 *   catch (error) {
 *     producer = await connectProducer();
 *     throw error;
 *   }
 * Accepted:
 *   try { await transactWithOffsets({ message }); } catch { process.exit(1); }
 */
import type { ErrorRecord, ErrorOrigin } from '../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { creationSiteOf } from '../../domain/values.ts';
import type { Entry } from '../../engine/interpreter.ts';
import { isRedelivering } from '../../kafka/consumers/consumers.ts';
import { consumerWithoutRetries } from '../../kafka/consumers/crashes.ts';
import { retriableVariants } from '../../kafka/errors/effects.ts';
import { isInRunner } from '../../kafka/runner.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { useOfClientMember } from '../queries/client-members.ts';
import type { Fate } from '../recovery/fates/fate.ts';

/**
 * The methods and the class with which code reads the committed offsets, moves the consumer, or marks an
 * error as final.
 */
const PRECAUTIONS: readonly string[] = ['fetchOffsets', 'committed', 'seek', 'KafkaJSNonRetriableError'];

/**
 * Whether the next delivery gets a new producer: this one was replaced, belongs to a runner, or was created
 * and closed by this call of the entry point.
 */
function isFollowedByNewProducer(fate: Fate, error: ErrorRecord, entry: Site): boolean {
  if (fate === 'replaced' || error.origins.some(({ site }) => isInRunner(site))) return true;

  const creation = creationSiteOf(error.producer);
  return fate === 'closed' && creation !== undefined && entrySiteOf(creation) === entrySiteOf(entry);
}

export const redelivery: Check = (context) => {
  const { interpreter, fates } = context;
  const suspects: { readonly origin: ErrorOrigin; readonly entry: Entry }[] = [];
  /** The begins of the transactions that send offsets. */
  const withOffsets = new Set<Site | undefined>();
  /** The transactions that unknown code gets in order to send, as in `await this.handle(message, tx)`. */
  const givenToUnknownCode = new Set<Site | undefined>();

  return {
    operation({ operation, session }) {
      if (operation === 'sendOffsets') withOffsets.add(session.begin);
      if (operation === 'commit' && session.isEscaped) givenToUnknownCode.add(session.begin);
    },
    exit(exit) {
      const { state, kind, entry, site } = exit;
      if (kind !== 'throw' || !isRedelivering(entry) || fates.isStopping(state)) return;
      for (const error of state.errors) {
        if (error.table?.operation !== 'commit') continue;
        if (!isFollowedByNewProducer(fates.fateAtExit(exit, error), error, site)) continue;
        for (const origin of certainOrigins(error, retriableVariants(error.table))) {
          suspects.push({ origin, entry });
        }
      }
    },
    finish() {
      if (suspects.length === 0) return;
      const functions = [
        ...interpreter.project.linted.functions,
        ...[...interpreter.coverage.entries.values()].flatMap(({ calls }) => [...calls]),
      ];
      const precaution = silenceReasonAt(useOfClientMember(interpreter, PRECAUTIONS, functions), 'rewind');

      for (const { origin, entry } of suspects) {
        // Only a transaction that has the consumer's offsets, and sends records, can duplicate its output.
        const hasRecords = origin.payloads.length > 0 || givenToUnknownCode.has(origin.begin);
        if (!withOffsets.has(origin.begin) || !hasRecords) continue;
        reportError(context, origin, {
          kind: 'replay',
          detail: 'redelivered',
          site: origin.handler ?? origin.site,
          related: origin.site,
          unless: () =>
            silenceReasonAt(consumerWithoutRetries(interpreter, entry), 'no-retries') ??
            precaution ??
            fates.possibleExitAfter(origin),
        });
      }
    },
  };
};
