/*
 * Collects the states that reach one program point, and decides which of them are joined (property
 * simulation).
 *
 *   let attempts = 0;
 *   if (isUrgent) attempts = 3;
 *   try { await tx.send(record); } catch {}
 *   next(attempts);
 *
 * At `next`, a path with a failed send is never joined with one without: their keys differ. The paths with
 * `attempts` 0 and 3 have the same key. They stay apart while there are few such states, and are joined once
 * there are too many, which makes `attempts` unknown.
 */
import { ENTRIES_PER_STEP } from './heap.ts';
import { haveDisjointErrors, Loss } from './join-policy.ts';
import { Join } from './join.ts';
import type { Site } from './sites.ts';
import type { State } from './state.ts';
import type { Values } from './values.ts';

/** How many states with one key are kept apart by their constants. With 0, they are joined at once. */
export interface Precision {
  readonly withTransactionOrError: number;
  readonly otherwise: number;
}

/** With this many states of one key, a join may give up all that `Loss.Control` allows. */
const CROWDED_STATES = 4;

/**
 * How many states with one key are kept apart because their errors have no variant in common, whatever the
 * precision. A program's table of errors may have a row, and so a state, for each variant.
 */
const MAX_ERROR_CLASSES = 96;

/** The states at one program point. */
export class StateSet {
  readonly #groups = new Map<string, State[]>();
  /** The states that were added or have grown since the last {@link take}. */
  readonly #fresh = new Set<State>();
  /** The number of states. Those that only divide the variants of an error between them count as one. */
  size = 0;
  /** The steps that comparing states, their heaps and their error origins has taken. */
  work = 0;

  private readonly values: Values;
  private readonly site: Site;
  private readonly live: readonly number[];
  private readonly precision: Precision;

  constructor(values: Values, site: Site, live: readonly number[], precision: Precision) {
    this.values = values;
    this.site = site;
    this.live = live;
    this.precision = precision;
  }

  add(state: State): void {
    const { key } = state;
    let group = this.#groups.get(key);
    if (!group) this.#groups.set(key, (group = []));

    // First try a join that loses nothing, and then one that loses as much as the group's size allows.
    const loss = this.#lossFor(state, group.length);
    if (this.#joinInto(group, state, Loss.Unknowns)) return;
    if (loss !== Loss.Unknowns && this.#joinInto(group, state, loss)) return;

    if (group.length === 0 || !group.every((known) => haveDisjointErrors(known, state))) this.size++;
    group.push(state);
    this.#fresh.add(state);
  }

  /** What may be given up to keep a state from being added to `count` others with its key. */
  #lossFor({ hasTransactionOrError }: State, count: number): Loss {
    const precise = hasTransactionOrError ? this.precision.withTransactionOrError : this.precision.otherwise;
    if (precise === 0) return Loss.Control; // as few states as possible
    if (count < precise) return Loss.Unknowns;
    return count < CROWDED_STATES ? Loss.Constants : Loss.Control;
  }

  #joinInto(group: State[], state: State, loss: Loss): boolean {
    for (const [index, known] of group.entries()) {
      const keepsErrorClassesApart = loss !== Loss.Unknowns && group.length < MAX_ERROR_CLASSES;
      if (keepsErrorClassesApart && haveDisjointErrors(known, state)) continue;

      const join = new Join(this.values, this.site, loss, known, state);
      const joined = join.states(this.live);
      // An attempt costs a step, plus the heap that it compares. The step is waived between states with
      // different errors, because an error table may produce one such state for each row.
      const isOtherClass = !joined && haveDisjointErrors(known, state);
      this.work += (isOtherClass ? 0 : 1) + Math.floor(join.size / ENTRIES_PER_STEP);
      if (!joined) continue;

      for (const { origins } of state.errors) this.work += origins.length;
      group[index] = joined;
      if (this.#fresh.delete(known) || join.isChanged) this.#fresh.add(joined);
      return true;
    }
    return false;
  }

  /** The states that have not been executed yet. */
  take(): State[] {
    const fresh = [...this.#fresh];
    this.#fresh.clear();
    return fresh;
  }
}
