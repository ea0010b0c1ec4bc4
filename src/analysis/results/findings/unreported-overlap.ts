/*
 * `no-concurrent-transactions` is silent about an inferred client, which may queue its transactions itself.
 * If it does not, a second call fails to begin. A handler that replaces the producer after that error closes
 * it under the first call, so the advice to replace it must also ask for one call at a time.
 */
import type { Site } from '../../domain/sites.js';
import type { Run } from '../runs/run-checks.js';

/** Whether the transaction of the operation at `call` can overlap with another, and no rule says so. */
export function hasUnreportedOverlap({ operations, unreportedOverlaps = [] }: Run, call: Site): boolean {
  const begin = operations.get(call)?.begin ?? call;
  return unreportedOverlaps.some((overlap) => overlap.call.at === begin.at);
}
