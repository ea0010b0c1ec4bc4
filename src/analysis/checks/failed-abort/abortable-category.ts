/*
 * Rule: no-abortable-handling-around-abort
 *
 * Reports a handler that aborts again if the category of an abort's error is `producer-abortable`. The
 * analysis evaluates a call such as `categoryOf(error)` to a constant. The comparison then has two constants
 * and no error, so error-checks.ts does not see it.
 *
 * Reported:
 *   const categoryOf = (error) => (error.retriable ? 'producer-retriable' : 'application-recoverable');
 *   await tx.abort().catch((error) =>
 *     categoryOf(error) === 'producer-abortable' ? tx.abort() : process.exit(1),
 *   );
 * Accepted:
 *   await tx.abort().catch(() => process.exit(1));
 */
import { REPEATED_ABORT } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorOrigin } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { constantTextOf } from '../../domain/values.ts';
import { reportError, type Check } from '../check.ts';
import { callFrom } from '../queries/report-sites.ts';
import { hasSecondAbort } from './unreached-abort.ts';

const ABORTABLE = REPEATED_ABORT.neverRaised;

export const abortableCategory: Check = (context) => {
  /**
   * The comparisons in the handler of an abort, each with that abort's error. Undefined if the comparison can
   * be true.
   */
  const comparisons = new Map<Site, ErrorOrigin | undefined>();
  return {
    decided({ errors }, operands, site) {
      const abortableOperands = operands.filter((operand) => constantTextOf(operand) === ABORTABLE).length;
      if (!site || abortableOperands === 0) return;
      const error = errors.at(-1);
      // The comparison must follow a failed abort, whose error a handler has caught.
      if (error?.table?.operation !== 'abort' || !has(error, Status.Caught)) return;

      // The application's `categoryOf` does return `producer-abortable` here. The second abort then runs, and
      // abort-loop.ts reports it.
      if (abortableOperands > 1) {
        comparisons.set(site, undefined);
        return;
      }

      // In `mode === 'producer-abortable'`, the other side is no category of the error. It is one only if the
      // path has branched on that error.
      const origin = error.origins.find(
        ({ handler, choices }) => handler && isWithin(site, handler) && choices.length > 0,
      );
      if (origin && !comparisons.has(site)) comparisons.set(site, origin);
    },
    finish() {
      for (const [site, origin] of comparisons) {
        // `if (categoryOf(error) === 'producer-abortable') console.warn(error)` repeats no abort.
        if (!origin || !hasSecondAbort(context.interpreter, origin, site)) continue;
        // The path has not taken the abortable branch, so its choices would mislead in the trace.
        const withoutChoices = { ...origin, choices: [] };
        reportError(context, withoutChoices, {
          kind: 'abortable-test',
          detail: 'own',
          site: callFrom(origin.handler, site),
          offender: site,
          quoted: { property: 'category', spelling: ABORTABLE },
        });
      }
    },
  };
};
