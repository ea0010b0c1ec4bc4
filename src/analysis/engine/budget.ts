/*
 * Limits the cost of analysing one file. It is counted in steps: executed instructions, and the states, heaps
 * and faults that joins compare.
 */
import type { IrFunction, IrModule } from '../ir/instructions.js';

/**
 * The steps of a file: a base, and a share for each instruction, up to a maximum. Imported instructions have
 * a larger share, because only the functions that are executed count.
 */
const STEPS = { base: 300_000, perInstruction: 200, perImportedInstruction: 600, maximum: 1_000_000 };

/**
 * In a file that begins no transaction itself, an entry point must reach one within this many steps to get
 * the rest of its share of the budget.
 */
export const STEPS_TO_TRANSACTION = 12_000;

/** What an entry point gets even after others have used up the budget. */
const MIN_GRANT = 2_000;

export class Budget {
  readonly #counted = new Set<IrFunction>();
  #total = STEPS.base;
  spent = 0;

  constructor({ functions }: IrModule) {
    for (const fn of functions) this.include(fn, STEPS.perInstruction);
  }

  /** Adds the share of a function, once. Returns the number of steps that were added. */
  include(fn: IrFunction, perInstruction = STEPS.perImportedInstruction): number {
    if (this.#counted.has(fn)) return 0;
    this.#counted.add(fn);
    const steps = Math.min(STEPS.maximum - this.#total, perInstruction * fn.instructionCount);
    this.#total += steps;
    return steps;
  }

  get left(): number {
    return this.#total - this.spent;
  }

  /**
   * The steps that the next entry point may take: half of what is left, so that a costly one does not starve
   * the others.
   */
  get grant(): number {
    return Math.max(MIN_GRANT, Math.floor(this.left / 2));
  }
}
