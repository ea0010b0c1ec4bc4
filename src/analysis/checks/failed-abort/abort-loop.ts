/*
 * Rule: no-abortable-handling-around-abort
 *
 * Reports an abort that is retried after an error from which it cannot resume. A second abort elsewhere that
 * only cleans up is allowed, unless a test for abortable errors selects it.
 *
 * Reported:
 *   await tx.abort().catch(() => tx.abort());
 * Accepted:
 *   await tx.abort().catch(() => process.exit(1));
 */
import { DoubtReason } from '../../domain/doubts.ts';
import type { ErrorRecord, ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { finalAbortVariants } from '../../kafka/errors/effects.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { certainOrAssumedOrigins, reportError, type Check } from '../check.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { CleanUpAborts } from '../queries/clean-up-aborts.ts';
import { assumedBranchOf } from '../error-tests/never-true.ts';
import { repetitionOf } from '../queries/report-sites.ts';

/** Undecided tests of a counter or a flag, as opposed to tests of the error. */
const STATE_TESTS = DoubtReason.Progress | DoubtReason.SharedFlag;

export const abortLoop: Check = (context) => {
  const cleanUps = new CleanUpAborts();
  const suspects: { readonly error: ErrorRecord; readonly origin: ErrorOrigin; readonly abort: Site }[] = [];
  /** The aborts that are the first one on some path. Any other only ever repeats an abort. */
  const firstAborts = new Set<Site>();
  return {
    operation(event) {
      if (event.operation !== 'abort') return;
      if (!['aborting', 'aborted'].includes(event.session.phase)) firstAborts.add(event.site);
      for (const error of event.state.errors) {
        if (!error.table || relationOf(error, event) !== 'retry') continue;
        // The errors after which the client cannot resume this abort.
        const final = finalAbortVariants(error.table);
        // librdkafka resumes an abort that has timed out, so `if (isTransient(error)) await abort()` may be
        // right. With kafkajs, a second abort is wrong whichever errors such an unknown test lets through.
        const ignoredDoubts = final === error.table.raised ? DoubtReason.ErrorTest | STATE_TESTS : 0;
        for (const origin of certainOrAssumedOrigins(error, final, ignoredDoubts)) {
          suspects.push({ error, origin, abort: event.site });
        }
      }
    },
    exit(exit) {
      cleanUps.note(context.interpreter, context.fates, exit, exit.state.errors);
    },
    finish() {
      for (const { error, origin, abort } of suspects) {
        // A flag may restrict an abort to the paths on which it is the first:
        //   catch (error) { if (!aborted.has(id)) await tx.abort(); throw error; }
        const mayBeFirst = [...firstAborts].some(({ at }) => at === abort.at);
        if (mayBeFirst && (origin.doubt?.reasons ?? 0) & STATE_TESTS) continue;
        // The abort in this `catch` is meant for the send's errors, and only happens to follow the other:
        //   try { await tx.send(bid); if (isClosed()) await tx.abort(); … } catch { await tx.abort(); … }
        // Behind `if (isAbortable(error))`, which is never true after an abort, it counts as a retry.
        const mayCleanUp = origin.site !== abort && firstAborts.has(abort) && !assumedBranchOf(origin);
        reportError(context, origin, {
          kind: 'abort-loop',
          detail: 'repeated',
          site: repetitionOf(context.interpreter, error, origin, abort),
          offender: abort,
          related: abort,
          unless: () =>
            mayCleanUp && cleanUps.has(abort) ? silenceReasonAt(abort, 'clean-up-abort') : undefined,
        });
      }
    },
  };
};
