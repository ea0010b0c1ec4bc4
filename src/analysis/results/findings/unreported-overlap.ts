/*
 * `no-concurrent-transactions` is silent about an inferred client, which may queue its transactions itself.
 * If it does not, a second call fails to begin. A handler that replaces the producer after that error closes
 * it under the first call, so the advice to replace it must also ask for one call at a time.
 */
import { isUnidentified } from '../../../clients/derived-facts.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { workspaceImportersOf } from '../../project/package-index.ts';
import type { Run } from '../runs/run-checks.ts';

/** Whether the transaction of the operation at `call` may overlap with another, and no rule says so. */
export function hasUnreportedOverlap(run: Run, call: Site): boolean {
  const { operations, unreportedOverlaps = [], repeated, project } = run;
  const operation = operations.get(call);
  const begin = operation?.begin ?? call;
  if (unreportedOverlaps.some((overlap) => overlap.call.at === begin.at)) return true;

  if (!operation || !isUnidentified(operation.table.client) || repeated.has(entrySiteOf(call))) return false;
  // The route that calls an exported function may be in another file, which this run does not see.
  const { root } = project.options;
  return root !== undefined && workspaceImportersOf(project.linted.file, root).length > 0;
}
