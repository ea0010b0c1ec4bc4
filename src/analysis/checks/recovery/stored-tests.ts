/*
 * Finds the handler that has tested an error, where the result is stored and used later:
 *
 *   catch (error) { isBroken = error.type === 'INVALID_PRODUCER_EPOCH'; throw error; }
 *   finally { await (isBroken ? pool.destroy(lease) : pool.release(lease)); }
 */
import type { Choice } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import type { Term } from '../../domain/values.js';

type TestSite = Pick<Choice, 'site' | 'handler'>;

export class StoredTests {
  readonly #byTest = new Map<Term, TestSite>();
  readonly #byBranch = new Map<Site, TestSite>();

  readonly tested = ({ errors }: State, test: Term, site: Site, isBranch: boolean): void => {
    // A test is reported twice: where it is computed, and where it decides a branch.
    const handler = errors[0]?.origins[0]?.handler;
    const testSite = this.#byTest.get(test);
    if (!isBranch) {
      this.#byTest.set(test, { site, handler });
    } else if (testSite && testSite.handler !== handler && testSite.handler?.caller === handler?.caller) {
      // The branch is in another handler of the same function call.
      this.#byBranch.set(site, testSite);
    }
  };

  /** The choice at the place of its test, if an earlier handler of the same function has made that test. */
  readonly atOrigin = (choice: Choice): Choice => ({ ...choice, ...this.#byBranch.get(choice.site) });
}
