/* In a run that lets errors pass the tests that are never true, finds out what the branch behind each test would do. */
import type { Fault } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { type VariantTable } from '../domain/variants.js';
import { finalAbortVariants, unknownVariants } from '../kafka/effects.js';
import type { Observer, OperationEvent } from '../kafka/events.js';
import { isResent } from '../kafka/records.js';
import { relationOf } from '../kafka/transitions.js';
import { assumedBranchOf } from './never-true.js';
import { soleError } from './recoveries.js';

export interface DeadBranch {
  /** The site of its condition. */
  readonly site: Site;
  /** It sends or aborts again, or it recovers although the unknown error gets no recovery. */
  readonly action: 'repeats' | 'recovers';
  readonly fault: Fault;
  /** A full queue, or an abort that can be resumed, leads to the same retry, which therefore has to stay. */
  readonly hasValidUse: boolean;
}

/** The errors that reach an action. */
interface Arrivals {
  readonly assumed: Fault[];
  /** For each failed operation, the variants that get there without an assumption. */
  readonly real: Map<Site, bigint>;
}

const newArrivals = (): Arrivals => ({ assumed: [], real: new Map() });

function add({ assumed, real }: Arrivals, fault: Fault): void {
  if (assumedBranchOf(fault)) assumed.push(fault);
  else real.set(fault.site, fault.mask | (real.get(fault.site) ?? 0n));
}

/** The faults whose abort, or whose records, an operation repeats in the same transaction. */
const repeatedBy = (event: OperationEvent): Fault[] =>
  event.state.errors.flatMap((error) => {
    const relation = error.table ? relationOf(error, event) : 'unrelated';
    if (event.operation === 'abort') return relation === 'retry' ? error.faults : [];
    return event.operation === 'send' && !error.abort && (relation === 'retry' || relation === 'continuation')
      ? error.faults.filter((fault) => isResent(event, error, fault))
      : [];
  });

/** The errors after which it is right to make the same call again. */
const repeatableVariants = (table: VariantTable): bigint =>
  table.operation === 'abort' ? table.raised & ~finalAbortVariants(table) : table.beforeSend;

/** Fills `branches`. */
export function deadBranches(branches: DeadBranch[]): Observer {
  const repeats = new Map<Site, Arrivals>();
  const recoveries = newArrivals();
  const noteRecovery = (state: State): void => {
    for (const fault of soleError(state)?.faults ?? []) add(recoveries, fault);
  };
  const collect = ({ assumed, real }: Arrivals, action: DeadBranch['action']): void => {
    for (const fault of assumed) {
      const [site, table] = [assumedBranchOf(fault), fault.call?.table];
      const others = real.get(fault.site) ?? 0n;
      // A test that only chooses a log line lets no further error reach the action.
      if (!site || !table || (fault.mask & ~others) === 0n) continue;
      // A recovery is not the only one if the unknown error has one too.
      if (action === 'recovers' && others & unknownVariants(table)) continue;
      branches.push({ site, action, fault, hasValidUse: (others & repeatableVariants(table)) !== 0n });
    }
  };
  return {
    operation(event) {
      if (event.operation === 'close') noteRecovery(event.state);
      for (const fault of repeatedBy(event)) {
        const arrivals = repeats.get(event.site) ?? newArrivals();
        repeats.set(event.site, arrivals);
        add(arrivals, fault);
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
