/*
 * Limits the cost of analysing one file. It is counted in steps: executed instructions, and the states, heaps and faults that
 * joins compare.
 */
import type { IrModule } from '../ir/instructions.js';

/** The steps of a file: a base, and a share for each of its instructions, up to a maximum. */
const STEPS = { base: 300_000, perInstruction: 200, maximum: 1_000_000 };

/**
 * In a file that begins no transaction itself, an entry point must reach one within this many steps to get the rest of its share
 * of the budget.
 */
export const STEPS_TO_TRANSACTION = 12_000;

/** What an entry point gets even after others have used up the budget. */
const MIN_GRANT = 2_000;

export class Budget {
  readonly #total: number;
  spent = 0;

  constructor({ functions }: IrModule) {
    const instructions = functions.reduce((sum, fn) => sum + fn.instructionCount, 0);
    this.#total = Math.min(STEPS.maximum, STEPS.base + STEPS.perInstruction * instructions);
  }

  get left(): number {
    return this.#total - this.spent;
  }

  /** The steps that the next entry point may take: half of what is left, so that a costly one does not starve the others. */
  get grant(): number {
    return Math.max(MIN_GRANT, Math.floor(this.left / 2));
  }
}
