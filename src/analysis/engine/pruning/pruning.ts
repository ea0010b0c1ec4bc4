/* Counts the work of a run, to tell when it starts to drop paths, and records where it has dropped them. */
import type { Site } from '../../domain/sites.js';
import type { IrFunction, Location } from '../../ir/instructions.js';
import { consultedFieldsOf } from '../../ir/uses.js';
import { isModelCode } from '../../project/project.js';
import { SeenTraits } from './traits.js';

/** The steps after which something is costly. Tests change them, to force or disable pruning. */
export const COSTLY_STEPS = {
  /** One execution of a loop or a recursion. */
  loop: 2_000,
  loopInTransaction: 6_000,
  /** All executions of one call, in an entry point that is costly itself. */
  call: 300,
  entryPoint: 4_000,
  /** An entry point of a distant caller, or the search for a file's injected dependencies. */
  minor: 500,
  /** An entry point that is still costly although it is pruned. */
  severe: 10_000,
  /** All entry points of a file. */
  run: 20_000,
};

/** What the running entry point has done at one call. */
export interface Place {
  steps: number;
  calls: number;
  /** A path without an error has made the call. */
  isRoutine: boolean;
  readonly seen: SeenTraits;
  /** It has returned a client's value, or left a transaction open. */
  isNeeded: boolean;
  /** The call chains in which it has failed, each with the errors that the path already had. */
  readonly failures: Set<string>;
}

export class Pruning {
  /** The steps of the run so far, muted or not. */
  steps = 0;
  /** The loops and recursive calls that have been costly. They are pruned from the start when they run again. */
  readonly costlyPlaces = new Set<Location>();
  /** The functions, loops and calls of the project in which paths were dropped. */
  readonly dropped = new Set<Location>();
  /** Some error has not been followed to all the tests that it can reach. */
  hasLostErrors = false;
  #entryStart = 0;
  readonly #executed = new Set<IrFunction>();
  readonly #unread: IrFunction[] = [];
  readonly #fields = new Set<string>();

  readonly #places = new Map<object, Map<Location | undefined, Place>>();

  constructor(
    private readonly linted: string,
    private readonly isMinor: boolean,
  ) {}

  /**
   * The record for a function or an operation. There is one for each call in the linted file that leads to it,
   * since each of those has its own error handling.
   */
  placeOf(site: Site, callee: object): Place {
    let own: Site | undefined = site;
    while (own && own.at.file !== this.linted) own = own.caller;
    const places = this.#places.get(callee) ?? new Map<Location | undefined, Place>();
    const place = places.get(own?.at) ?? {
      steps: 0,
      calls: 0,
      isRoutine: false,
      seen: new SeenTraits(),
      isNeeded: false,
      failures: new Set(),
    };
    this.#places.set(callee, places.set(own?.at, place));
    return place;
  }

  startEntryPoint(): void {
    this.#places.clear();
    this.#entryStart = this.steps;
  }

  /** The steps of the running entry point. */
  get entrySteps(): number {
    return this.steps - this.#entryStart;
  }

  get isCostly(): boolean {
    return (
      this.entrySteps >= COSTLY_STEPS[this.isMinor ? 'minor' : 'entryPoint'] || this.steps >= COSTLY_STEPS.run
    );
  }

  /** Whether the paths that need no recovery are pruned to a few, too. */
  get isSevere(): boolean {
    return (
      this.entrySteps >= COSTLY_STEPS[this.isMinor ? 'minor' : 'severe'] || this.steps >= COSTLY_STEPS.run
    );
  }

  /** Runs code whose steps do not make the running entry point costly. */
  apart<T>(run: () => T): T {
    const { entrySteps } = this;
    this.#entryStart = this.steps;
    const result = run();
    this.#entryStart = this.steps - entrySteps;
    return result;
  }

  noteDropped(site: Site): void {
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
