/*
 * Tells a pool of producers from a collection that only lists the broken ones. A failed producer that goes
 * back into a pool counts as reused, for defunct-reuse.ts and kept-errors.ts:
 *
 *   finally { idle.push(producer); }  // a pool, since it also gets producers when nothing fails
 *   catch { broken.add(producer); }   // not a pool
 */
import type { ErrorRecord } from '../../domain/errors.ts';
import { reachable } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { shapeOf, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isModelCode } from '../../project/project.ts';

export class Pools {
  /** The collections that get a client's value on a path without an error. */
  readonly #pools = new Set<Value>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  /** Notes that `value` is added to `target`, and returns the errors whose producer it holds. */
  add(state: State, value: Value, target: Value, site: Site): ErrorRecord[] {
    // `job.producer = producer` adds nothing to a pool: a plain object is not a collection.
    const isRecord = target.kind === 'object' && state.get(target)?.kind === 'record';
    const hasMetProducer = state.sessions.length > 0;
    if (isRecord || value.kind === 'constant' || !hasMetProducer) return [];
    // The value may hold the producer, as in `idle.push({ producer })`. `data` does not look into closures.
    const held = reachable(this.interpreter.values, state, [value], 'data');
    // A library's own collection, such as the one behind `pool.release(producer)`, is always a pool.
    const isOrdinary = state.errors.length === 0 || isModelCode(site.at);
    if (isOrdinary && [...held].some((part) => shapeOf(part)?.is === 'client')) {
      this.#pools.add(target);
    }
    return state.errors.filter(({ producer }) => held.has(producer));
  }

  /** Whether a collection is a pool. The answer is final once all entry points have run. */
  has(target: Value): boolean {
    return this.#pools.has(target);
  }
}
