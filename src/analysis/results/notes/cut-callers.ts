/* Describes the callers that the ledger lists as not fully analysed, for a note of `check`. */
import { isOfTransaction } from '../../domain/errors.ts';
import { encloses, entrySiteOf, type Site } from '../../domain/sites.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';
import type { UncheckedCall } from '../../result.ts';
import type { Run } from '../runs/run-checks.ts';

/** The function through which a call enters the file that has an operation. */
function publisherOf({ project }: Run, { at: { file }, chain }: Site): IrFunction | undefined {
  const { functions = [] } = project.moduleOf(file) ?? {};
  return chain
    .map(({ at }) => functions.findLast((fn) => fn.name !== undefined && encloses(fn.at, at)))
    .find((fn) => fn !== undefined && fn.kind !== 'constructor');
}

/** @param entries - The entry points that were cut. */
export function cutCallersOf(run: Run, entries: readonly Location[]): UncheckedCall[] {
  const sites = [...run.operations.values()].filter(isOfTransaction).map(({ site }) => site);
  return entries.map((entry) => {
    const reached = sites.find(
      (site) => entrySiteOf(site).at === entry || site.chain.some(({ at }) => at === entry),
    );
    return {
      at: entry,
      callee: reached && publisherOf(run, reached),
      isInConsumer: reached !== undefined && run.consumers.has(entrySiteOf(reached)),
    };
  });
}
