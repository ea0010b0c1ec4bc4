/* Counts the work of a run, to tell how much it prunes, and records where it has dropped paths. */
import { COSTLY_STEPS } from '../../coverage-limits.js';
import type { Site } from '../../domain/sites.js';
import type { IrFunction, Location } from '../../ir/instructions.js';
import { consultedFieldsOf } from '../../ir/uses.js';
import { isModelCode } from '../../project/project.js';
import type { Gap } from '../coverage.js';
import type { SeenTraits } from './traits.js';

/** How much of an entry point is pruned, besides its costly loops. Each stage includes those before it. */
export const Stage = {
  Exact: 0,
  /** A state needs a new trait, and a call fails only once in each context. */
  Costly: 1,
  /** Only a few of the paths that need no recovery are kept. */
  Severe: 2,
  /** Those end at the next costly call, and a call fails only in one context. */
  Exhausted: 3,
} as const;

/** A function that has taken fewer steps may be a guard, and is never given up. */
const MIN_GIVEN_UP = 1_000;

/** Further chains of calls to one function share a record if they end in the same call. */
const MAX_CHAINS = 6;

/** What the running entry point has done at one call. */
export class CallStatistics {
  steps = 0;
  calls = 0;
  /** A path without an error has made the call. */
  isOnSuccessPath = false;
  /** It has returned a client's value, or left a transaction open. */
  isNeeded = false;
  seen: SeenTraits | undefined;
  /** The call chains in which it has failed, each with the errors that the path already had. */
  readonly failures: string[] = [];
}

export class Pruning {
  /** The steps of the run so far, including those that only compute values. */
  steps = 0;
  /** The loops, recursive calls and functions that have been costly. They are pruned at once next time. */
  readonly costlyPlaces = new Set<Location>();
  /** The functions, loops and calls of the project in which paths were dropped, for `explain`. */
  readonly dropped = new Set<Location>();
  /** The failed calls of which a path was dropped although it might have recovered. */
  readonly cutOrigins = new Set<Site>();
  /** The entry points in which such a path still had a broken producer. `check` has a note for them. */
  readonly unfinishedEntries = new Set<Site>();
  #entryStart = 0;
  #stepsApart = 0;
  readonly #places = new Map<object, Map<Site | Location | undefined, CallStatistics>>();
  readonly #executed = new Set<IrFunction>();
  readonly #unread: IrFunction[] = [];
  readonly #fields = new Set<string>();

  constructor(
    private readonly linted: string,
    private isMinor: boolean,
    /** Whether a minor run still analyses its first, short entry points on all their paths. */
    private readonly delaysPruning: boolean,
    /** Adds to the record of the running entry point. */
    readonly noteGap: (gap: Gap) => void,
  ) {}

  startEntryPoint(): void {
    this.#places.clear();
    this.#entryStart = this.steps;
    this.isMinor ||= this.steps >= COSTLY_STEPS.run;
  }

  hasReached(stage: (typeof Stage)[keyof typeof Stage]): boolean {
    if (this.delaysPruning && this.steps - this.#stepsApart < COSTLY_STEPS.entryPoint) return false;
    return (
      this.steps - this.#entryStart >= stage * COSTLY_STEPS[this.isMinor ? 'minorEntryPoint' : 'entryPoint']
    );
  }

  /** Whether a runaway entry point has spent so much on a function that it does not execute it again. */
  hasGivenUp(fn: IrFunction): boolean {
    const { runaway } = COSTLY_STEPS;
    if (this.steps - this.#entryStart < runaway / (this.steps < 1.5 * runaway ? 1 : 10)) return false;
    return (
      [...(this.#places.get(fn)?.values() ?? [])].reduce((sum, { steps }) => sum + steps, 0) > MIN_GIVEN_UP
    );
  }

  /** Runs code whose steps do not make the running entry point costly. */
  apart<T>(run: () => T): T {
    const spent = this.steps - this.#entryStart;
    const own = this.steps - this.#stepsApart;
    this.#entryStart = this.steps;
    const result = run();
    this.#stepsApart = this.steps - own;
    this.#entryStart = this.steps - spent;
    return result;
  }

  /**
   * The record for a function or an operation. There is one for each chain of calls in the linted file that
   * leads to it, since each of those has its own error handling.
   */
  placeOf(site: Site, callee: object): CallStatistics {
    let own: Site | undefined = site;
    while (own && own.at.file !== this.linted) own = own.caller;
    const places = this.#places.get(callee) ?? new Map<Site | Location | undefined, CallStatistics>();
    const key = places.size < MAX_CHAINS || places.has(own) ? own : own?.at;
    const place = places.get(key) ?? new CallStatistics();
    this.#places.set(callee, places.set(key, place));
    return place;
  }

  noteDropped(site: Site): void {
    this.noteGap('pruned');
    this.dropped.add((site.chain.findLast(({ at }) => !isModelCode(at)) ?? site).at);
  }

  noteExecuted(fn: IrFunction): void {
    if (this.#executed.has(fn)) return;
    this.#executed.add(fn);
    this.#unread.push(fn);
  }

  /** The fields that the executed functions read. Any other field tells no states apart. */
  consultedFields(): ReadonlySet<string> {
    for (const fn of this.#unread.splice(0)) for (const name of consultedFieldsOf(fn)) this.#fields.add(name);
    return this.#fields;
  }
}
