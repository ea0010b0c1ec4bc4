/*
 * Lists what the limits have left unchecked in one run. The code that cuts something writes an entry here,
 * and these files derive the rest:
 *
 * - gaps.ts: whether a check or a fix has seen all paths to some code.
 * - results/reached-limits.ts: the output of `require-complete-analysis`, `explain` and `map`.
 * - results/notes/omissions.ts, and `unsearchedEntries` in results/footprint.ts: the notes of `check`.
 *
 * Limits on which files are read or selected apply in the layers before the engine, and are not listed here.
 * `Project.limits` has the imports that were not loaded, and coverage-limits.ts the notice for each limit.
 */
import type { Site } from '../../domain/sites.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';

/** A path has reached a hard limit. */
export interface Limit {
  readonly kind: 'states' | 'depth' | 'steps' | 'rows' | 'recursion';
  readonly site: Site;
  /**
   * The path had an open transaction or an error in flight, or was in a function of the linted file that may
   * begin a transaction.
   */
  readonly mayHideMistake: boolean;
  /** The entry point has reached no transaction, or only those that are analysed in their own files. */
  readonly isInCaller?: boolean;
}

/** What pruning has lost at a site. One dropped path can lose all four. */
type DropKind =
  /** A path that resembles others was dropped, or a call was skipped. */
  | 'pruned'
  /** As a result, some error was not followed to all the tests that it can reach. */
  | 'lost-errors'
  /** The path still had a broken producer. */
  | 'unfinished'
  /** The site is a call that had failed on the path, which might have recovered. */
  | 'unfollowed-failure';

type OmissionKind =
  /** Further instances of an entry point's function, which lead to other code. */
  | 'instances'
  /** Some of the states in which the next call finds an entry point after a failure. */
  | 'second-calls'
  /** Code that may register an entry point's error handler, or decide whether that gets its errors. */
  | 'error-handlers'
  /** An import whose top level is too long. The note is on that file. */
  | 'long-import'
  /** Some of the importers on which a report depends. The report is withdrawn. */
  | 'importers';

/** Code that was not executed. `check` has a note at `at`. */
export type Omission =
  | { readonly kind: OmissionKind; readonly at: Location }
  /** The function at `at` is not checked with the dependencies, or the client, that `call` passes. */
  | { readonly kind: 'dependencies' | 'client'; readonly at: Location; readonly call: Location };

/** `entry` is the entry point, or the top level, that lacks the path. */
type Cut =
  | ({ readonly is: 'limit'; readonly entry: IrFunction } & Limit)
  | { readonly is: 'drop'; readonly entry: IrFunction; readonly kind: DropKind; readonly site: Site }
  | ({ readonly is: 'omission' } & Omission);

/** Why an entry point was not analysed on all its paths. It is `cut` if it has reached a limit. */
export type Gap = 'cut' | 'pruned' | 'lost-errors';

export class Ledger {
  readonly #cuts: Cut[];
  /** The entry points that have each kind of drop at a site. A costly run repeats a drop many times. */
  readonly #knownDrops = new Map<string, Set<IrFunction>>();
  readonly #runningEntry: () => IrFunction;

  constructor(runningEntry: () => IrFunction, cuts: Cut[] = []) {
    this.#runningEntry = runningEntry;
    this.#cuts = cuts;
  }

  noteLimit(limit: Limit, entry = this.#runningEntry()): void {
    this.#cuts.push({ is: 'limit', entry, ...limit });
  }

  noteDrop(kind: DropKind, site: Site): void {
    const entry = this.#runningEntry();
    const entries = this.#knownDrops.getOrInsert(`${kind} ${site.id}`, new Set());
    if (!entries.has(entry)) this.#cuts.push({ is: 'drop', entry, kind, site });
    entries.add(entry);
  }

  noteOmission(kind: OmissionKind, at: Location): void {
    this.#cuts.push({ is: 'omission', kind, at });
  }

  /** A copy with further omissions. Several lints can share a finished run, so its ledger must not change. */
  withOmissions(kind: OmissionKind, places: readonly Location[]): Ledger {
    const added = places.map((at): Cut => ({ is: 'omission', kind, at }));
    return new Ledger(this.#runningEntry, [...added, ...this.#cuts]);
  }

  get limits(): Limit[] {
    return this.#cuts.filter((cut) => cut.is === 'limit');
  }

  /** Those of one place are listed together. An omission may be repeated. */
  get omissions(): Omission[] {
    const omissions = this.#cuts.filter((cut) => cut.is === 'omission');
    return [...Map.groupBy(omissions, ({ at }) => at).values()].flat();
  }

  sitesOf(kind: DropKind): Site[] {
    return this.#cuts.flatMap((cut) => (cut.kind === kind ? cut.site : []));
  }

  /** The gaps of all entry points, or of those that pass a test. */
  gaps(isIncluded: (entry: IrFunction) => boolean = () => true): Set<Gap> {
    const gaps = new Set<Gap>();
    for (const cut of this.#cuts) {
      if (cut.is === 'omission' || !isIncluded(cut.entry)) continue;
      if (cut.is === 'limit') gaps.add('cut');
      else if (cut.kind === 'pruned' || cut.kind === 'lost-errors') gaps.add(cut.kind);
    }
    return gaps;
  }
}
