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
 * The steps of a caller: a file that begins no transaction itself. An entry point gets `search` steps to
 * reach one, and `checked` more if that transaction is analysed in its own file. Otherwise it gets its full
 * share of the budget. Once its functions have spent `file` steps, the remaining entry points get a quarter
 * of each.
 */
const CALLER_STEPS = {
  caller: { search: 12_000, checked: 30_000, file: 60_000 },
  'distant-caller': { search: 4_000, checked: 4_000, file: 12_000 },
};

/** An owner begins a transaction itself. A distant caller is an indirect one in a large package. */
export type Role = 'owner' | keyof typeof CALLER_STEPS;

/** What an entry point gets even after others have used up the budget. */
const MIN_GRANT = 2_000;

export class Budget {
  readonly #counted = new Set<IrFunction>();
  #total = STEPS.base;
  spent = 0;
  /** The part of `spent` that the file's own functions have taken, without top levels and wiring files. */
  spentByFunctions = 0;

  constructor(
    { functions }: IrModule,
    readonly role: Role,
  ) {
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
   * The steps that the next entry point of a caller may take, before or after it has reached a transaction.
   */
  callerGrant(stage: 'search' | 'checked'): number {
    if (this.role === 'owner') return Infinity;
    const steps = CALLER_STEPS[this.role];
    return steps[stage] / (this.spentByFunctions < steps.file ? 1 : 4);
  }

  /**
   * The steps that the next entry point may take: half of what is left, so that a costly one does not starve
   * the others.
   */
  get grant(): number {
    return Math.max(MIN_GRANT, Math.floor(this.left / 2));
  }
}
