/*
 * Limits the cost of analysing one file. It is counted in steps: executed instructions, and the states, heaps
 * and error origins that joins compare.
 */
import { CALLER_STEPS, FILE_STEPS, MIN_GRANT } from '../../coverage-limits.ts';
import type { IrFunction, IrModule } from '../../ir/instructions.ts';

/**
 * The linted file is an `owner` if it begins a transaction itself, and a `caller` if it calls code that does.
 * A `distant-caller` does so indirectly, in a large package.
 */
export type Role = 'owner' | 'caller' | 'distant-caller';

/** Once a caller's functions have spent the steps of their file, each further grant is divided by this. */
const OVERSPENT_DIVISOR = 4;

export class Budget {
  readonly #counted = new Set<IrFunction>();
  #total = FILE_STEPS.base;
  spent = 0;
  /** The part of `spent` that the file's own functions have taken, without top levels and wiring files. */
  spentByFunctions = 0;

  readonly role: Role;
  private readonly isInLargePackage: boolean;

  constructor({ functions }: IrModule, role: Role, isInLargePackage = false) {
    this.role = role;
    this.isInLargePackage = isInLargePackage;
    for (const fn of functions) this.include(fn, FILE_STEPS.perInstruction);
  }

  /** Raises the budget by the size of a function, once. Returns the number of steps that were added. */
  include(fn: IrFunction, perInstruction = FILE_STEPS.perImportedInstruction): number {
    if (this.#counted.has(fn)) return 0;
    this.#counted.add(fn);
    const steps = Math.min(FILE_STEPS.maximum - this.#total, perInstruction * fn.instructionCount);
    this.#total += steps;
    return steps;
  }

  get left(): number {
    return this.#total - this.spent;
  }

  /** A caller's steps to `search` for a transaction, or to run one that is `checked` in its own file. */
  callerGrant(stage: 'search' | 'checked'): number {
    if (this.role === 'owner') return Infinity;
    const steps =
      CALLER_STEPS[this.role === 'caller' && this.isInLargePackage ? 'caller-in-large-package' : this.role];
    return steps[stage] / (this.spentByFunctions < steps.file ? 1 : OVERSPENT_DIVISOR);
  }

  /**
   * The steps that the next entry point may take: half of what is left, so that a costly one does not starve
   * the others.
   */
  get grant(): number {
    return Math.max(MIN_GRANT, Math.floor(this.left / 2));
  }
}
