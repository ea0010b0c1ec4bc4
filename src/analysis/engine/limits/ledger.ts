/*
 * Lists what the limits have left unchecked in one run. The code that cuts something records that here,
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
  /**
   * The linted file begins no transaction itself, and this entry point has reached none, or only those that
   * are checked in their own files. The limit then gets a note instead of a report.
   */
  readonly isInCaller?: boolean;
}

/** What pruning has lost. `giveUp` in pruning/calls.ts can record all four kinds for one path. */
type DropKind =
  /** A path that resembles others was dropped, or a call was skipped. */
  | 'pruned'
  /** As a result, some error was not followed to all the tests that it can reach. */
  | 'lost-errors'
  /** The path had an operation's error, and had not closed or replaced its producer. `check` has a note. */
  | 'unfinished'
  /** The site is the call that had failed on that path. cut-paths.ts drops reports of a missing recovery. */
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
  /** Some of the importers on which a report depends. */
  | 'importers';

/** Code that was not executed. `check` has a note at `at`. */
export type Omission =
  | { readonly kind: OmissionKind; readonly at: Location }
  /**
   * The function at `at` is not checked with the dependencies, or the client, that `call` passes. These two
   * are never in a ledger: results/notes/omissions.ts computes them.
   */
  | { readonly kind: 'dependencies' | 'client'; readonly at: Location; readonly call: Location };

/** `entry` is the entry point, or the top level, that lacks the path. */
type Item =
  | ({ readonly is: 'limit'; readonly entry: IrFunction } & Limit)
  | { readonly is: 'drop'; readonly entry: IrFunction; readonly kind: DropKind; readonly site: Site }
  | ({ readonly is: 'omission' } & Omission);

/** Why an entry point was not analysed on all its paths. */
export type Gap = 'limit' | 'pruned' | 'lost-errors';

export class Ledger {
  readonly #items: Item[];
  /** The entry points that have each kind of drop at a site. A costly run repeats a drop many times. */
  readonly #knownDrops = new Map<string, Set<IrFunction>>();
  readonly #runningEntry: () => IrFunction;

  constructor(runningEntry: () => IrFunction, items: Item[] = []) {
    this.#runningEntry = runningEntry;
    this.#items = items;
  }

  noteLimit(limit: Limit, entry = this.#runningEntry()): void {
    this.#items.push({ is: 'limit', entry, ...limit });
  }

  noteDrop(kind: DropKind, site: Site): void {
    const entry = this.#runningEntry();
    const entries = this.#knownDrops.getOrInsert(`${kind} ${site.id}`, new Set());
    if (!entries.has(entry)) this.#items.push({ is: 'drop', entry, kind, site });
    entries.add(entry);
  }

  noteOmission(kind: OmissionKind, at: Location): void {
    this.#items.push({ is: 'omission', kind, at });
  }

  /** A copy with further omissions. Several lints can share a finished run, so its ledger must not change. */
  withOmissions(kind: OmissionKind, places: readonly Location[]): Ledger {
    const added = places.map((at): Item => ({ is: 'omission', kind, at }));
    return new Ledger(this.#runningEntry, [...added, ...this.#items]);
  }

  get limits(): Limit[] {
    return this.#items.filter((item) => item.is === 'limit');
  }

  /** Those of one place are listed together. An omission may be repeated. */
  get omissions(): Omission[] {
    const omissions = this.#items.filter((item) => item.is === 'omission');
    return [...Map.groupBy(omissions, ({ at }) => at).values()].flat();
  }

  sitesOf(kind: DropKind): Site[] {
    return this.#items.flatMap((item) => (item.kind === kind ? item.site : []));
  }

  /** The gaps of all entry points, or of those that pass a test. */
  gaps(isIncluded: (entry: IrFunction) => boolean = () => true): Set<Gap> {
    const gaps = new Set<Gap>();
    for (const item of this.#items) {
      if (item.is === 'omission' || !isIncluded(item.entry)) continue;
      if (item.is === 'limit') gaps.add('limit');
      else if (item.kind === 'pruned' || item.kind === 'lost-errors') gaps.add(item.kind);
    }
    return gaps;
  }
}
