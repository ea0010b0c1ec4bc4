/*
 * Rule: no-abort-after-commit
 *
 * Reports an abort after a commit that has succeeded, or after one that is in doubt. The client refuses the
 * latter, so it is accepted if the program recovers when the abort fails.
 *
 * Reported:
 *   try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
 * Accepted:
 *   try { await tx.send(record); await tx.commit(); }
 *   catch (error) { await tx.abort().catch(() => process.exit(1)); throw error; }
 */
import type { ErrorRecord } from '../../domain/errors.ts';
import { inDoubtVariants } from '../../kafka/errors/effects.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { certainOrigins, type Check } from '../check.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { CleanUpAborts } from '../queries/clean-up-aborts.ts';
import { callFrom } from '../queries/report-sites.ts';
import { hasOnlyHarmlessRefusals } from './harmless-refusals.ts';

/** Whether the application has thrown an error after a commit succeeded. */
const isAfterCommit = ({ origins }: ErrorRecord): boolean => origins.some(({ commit }) => commit);

/** Whether an error gets here without a doubt, and does not come from the begin of another transaction. */
const isCertainAndNotFromBegin = (error: ErrorRecord): boolean =>
  certainOrigins(error).length > 0 && error.table?.operation !== 'begin';

export const abortAfterCommit: Check = (context) => {
  const { interpreter, report, fates } = context;
  const cleanUps = new CleanUpAborts();
  return {
    operation(event) {
      const { state, site, operation, session, client } = event;
      // The transaction's state is not known once unknown code has got it, or its producer is closed.
      if (operation !== 'abort' || session.isEscaped || session.isClosed) return;

      // The error whose handler makes this abort: the last one that does not come from an earlier abort.
      const earlier = state.errors.findLast(({ table }) => table?.operation !== 'abort')?.origins[0];
      const parts = {
        kind: 'abort-after-commit',
        site: callFrom(earlier?.handler, site),
        offender: site,
        related: session.end,
        client,
        operation: 'commit',
        call: session.end ?? site,
      } as const;

      if (session.phase === 'committed' && state.errors.every(isCertainAndNotFromBegin)) {
        report({
          ...parts,
          detail: 'done',
          earlier,
          unless: () => silenceReasonAt(cleanUps.has(site) && site, 'clean-up-abort'),
        });
      }

      // What remains is an abort after a commit that has failed, but may have taken effect.
      if (session.phase !== 'committing') return;
      for (const error of state.errors) {
        if (error.table?.operation !== 'commit' || relationOf(error, event) !== 'continuation') continue;
        for (const origin of certainOrigins(error, inDoubtVariants(error.table))) {
          report({
            ...parts,
            detail: 'doubt',
            call: origin.site,
            origin,
            unless: () =>
              silenceReasonAt(hasOnlyHarmlessRefusals(context, origin) && site, 'answered-refusal'),
          });
        }
      }
    },
    exit(exit) {
      cleanUps.note(interpreter, fates, exit, exit.state.errors.filter(isAfterCommit));
    },
  };
};
