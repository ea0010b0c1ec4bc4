/* What the run of a publisher shows that its callers still have to do. */
import type { CheckContext } from '../../checks/check.js';
import type { Fate } from '../../checks/queries/fates/fate.js';
import { GUARDED } from '../../checks/queries/guards.js';
import { isOfTransaction } from '../../domain/errors.js';
import { entrySiteOf, type Site } from '../../domain/sites.js';
import type { IrFunction } from '../../ir/instructions.js';
import { kindOf } from '../../kafka/api.js';
import type { Observer } from '../../kafka/events.js';
import { isLibraryModel } from '../../models/index.js';
import type { FateRecord } from '../runs/producer-fates.js';
import type { Run } from '../runs/run-checks.js';

/** What a function that runs a transaction leaves to its callers, as a bit set. */
export const Obligation = {
  /** They learn of a failure. They must not repeat the call then, and their tests of the error must work. */
  HandleErrors: 1,
  /** They must not let two calls overlap. */
  Serialise: 2,
  /** They must replace a broken producer, or exit. */
  Recover: 4,
  /** They do a part of the transaction, or it was not fully analysed. */
  TakePart: 8,
} as const;

export const ALL_OBLIGATIONS =
  Obligation.HandleErrors | Obligation.Serialise | Obligation.Recover | Obligation.TakePart;

/** With one of these, nearly any code in a caller can matter. */
export const OPEN_ENDED = Obligation.Recover | Obligation.TakePart;

/** The obligations of each entry point that works on a transaction, by its offset. */
export type Obligations = ReadonlyMap<number, number>;

export const combined = (sets: Iterable<number>): number => [...sets].reduce((all, bits) => all | bits, 0);

export interface OperationContext {
  /** The function of the entry point. */
  readonly entry: IrFunction;
  /** Some path has passed what may be a lock or a queue, or it is reached only after an error. */
  readonly isGuarded: boolean;
  /** The entry point has connected NestJS's client first, which replaces a producer that was closed. */
  readonly connectsOwner: boolean;
}

export function recordContexts(
  { interpreter }: CheckContext,
  contexts: Map<Site, OperationContext>,
): Observer {
  const guarded = new Map<Site, boolean>();
  const connecting = new Set<IrFunction>();
  return {
    called({ name, receiver, invocation }) {
      if (name === 'connect' && kindOf(receiver) === 'context' && invocation.state.isOnSuccessPath) {
        connecting.add(interpreter.coverage.current);
      }
    },
    operation({ state, site }) {
      const entry = interpreter.coverage.current;
      const isQueued =
        interpreter.entry?.kind === 'worker' || site.chain.some(({ at }) => isLibraryModel(at));
      if (state.errors.length === 0) {
        guarded.set(site, guarded.get(site) === true || isQueued || (state.marks & GUARDED) !== 0);
      }
      const isGuarded = guarded.get(site) ?? true;
      contexts.set(site, { entry, isGuarded, connectsOwner: connecting.has(entry) });
    },
  };
}

const RECOVERIES: readonly Fate[] = ['exits', 'replaced', 'discarded'];

function obligationsAfter({ fate, origins }: FateRecord, { assumptions, contexts }: Run): number {
  // Callers do not follow the failed abort of another file's transaction.
  if (fate === 'exits' || origins.every(({ call }) => call?.table.operation === 'abort')) return 0;
  // The replacement of a producer of unknown origin, such as a global one, cannot be seen.
  const isRenewed = assumptions.size > 0 || origins.every(({ site }) => contexts.get(site)?.connectsOwner);
  const isRecovered = RECOVERIES.includes(fate) || (fate === 'closed' && isRenewed);
  return Obligation.HandleErrors | (isRecovered ? 0 : Obligation.Recover);
}

export function obligationsIn(run: Run): Obligations {
  const { operations, contexts, continued, fates, limits, escapes, unfinishedEntries } = run;
  const incomplete = new Set([
    ...unfinishedEntries,
    ...limits.map(({ site }) => entrySiteOf(site)),
    ...[...escapes].flatMap(([site, { isPassed, losesError }]) =>
      isPassed || losesError ? entrySiteOf(site) : [],
    ),
  ]);
  const found = new Map<IrFunction, number>();
  for (const [site, call] of operations) {
    const context = contexts.get(site);
    if (!context || !isOfTransaction(call)) continue;
    const isBegin = call.table.operation === 'begin';
    const work = continued.get(isBegin ? site : (call.begin ?? site));
    const isWhole = work?.has('send') && work.has('commit') && !work.has('sendOffsets');
    const overlap = isBegin && !context.isGuarded ? Obligation.Serialise : 0;
    const added = isWhole && !incomplete.has(entrySiteOf(site)) ? overlap : ALL_OBLIGATIONS;
    found.set(context.entry, (found.get(context.entry) ?? 0) | added);
  }
  return new Map(
    Array.from(found, ([entry, bits]) => {
      const after = fates.flatMap((record) => (record.entry === entry ? obligationsAfter(record, run) : []));
      // If no path carries an error to the end, it has gone where it was not followed.
      return [entry.at.start, after.length === 0 ? ALL_OBLIGATIONS : bits | combined(after)];
    }),
  );
}
