/* Finds the tests at which all errors take the same side, so that the other side is never analysed. */
import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { Flag, hasFlag } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Observer } from '../../kafka/events.ts';
import { isModelCode } from '../../project/project.ts';

/** Returns an observer that calls `note` for each error at such a test, once all paths have run. */
export function oneSidedTests(
  interpreter: Interpreter,
  note: (origin: ErrorOrigin, test: Site, reason: 'one-sided' | 'constant-test') => void,
): Required<Pick<Observer, 'tested' | 'branched' | 'finish'>> {
  /** The error origins that reach each branch on an error. */
  const errorTests = new Map<Site, ErrorOrigin[]>();
  /** The error origins that reach each comparison of constant numbers, such as `attempt >= 1`. */
  const constantTests = new Map<Site, ErrorOrigin[]>();

  const isOneSided = ({ at }: Site): boolean =>
    interpreter.coverage.sides.get(at)?.some(({ size }) => size === 0) === true;

  return {
    tested(state, { taint }, site, isBranch) {
      if (!isBranch) return;
      for (const { bit, table, origins } of state.errors) {
        // Only the errors of a Kafka operation have a `table`. `bit & taint`: the test reads that error.
        if (table && bit & taint) for (const origin of origins) errorTests.getOrInsert(site, []).push(origin);
      }
    },
    branched({ errors }, test, { at }, site) {
      if (test.kind !== 'constant' || !hasFlag(test, Flag.Numeric) || isModelCode(at)) return;
      for (const { table, origins } of errors) {
        if (table) for (const origin of origins) constantTests.getOrInsert(site, []).push(origin);
      }
    },
    finish() {
      for (const [site, origins] of errorTests) {
        if (isModelCode(site.at) || !isOneSided(site)) continue;
        // `if (error)` in a callback takes its other side without an error.
        if (interpreter.coverage.successPathBranches.has(site.at)) continue;
        for (const origin of origins) note(origin, site, 'one-sided');
      }
      for (const [site, origins] of constantTests) {
        if (!isOneSided(site) || errorTests.has(site)) continue; // a test of an error is judged above
        for (const origin of origins) note(origin, site, 'constant-test');
      }
    },
  };
}
