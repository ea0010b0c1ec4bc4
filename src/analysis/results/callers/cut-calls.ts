/* Lists what the user has to check by hand where the step budget has cut the analysis of a caller. */
import { encloses, entrySiteOf, type Site } from '../../domain/sites.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';
import type { Concern, UncheckedCall } from '../../result.ts';
import { namesBegin } from '../../selection/relevance.ts';
import { transactionSitesOf } from '../runs/operation-records.ts';
import type { Run } from '../runs/run-checks.ts';
import { isWorthNoting, type Hazard } from './hazards.ts';
import type { CallerLayer } from './layers.ts';
import { combined, Obligation, OPEN_ENDED } from './obligations.ts';

interface CutEntry {
  readonly at: Location;
  /** An operation of a transaction that it has reached before it was cut. */
  readonly reached: Site | undefined;
}

/** The function through which a call enters the file that has an operation. */
function publisherOf({ project }: Run, { at: { file }, chain }: Site): IrFunction | undefined {
  const { functions = [] } = project.moduleOf(file) ?? {};
  return chain
    .map(({ at }) => functions.findLast((fn) => fn.name !== undefined && encloses(fn.at, at)))
    .find((fn) => fn !== undefined && fn.kind !== 'constructor');
}

/**
 * What is left to check, judging by the operations that a run has reached. This is more exact than a hazard,
 * which assumes the worst of an unresolved call: the call chains may show a function that recovers.
 */
function concernAt(sites: readonly Site[], layer: CallerLayer): Concern | undefined {
  const left = combined(sites.map((site) => layer.obligationsAlong(site)));
  if (left & OPEN_ENDED) return 'recovery';
  if (left & Obligation.Serialise) return 'overlap';
  return left & Obligation.HandleErrors ? 'repeat' : undefined;
}

/** What is left unchecked of a hazard, because the entry point at `entry` was cut. */
function cutCallAt(
  { kind, use }: Hazard,
  { at: entry, reached }: CutEntry,
  layer: CallerLayer,
  run: Run,
): UncheckedCall | undefined {
  const { call } = use;
  const sites = transactionSitesOf(run);
  // The operation to which the call leads. The entry point may be a callback that is written in the call.
  const site = encloses(call.at, entry)
    ? reached
    : sites.find(({ chain }) => chain.some(({ at }) => at === call.at));
  const known = [use, ...layer.callbackUsesOf(use)].flatMap((inner) => layer.publisherBehind(inner) ?? []);
  const callee = known[0] ?? (site && publisherOf(run, site));
  const concern = kind === 'recovery' && site ? concernAt(sites, layer) : kind;

  const leadsToTransaction = callee !== undefined || site !== undefined;
  return leadsToTransaction && concern ? { at: call.at, concern, callee } : undefined;
}

/**
 * The calls that can do harm, are known to lead to a transaction, and were not followed to their end.
 *
 * @param entries - The entry points that were cut.
 */
export function cutCallsOf(run: Run, entries: readonly Location[]): UncheckedCall[] {
  const { demand, coverage, consumers } = run;
  const sites = transactionSitesOf(run);
  const reaches = [...coverage.entries].map(([{ at }, { calls }]) => ({ at, calls }));
  const isFinished = (fn: IrFunction): boolean => coverage.entries.has(fn) && !entries.includes(fn.at);

  return entries.flatMap((entry): UncheckedCall[] => {
    const reached = sites.find(
      (site) => entrySiteOf(site).at === entry || site.chain.some(({ at }) => at === entry),
    );
    const publisher = reached && publisherOf(run, reached);
    const hasTransaction = reached !== undefined || namesBegin(run.project.linted.main);
    // There are no hazards to go by if the file has, or may get, a transaction of its own.
    if (!demand) return hasTransaction ? [{ at: entry, concern: 'recovery', callee: publisher }] : [];
    if (reached && consumers.has(entrySiteOf(reached))) {
      return [{ at: entry, concern: 'offsets', callee: publisher }];
    }

    const executed = reaches.find(({ at }) => at === entry)?.calls;
    const isCut = ({ kind, use: { call, fn } }: Hazard): boolean => {
      // The call has registered the entry point, as in `setInterval(() => flush())`.
      if (encloses(call.at, entry)) return true;
      // If `fn` has also run to its end as an entry point of its own, only a recovery is left unchecked.
      return executed?.has(fn) === true && (kind === 'recovery' || !isFinished(fn));
    };
    return demand.hazards
      .filter((hazard) => isWorthNoting(hazard) && isCut(hazard))
      .flatMap((hazard) => cutCallAt(hazard, { at: entry, reached }, demand.layer, run) ?? []);
  });
}
