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
      const matches = operands.filter((operand) => constantTextOf(operand) === ABORTABLE).length;
      const error = errors.at(-1);
      if (!site || matches === 0 || error?.table?.operation !== 'abort' || !has(error, Status.Caught)) {
        return;
      }
      const origin = error.origins.find(
        ({ handler, choices }) => handler && isWithin(site, handler) && choices.length > 0,
      );
      if (matches > 1 || (origin && !comparisons.has(site))) {
        comparisons.set(site, matches > 1 ? undefined : origin);
      }
    },
    finish() {
      for (const [site, origin] of comparisons) {
        if (origin && hasSecondAbort(context.interpreter, origin, site)) {
          reportError(
            context,
            { ...origin, choices: [] },
            {
              kind: 'abortable-test',
              detail: 'own',
              site: callFrom(origin.handler, site),
              offender: site,
              quoted: { property: 'category', spelling: ABORTABLE },
            },
          );
        }
      }
    },
  };
};
