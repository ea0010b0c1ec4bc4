/* Records what each entry point reaches, and leaves out the entry points that a run was told to skip. */
import type { Site } from '../domain/sites.js';
import type { IrFunction, Location } from '../ir/instructions.js';

/** What one entry point, or a module's top level, reaches. */
export interface Reach {
  /** The functions that it executes. */
  readonly calls: Set<IrFunction>;
  /** The entry points that it queues. */
  readonly registers: Set<IrFunction>;
  /** The code whose failure makes it throw after a commit. */
  readonly lateFailures: Set<Site>;
  steps: number;
}

export class Coverage {
  readonly entries = new Map<IrFunction, Reach>();
  /** The side that each branch has always taken on paths with an error; undefined if it has taken both. */
  readonly sides = new Map<Location, boolean | undefined>();
  #current: IrFunction;

  /** @param isSkipped - Whether to leave out the entry point of the function at a location. */
  constructor(
    private readonly main: IrFunction,
    private readonly isSkipped?: (at: Location) => boolean,
  ) {
    this.#current = main;
  }

  /** The function of the entry point that is running. */
  get current(): IrFunction {
    return this.#current;
  }

  /** Starts an entry point. False if it is skipped. */
  begin(fn: IrFunction): boolean {
    if (this.isSkipped?.(fn.at)) return false;
    this.#current = fn;
    this.#reachOf(fn);
    return true;
  }

  /** A function that runs muted leaves values for every entry point, as the top level does. */
  called(fn: IrFunction, isMuted: boolean): void {
    this.#reachOf(isMuted ? this.main : this.#current).calls.add(fn);
  }

  registered(fn: IrFunction): void {
    this.#reachOf(this.#current).registers.add(fn);
  }

  branched(at: Location, side: boolean | undefined): void {
    this.sides.set(at, this.sides.has(at) && this.sides.get(at) !== side ? undefined : side);
  }

  failedLate(site: Site): void {
    this.#reachOf(this.#current).lateFailures.add(site);
  }

  spent(steps: number): void {
    this.#reachOf(this.#current).steps += steps;
  }

  #reachOf(fn: IrFunction): Reach {
    let reach = this.entries.get(fn);
    if (!reach)
      this.entries.set(
        fn,
        (reach = { calls: new Set(), registers: new Set(), lateFailures: new Set(), steps: 0 }),
      );
    return reach;
  }
}
