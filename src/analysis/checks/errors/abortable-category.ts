/*
 * Rule: no-abortable-handling-around-abort
 *
 * Reports a second abort behind a comparison of the first one's category with `producer-abortable`. The
 * look-ups of `./taxonomy` are evaluated, so this compares two constants, and is no test of the error that
 * error-checks.ts would see.
 *
 * Reported:
 *   const categoryOf = (error) => (error.retriable ? 'producer-retriable' : 'application-recoverable');
 *   await tx.abort().catch((error) =>
 *     categoryOf(error) === 'producer-abortable' ? tx.abort() : process.exit(1),
 *   );
 * Accepted:
 *   await tx.abort().catch(() => process.exit(1));
 */
import { REPEATED_ABORT } from '../../../taxonomy/index.js';
import { has, Status, type ErrorOrigin } from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import { constantTextOf } from '../../domain/values.js';
import { reportError, type Check } from '../check.js';
import { callFrom } from '../queries/places.js';
import { hasSecondAbort } from '../queries/unreached-abort.js';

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
      if (error?.table?.operation !== 'abort' || !has(error, Status.Caught)) return;

      // Both sides are `producer-abortable`, so the comparison is true on this path.
      if (abortableOperands > 1) {
        comparisons.set(site, undefined);
        return;
      }

      // The category comes from the error only if the path has branched on that error.
      const origin = error.origins.find(
        ({ handler, choices }) => handler && isWithin(site, handler) && choices.length > 0,
      );
      if (origin && !comparisons.has(site)) comparisons.set(site, origin);
    },
    finish() {
      for (const [site, origin] of comparisons) {
        if (!origin || !hasSecondAbort(context.interpreter, origin, site)) continue;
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
