/* Records what each entry point reaches, and leaves out the entry points that a run was told to skip. */
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { VariantTable } from '../../domain/variants.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';

/** What one entry point, or a module's top level, reaches. */
export interface Reach {
  /** The functions that it executes. */
  readonly calls: Set<IrFunction>;
  /** The other entry points that it registers, such as callbacks and routes. */
  readonly registers: Set<IrFunction>;
  /** The sites whose failure makes it throw after a successful commit. */
  readonly lateFailures: Set<Site>;
  steps: number;
}

/** The variants of each operation's errors that have taken one side of a branch. */
type Side = Map<VariantTable | undefined, bigint>;

export class Coverage {
  readonly entries = new Map<IrFunction, Reach>();
  /** The true and the false side of each branch that a path with an error has reached. */
  readonly sides = new Map<Location, readonly [yes: Side, no: Side]>();
  /** The branches that a path without an error has reached. */
  readonly successPathBranches = new Set<Location>();
  /** The entry points that a timer or a scheduler calls, whatever else calls them too. */
  readonly scheduled = new Set<IrFunction>();
  /** The entry points that were left out because they have no hazard. */
  readonly harmless = new Set<IrFunction>();
  #current: IrFunction;

  private readonly main: IrFunction;
  private readonly isSkipped: ((at: Location) => boolean) | undefined;
  private readonly isNeeded: ((fn: IrFunction, isRegistered: boolean) => boolean) | undefined;

  /**
   * @param isSkipped - Whether to leave out the entry point of the function at a location.
   * @param isNeeded - Whether an entry point has a hazard. Without it, all entry points are needed.
   */
  constructor(
    main: IrFunction,
    isSkipped?: (at: Location) => boolean,
    isNeeded?: (fn: IrFunction, isRegistered: boolean) => boolean,
  ) {
    this.main = main;
    this.isSkipped = isSkipped;
    this.isNeeded = isNeeded;
    this.#current = main;
  }

  /** The function of the entry point that is running. */
  get current(): IrFunction {
    return this.#current;
  }

  /** Whether a caller's entry point is left out because it has no hazard. */
  skipsAsHarmless(fn: IrFunction, isRegistered: boolean): boolean {
    const isHarmless = fn.at.file === this.main.at.file && this.isNeeded?.(fn, isRegistered) === false;
    if (isHarmless) this.harmless.add(fn);
    return isHarmless;
  }

  /** Starts an entry point. False if it is skipped. */
  begin(fn: IrFunction): boolean {
    if (this.isSkipped?.(fn.at)) return false;
    this.#current = fn;
    this.#reachOf(fn);
    return true;
  }

  /**
   * The entry point that the running code counts for. Code that only computes values counts for the top
   * level, because every entry point can use those values.
   */
  entryFor(isValuesOnly: boolean): IrFunction {
    return isValuesOnly ? this.main : this.#current;
  }

  called(fn: IrFunction, isValuesOnly: boolean): void {
    this.#reachOf(this.entryFor(isValuesOnly)).calls.add(fn);
  }

  registered(fn: IrFunction): void {
    this.#reachOf(this.#current).registers.add(fn);
  }

  branched(at: Location, state: State, side: boolean): void {
    if (state.errors.length === 0) this.successPathBranches.add(at);
    for (const { table, origins } of state.errors) {
      let sides = this.sides.get(at);
      if (!sides) this.sides.set(at, (sides = [new Map(), new Map()]));
      const taken = sides[side ? 0 : 1];
      taken.set(
        table,
        origins.reduce((all, { mask }) => all | mask, taken.get(table) ?? 0n),
      );
    }
  }

  failedLate(site: Site): void {
    this.#reachOf(this.#current).lateFailures.add(site);
  }

  spent(steps: number): void {
    this.#reachOf(this.#current).steps += steps;
  }

  #reachOf(fn: IrFunction): Reach {
    let reach = this.entries.get(fn);
    if (!reach) {
      reach = { calls: new Set(), registers: new Set(), lateFailures: new Set(), steps: 0 };
      this.entries.set(fn, reach);
    }
    return reach;
  }
}
