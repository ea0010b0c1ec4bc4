/*
 * Finds out what the branch behind a never-true test would do if an error reached it. This observes the
 * second run of never-true.ts, which lets errors pass such tests.
 */
import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { type VariantTable } from '../../domain/variants.ts';
import { finalAbortVariants, unknownVariants } from '../../kafka/errors/effects.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';
import { compareInTransaction } from '../../kafka/records/record-comparison.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { assumedBranchOf } from './never-true.ts';
import { soleError } from '../queries/sole-error.ts';

export interface DeadBranch {
  /** The site of its condition. */
  readonly site: Site;
  /**
   * `repeats`: the branch sends or aborts again. `recovers`: it closes or replaces the producer or exits,
   * which no branch does for the unknown error.
   */
  readonly action: 'repeats' | 'recovers';
  readonly origin: ErrorOrigin;
  /**
   * Whether the same retry is also reached where it is correct, after a full queue or an abort that can be
   * resumed. A fix must then keep it.
   */
  readonly hasValidUse: boolean;
}

/**
 * The errors that reach a retry or a recovery. `assumed` are those that were let through a never-true test.
 */
interface Arrivals {
  readonly assumed: ErrorOrigin[];
  /** For each failed operation, the variants that reach it without passing a never-true test. */
  readonly real: Map<Site, bigint>;
}

const newArrivals = (): Arrivals => ({ assumed: [], real: new Map() });

function add({ assumed, real }: Arrivals, origin: ErrorOrigin): void {
  if (assumedBranchOf(origin)) assumed.push(origin);
  else real.set(origin.site, origin.mask | (real.get(origin.site) ?? 0n));
}

/**
 * The error origins of the calls that this operation retries in the same transaction: a failed abort, or a
 * failed call whose records are sent again.
 */
const repeatedBy = (event: OperationEvent): ErrorOrigin[] =>
  event.state.errors.flatMap((error) => {
    const relation = error.table ? relationOf(error, event) : 'unrelated';
    if (event.operation === 'abort') return relation === 'retry' ? error.origins : [];
    if (event.operation !== 'send' || error.abort) return [];
    if (relation !== 'retry' && relation !== 'continuation') return [];
    return error.origins.filter((origin) => compareInTransaction(event, error, origin) === 'same');
  });

/**
 * If the operation is the first abort after a failed send, sendOffsets or commit, the error origins of that
 * call.
 */
function abortedBy({ operation, state }: OperationEvent): readonly ErrorOrigin[] {
  const error = operation === 'abort' ? soleError(state) : undefined;
  return error && !error.abort ? error.origins : [];
}

/** The errors after which it is right to make the same call again. */
const repeatableVariants = (table: VariantTable): bigint =>
  table.operation === 'abort' ? table.raised & ~finalAbortVariants(table) : table.beforeSend;

/** Returns an observer that adds its results to `branches` when the run ends. */
export function deadBranches(branches: DeadBranch[]): Observer {
  const repeats = new Map<Site, Arrivals>();
  const recoveries = newArrivals();
  /**
   * The branches that abort after another operation has failed. Such a test must be corrected, not removed,
   * even if the error of a deliberate abort reaches it too.
   */
  const aborting = new Set<Site | undefined>();
  const noteRecovery = (state: State): void => {
    const error = soleError(state) ?? state.errors.findLast(({ table }) => table?.operation === 'abort');
    for (const origin of error?.origins ?? []) add(recoveries, origin);
  };
  const collect = ({ assumed, real }: Arrivals, action: DeadBranch['action']): void => {
    for (const origin of assumed) {
      const site = assumedBranchOf(origin);
      const table = origin.call?.table;
      const realVariants = real.get(origin.site) ?? 0n;
      // Skip a test that makes no difference to which errors reach the action, such as one that only chooses
      // a log message.
      if (!site || !table || (origin.mask & ~realVariants) === 0n) continue;
      // This branch also makes a first abort, which is needed. See `aborting`.
      if (table.operation === 'abort' && action === 'repeats' && aborting.has(site)) continue;
      // If the unknown error is recovered from too, the program does not depend on this branch for its
      // recovery.
      if (action === 'recovers' && realVariants & unknownVariants(table)) continue;
      branches.push({ site, action, origin, hasValidUse: (realVariants & repeatableVariants(table)) !== 0n });
    }
  };
  return {
    operation(event) {
      if (event.operation === 'close') noteRecovery(event.state);
      for (const origin of abortedBy(event)) aborting.add(assumedBranchOf(origin));
      for (const origin of repeatedBy(event)) {
        const arrivals = repeats.getOrInsert(event.site, newArrivals());
        add(arrivals, origin);
      }
    },
    replacing: noteRecovery,
    exit({ kind, state }) {
      if (kind === 'exit') noteRecovery(state);
    },
    finish() {
      for (const arrivals of repeats.values()) collect(arrivals, 'repeats');
      collect(recoveries, 'recovers');
    },
  };
}
