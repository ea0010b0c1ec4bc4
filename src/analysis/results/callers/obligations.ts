/*
 * Computes what each function that runs a transaction leaves to its callers. A `publish()` that rethrows its
 * errors and keeps its shared producer, for example, leaves them `HandleErrors`, `Recover` and, if it has no
 * queue, `Serialise`. Callers that cannot break any of these need not be executed (see hazards.ts).
 */
import { isGone } from '../../checks/recovery/fates/fate.ts';
import { isOfTransaction, type OperationCall } from '../../domain/errors.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import type { Outcome } from '../runs/outcomes.ts';
import type { Run } from '../runs/run-checks.ts';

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
  /** It can return normally after a failure, so they must not take its return for a commit. */
  DoubtReturn: 16,
} as const;

export const ALL_OBLIGATIONS =
  Obligation.HandleErrors |
  Obligation.Serialise |
  Obligation.Recover |
  Obligation.TakePart |
  Obligation.DoubtReturn;

/** With one of these, nearly any code in a caller can matter. */
export const OPEN_ENDED = Obligation.Recover | Obligation.TakePart;

/** The obligations of each entry point that works on a transaction, by the offset of its function. */
export type Obligations = ReadonlyMap<number, number>;

export const combined = (sets: Iterable<number>): number => [...sets].reduce((all, bits) => all | bits, 0);

/** The obligations that follow from one failure, and from what then becomes of the producer. */
function obligationsAfter({ fate, origins, isFailure }: Outcome, { assumptions, contexts }: Run): number {
  // The analysis of a caller does not explore a failed abort in another file.
  if (fate === 'exits' || origins.every(({ call }) => call?.table.operation === 'abort')) return 0;
  // A closed producer counts as replaced if its client was only inferred, as for a global one, whose
  // replacement cannot be seen. It also does if each call starts by connecting the object that owns it.
  const isRenewed = assumptions.size > 0 || origins.every(({ site }) => contexts.get(site)?.connectsOwner);
  const isRecovered = isGone(fate) || (fate === 'closed' && isRenewed);
  return (
    Obligation.HandleErrors |
    (isRecovered ? 0 : Obligation.Recover) |
    (isFailure ? 0 : Obligation.DoubtReturn)
  );
}

/** The entry points that were cut, or that give their transaction or its errors to unknown code. */
function incompleteEntriesIn({ ledger, escapes }: Run): ReadonlySet<Site> {
  const cutSites = [...ledger.sitesOf('unfinished'), ...ledger.limits.map(({ site }) => site)];
  const incomplete = new Set(cutSites.map(entrySiteOf));
  for (const [site, { isPassed, losesError }] of escapes) {
    if (isPassed || losesError) incomplete.add(entrySiteOf(site));
  }
  return incomplete;
}

/**
 * The obligations of each entry point of a run. One that begins, sends and commits by itself has `Serialise`
 * unless it has a lock, and those that its failures add. Any other has all of them: it does only a part of
 * the transaction, sends its caller's offsets, or was not analysed to its end.
 */
export function obligationsIn(run: Run): Obligations {
  const { operations, contexts, continued, outcomes, reports } = run;
  const incomplete = incompleteEntriesIn(run);
  const blocked = new Set(reports.flatMap(({ kind, call }) => (kind === 'blocked' ? entrySiteOf(call) : [])));

  function obligationsAt(site: Site, call: OperationCall, mayBeSerialised: boolean): number {
    const isBegin = call.table.operation === 'begin';
    const steps = continued.get(isBegin ? site : (call.begin ?? site));
    const isSelfContained = steps?.has('send') && steps.has('commit') && !steps.has('sendOffsets');
    if (!isSelfContained || incomplete.has(entrySiteOf(site))) return ALL_OBLIGATIONS;
    // Only an exit helps a function that a failure leaves blocked.
    if (blocked.has(entrySiteOf(site))) return ALL_OBLIGATIONS & ~Obligation.TakePart;
    return isBegin && !mayBeSerialised ? Obligation.Serialise : 0;
  }

  const found = new Map<IrFunction, number>();
  for (const [site, call] of operations) {
    const context = contexts.get(site);
    if (!context || !isOfTransaction(call)) continue;
    const added = obligationsAt(site, call, context.mayBeSerialised);
    found.set(context.entry, (found.get(context.entry) ?? 0) | added);
  }

  const obligations = new Map<number, number>();
  for (const [entry, bits] of found) {
    const after = outcomes
      .filter((outcome) => outcome.entry === entry)
      .map((outcome) => obligationsAfter(outcome, run));
    // If no path carries an error to the end, it has gone where it was not followed.
    obligations.set(entry.at.start, after.length === 0 ? ALL_OBLIGATIONS : bits | combined(after));
  }
  return obligations;
}
