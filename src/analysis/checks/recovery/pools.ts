/*
 * Tells a pool or a cache of producers from a collection that lists the broken ones, as
 * `broken.add(producer)` does.
 */
import type { ErrorRecord } from '../../domain/errors.js';
import { reachable } from '../../domain/reachability.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { shapeOf, type Value } from '../../domain/values.js';
import type { Interpreter } from '../../engine/interpreter.js';
import { isModelCode } from '../../project/project.js';

export class Pools {
  /** The collections that get a client's value on a path without an error. */
  readonly #pools = new Set<Value>();

  constructor(private readonly interpreter: Interpreter) {}

  /** Notes that `value` is added to `target`, and returns the errors whose producer it holds. */
  add(state: State, value: Value, target: Value, site: Site): ErrorRecord[] {
    // A field of a plain object is no collection.
    const isRecord = target.kind === 'object' && state.get(target)?.kind === 'record';
    if (isRecord || value.kind === 'constant' || state.sessions.length === 0) {
      return [];
    }
    const held = reachable(this.interpreter.values, state, [value], 'data');
    // A collection inside a library model, such as that of a pool, is never a list of broken producers.
    const isOrdinary = state.errors.length === 0 || isModelCode(site.at);
    if (isOrdinary && [...held].some((part) => shapeOf(part)?.is === 'client')) {
      this.#pools.add(target);
    }
    return state.errors.filter(({ producer }) => held.has(producer));
  }

  /**
   * Whether later transactions take their producers from a collection. Final once all entry points have run.
   */
  has(target: Value): boolean {
    return this.#pools.has(target);
  }
}
