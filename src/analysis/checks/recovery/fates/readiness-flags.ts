/*
 * Finds the flags that are set only once a new producer is ready. A failed connect leaves such a flag as it
 * was, so the next call creates another producer, and fates.ts does not count the failed one as kept:
 *
 *   if (isHealthy) return;
 *   producer = kafka.producer(settings);
 *   await producer.connect();
 *   isHealthy = true;
 */
import type { ErrorOrigin } from '../../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../../domain/sites.ts';
import type { State } from '../../../domain/state.ts';
import { acquisitionSiteOf, type Value } from '../../../domain/values.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import type { Observer } from '../../../kafka/events.ts';
import { isBefore } from '../../queries/report-sites.ts';
import { isWriteTested } from './path-effects.ts';

/** Its answers are final once all entry points have run. */
export class ReadinessFlags implements Observer {
  /** The stores of constants before any transaction, on paths without an error. */
  readonly #onSuccessPath = new Set<Site>();
  /** For each failed operation, the stores on its paths. */
  readonly #afterFailure = new Map<Site, Set<Site>>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  readonly storedShared = ({ isOnSuccessPath, sessions, errors }: State, value: Value, store: Site): void => {
    if (value.kind !== 'constant' || sessions.some(({ begin }) => begin)) return;
    if (isOnSuccessPath) this.#onSuccessPath.add(store);
    for (const { site } of errors.flatMap(({ origins }) => origins)) {
      this.#afterFailure.getOrInsert(site, new Set()).add(store);
    }
  };

  /** The write of a flag that follows a connect (`init`), is skipped if that fails, and is tested later. */
  leftUnsetBy({ call, site: connect }: ErrorOrigin): Site | undefined {
    if (call?.table.operation !== 'init') return undefined;
    // Only an entry point that creates the producer itself can create another one on its next call.
    const creation = acquisitionSiteOf(call.producer);
    if (!creation || entrySiteOf(creation) !== entrySiteOf(connect)) return undefined;

    return [...this.#onSuccessPath].find(
      (store) =>
        entrySiteOf(store) === entrySiteOf(connect) &&
        isBefore(connect, store) &&
        !this.#afterFailure.get(connect)?.has(store) &&
        isWriteTested(this.interpreter, store),
    );
  }
}
