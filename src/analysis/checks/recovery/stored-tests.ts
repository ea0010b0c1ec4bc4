/*
 * Traces a branch on a stored flag back to the handler that computed the flag. skipped-recovery.ts can then
 * report the `catch`, which has the incomplete test, and not the `finally`, which counts as a handler too:
 *
 *   catch (error) { isBroken = error.type === 'INVALID_PRODUCER_EPOCH'; throw error; }
 *   finally { await (isBroken ? pool.destroy(lease) : pool.release(lease)); }
 */
import type { Choice } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Term } from '../../domain/values.ts';

type TestSite = Pick<Choice, 'site' | 'handler'>;

export class StoredTests {
  /** Where each test of an error was computed. */
  readonly #byTest = new Map<Term, TestSite>();
  /** For each branch on a stored test, where that test was computed. */
  readonly #byBranch = new Map<Site, TestSite>();

  /** The engine calls this twice for a test: where it is computed, and where it decides a branch. */
  readonly tested = ({ errors }: State, test: Term, site: Site, isBranch: boolean): void => {
    // The running handler. skipped-recovery.ts judges only paths with one error, and a handler is recorded on
    // all the origins of the error that it catches, so the first origin of the first error will do.
    const handler = errors[0]?.origins[0]?.handler;
    const testSite = this.#byTest.get(test);
    if (!isBranch) {
      this.#byTest.set(test, { site, handler });
    } else if (testSite && testSite.handler !== handler && testSite.handler?.caller === handler?.caller) {
      // Two handlers with the same `caller` run in one call of a function, like the two in the header.
      this.#byBranch.set(site, testSite);
    }
  };

  /** Moves a choice from a branch on a stored test to the place of that test. Leaves others unchanged. */
  readonly whereTested = (choice: Choice): Choice => ({ ...choice, ...this.#byBranch.get(choice.site) });
}
