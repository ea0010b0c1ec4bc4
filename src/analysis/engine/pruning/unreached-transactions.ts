/*
 * Keeps pruning from dropping every path to a transaction. Traits are compared one by one, so the state with
 * the second table and a non-empty list shows nothing new here, although no other state gets to the begin:
 *
 *   for (const table of [orders, refunds]) for (const row of table) messages.push(row);
 *   if (messages.length === 0) return;
 *   const tx = await producer.transaction();
 *
 * The dropped states without a failure are therefore kept aside. They are resumed if their function ends
 * without having reached such a call.
 */
import { oncePer } from '../../../support/memoize.ts';
import type { State } from '../../domain/state.ts';
import type { Block, Instruction, IrFunction } from '../../ir/instructions.ts';
import { BEGIN_METHODS, CLIENT_METHODS } from '../../selection/relevance.ts';
import type { Interpreter } from '../interpreter.ts';

/** For how many steps resumed states escape pruning. The limit is for a begin that no path can reach. */
const MAX_RESUMED_STEPS = 20_000;

/** Whether an instruction begins a transaction, or calls a function of the project that may. */
function mayBegin({ project }: Interpreter, fn: IrFunction, code: Instruction): boolean {
  const name = code.op === 'call' ? code.path.at(-1) : undefined;
  if (name === undefined) return false;
  if (BEGIN_METHODS.includes(name) || BEGIN_METHODS.includes(`${name}()`)) return true;
  return !CLIENT_METHODS.includes(name) && project.isRelevantName(fn, name);
}

/** The blocks of each function that have such a call, and that the run has not executed yet. */
const unreachedBlocksIn = oncePer((interpreter: Interpreter) =>
  oncePer((fn: IrFunction): Set<Block> => {
    const blocks = interpreter.project.mayTransact(fn) ? fn.blocks : [];
    return new Set(
      blocks.filter(({ instructions }) => instructions.some((code) => mayBegin(interpreter, fn, code))),
    );
  }),
);

/** The states that one activation of a function has kept aside. */
export class UnreachedTransactions {
  readonly #dropped: [Block, State][] = [];
  /** The step until which such states are not dropped. Zero if none has been resumed yet. */
  #resumedUntil = 0;

  private readonly interpreter: Interpreter;
  private readonly unreached: Set<Block>;

  private constructor(interpreter: Interpreter, unreached: Set<Block>) {
    this.interpreter = interpreter;
    this.unreached = unreached;
  }

  /** Undefined if the function has no transaction left to reach, or the run does not look for one. */
  static in(interpreter: Interpreter, fn: IrFunction): UnreachedTransactions | undefined {
    const isSecondCall = interpreter.previous !== undefined;
    if (interpreter.isValuesOnly || isSecondCall) return undefined;
    if (fn.at.file !== interpreter.project.linted.file) return undefined;

    const unreached = unreachedBlocksIn(interpreter)(fn);
    return unreached.size > 0 ? new UnreachedTransactions(interpreter, unreached) : undefined;
  }

  noteReached(block: Block): void {
    this.unreached.delete(block);
  }

  /** The states that run a block, given those that pruning has kept. */
  select(block: Block, all: State[], kept: State[]): State[] {
    if (kept.length === all.length || this.unreached.size === 0) return kept;
    const dropped = all.filter(
      (state) => state.isOnSuccessPath && !state.hasTransactionOrError && !kept.includes(state),
    );
    const isResuming = this.interpreter.pruning.steps < this.#resumedUntil;
    if (isResuming) return [...kept, ...dropped];

    for (const state of dropped) this.#dropped.push([block, state.fork()]);
    return kept;
  }

  /** The states to resume, once no others are left. Each function gets one attempt. */
  takeResumed(): [Block, State][] {
    const hasHadAttempt = this.#resumedUntil > 0;
    if (hasHadAttempt) this.unreached.clear();
    if (this.unreached.size === 0 || this.#dropped.length === 0) return [];
    this.#resumedUntil = this.interpreter.pruning.steps + MAX_RESUMED_STEPS;
    return this.#dropped.splice(0);
  }
}
