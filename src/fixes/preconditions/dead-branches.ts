/* When a branch that the analysis takes for dead can run after all. */
import { ANY_CODE, MAY_BE_WRAPPED, SAFE, type Applicability } from '../applicability.js';
import type { FixContext } from '../candidate.js';

/** The fields of a Platformatic error that depend on the code which the broker has sent. */
const BROKER_FIELDS: ReadonlySet<string> = new Set(['apiId', 'apiCode', 'errorCode', 'message']);

/** Whether a handler tests for a code that the broker should not send there, but that Platformatic would pass on. */
const testsUnexpectedCode = ({ analysis, finding }: FixContext): boolean =>
  finding.client === 'platformatic' &&
  [...analysis.errorTests].some(
    ([test, { canBeTrue, property, sources }]) =>
      BROKER_FIELDS.has(property) &&
      (test === finding.node || (!canBeTrue && sources.some(({ id }) => id === finding.error))),
  );

/** The tier of a fix that relies on a test being never true. */
export function safetyOfDeadBranch(context: FixContext): Applicability {
  if (testsUnexpectedCode(context)) return ANY_CODE;
  return context.finding.mayBeWrapped ? MAY_BE_WRAPPED : SAFE;
}
