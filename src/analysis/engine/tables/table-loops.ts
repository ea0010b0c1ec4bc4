/*
 * Runs a loop over a constant table row by row. Each iteration keeps its own states and has
 * its own sites, so that `CODES.map((code) => ({ code }))` gives a separate object for each code.
 *
 * Beyond the limit on rows, a flagged unknown value stands for the table. The limit is reported only if an
 * error is tested against that value.
 */
import { MAX_ROWS } from '../../coverage-limits.ts';
import { isKeptInJoin } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Cursor, Value } from '../../domain/values.ts';
import type { Block, Instruction } from '../../ir/instructions.ts';
import type { Loop } from '../../ir/loop-shapes.ts';
import { isModelCode } from '../../project/project.ts';
import { MAX_UNROLLED, oversized, pairsOf } from '../collections/collections.ts';
import { stackOf, type Frame, type Interpreter, type Position, type RowIteration } from '../interpreter.ts';
import { holdsError, isTable, noteRows, resolveTable } from './tables.ts';
import { isRelevant } from '../calls/relevant-calls.ts';
import { cellOf } from '../objects/variables.ts';

/** What a long loop and those inside it may spend: a number of steps, and a share of those that are left. */
const ALLOWANCE = { steps: 20_000, share: 1 / 3 };

const STEPS_PER_ROW = 30;

/**
 * Gives more steps to a wiring file, or to an entry point that has reached no transaction yet. Both start
 * with too few steps to build a long table as well.
 */
function addSteps(interpreter: Interpreter, steps: number): void {
  if (interpreter.wiring) {
    interpreter.wiring.extend(steps);
  } else if (interpreter.reserve > steps) {
    interpreter.stepsLeft += steps;
    interpreter.reserve -= steps;
  }
}

const isRecursive = ({ parent, closure }: Frame): boolean =>
  stackOf(parent).some((caller) => caller.closure.fn === closure.fn);

/** How one loop goes through one table. */
interface Plan extends Omit<RowIteration, 'key' | 'index'> {
  /** Whether the loop stops being unrolled when its allowance is spent. */
  readonly mayBeCut: boolean;
}

/** The loops over tables in one call of a function. */
export class TableLoops {
  /** By loop and table. A loop with an index has one plan, under `undefined`. */
  readonly #plans = new Map<Loop, Map<Value | undefined, Plan | undefined>>();

  private readonly interpreter: Interpreter;
  private readonly frame: Frame;
  private readonly loops: ReadonlyMap<Block, readonly Loop[]>;

  constructor(interpreter: Interpreter, frame: Frame, loops: ReadonlyMap<Block, readonly Loop[]>) {
    this.interpreter = interpreter;
    this.frame = frame;
    this.loops = loops;
  }

  /** Whether a loop neither waits nor may perform an operation. */
  #onlyComputes({ instructions }: Loop): boolean {
    const { interpreter, frame } = this;
    const { fn } = frame.closure;
    if (
      instructions.some(({ op }) => op === 'await') ||
      frame.args.some((arg) => isRelevant(interpreter, arg))
    ) {
      return false;
    }
    return (
      isModelCode(fn.at) ||
      !instructions.some((code) =>
        code.op === 'closure'
          ? interpreter.project.isRelevant(code.fn)
          : code.op === 'call' && interpreter.project.isRelevantName(fn, code.path.at(-1) ?? ''),
      )
    );
  }

  #plan(
    loop: Loop,
    state: State,
    source: Value,
    position: Position,
    outer: RowIteration | undefined,
  ): Plan | undefined {
    const { interpreter } = this;
    const list = state.get(source);
    if (!list || !isTable(state, list)) return undefined;
    const isSearch = holdsError(interpreter, state, position);
    const onlyComputes = this.#onlyComputes(loop);
    // Only a loop that searches the table for an error, or that builds data, is run row by row.
    if (!isSearch && !onlyComputes) return undefined;

    noteRows(interpreter, list.items);
    const rows = list.items.length;
    const extra = rows > MAX_UNROLLED && rows <= MAX_ROWS ? STEPS_PER_ROW * rows : 0;
    const { stepsLeft } = interpreter;
    addSteps(interpreter, extra);
    const addedSteps = interpreter.stepsLeft - stepsLeft;
    const allowance = Math.min(ALLOWANCE.steps, addedSteps + stepsLeft * ALLOWANCE.share);
    return {
      isSearch,
      minStepsLeft: outer?.minStepsLeft ?? interpreter.stepsLeft - allowance,
      // Rows with functions, clients or errors are never replaced by an unknown value.
      mayBeCut: (outer !== undefined || rows > MAX_UNROLLED) && !list.items.some(isKeptInJoin),
    };
  }

  #enter(loop: Loop, state: State, source: Value, position: Position): void {
    const outer = this.#iterationIn(this.loops.get(loop.header)?.slice(0, -1) ?? [], state);
    const plan = this.#plan(loop, state, source, position, outer);
    this.#plans.getOrInsert(loop, new Map()).set(loop.indexing ? undefined : source, plan);
  }

  #isCut(plan: Plan, rows: number): boolean {
    return plan.mayBeCut && (rows > MAX_ROWS || this.interpreter.stepsLeft < plan.minStepsLeft);
  }

  /** The plan of a loop on this path, and the index of its current row. */
  #progress(loop: Loop, state: State): readonly [Plan | undefined, number | undefined] {
    const plans = this.#plans.get(loop);
    const { terminator } = loop.header;
    const cursor = terminator.op === 'next' ? state.registers[terminator.iterator] : undefined;
    // The cursor already points at the next row.
    if (cursor?.kind === 'cursor') return [plans?.get(cursor.source), cursor.index - 1];
    const variable = loop.indexing?.variable;
    const index = variable?.isCaptured
      ? state.get(cellOf(this.interpreter, this.frame.site, variable))?.items[0]
      : variable && state.registers[variable.register];
    return [plans?.get(undefined), index?.kind === 'constant' ? Number(index.value) : undefined];
  }

  #iterationIn(loops: readonly Loop[], state: State): RowIteration | undefined {
    let { rowIteration } = this.frame;
    let key = '';
    for (const loop of loops) {
      const [plan, index] = this.#progress(loop, state);
      if (plan && index !== undefined) {
        key += ` ${index}`;
        rowIteration = { index, key, ...plan };
      } else {
        rowIteration = undefined;
      }
    }
    return rowIteration;
  }

  /**
   * The iteration of the innermost loop around a block, or around the call of its function, if that loop is
   * over a table.
   */
  rowIterationAt(block: Block, state: State): RowIteration | undefined {
    const loops = this.loops.get(block);
    return loops ? this.#iterationIn(loops, state) : this.frame.rowIteration;
  }

  /**
   * Equal for the states that may be joined at a loop's header: those in the same iteration of each loop over
   * a table.
   */
  keyAt(header: Block, state: State): string {
    let key = String(header.index);
    for (const loop of this.loops.get(header) ?? []) {
      const [plan, index] = this.#progress(loop, state);
      key += ` ${plan ? (index ?? '') : ''}`;
    }
    return key;
  }

  /**
   * The site of an instruction in an iteration. Each iteration has its own for what may allocate an object.
   * The calls of a search share theirs, so that each test of the error has one site.
   */
  siteIn(rowIteration: RowIteration, block: Block, { op, at }: Instruction, site: Site): Site {
    const allocates = op === 'object' || op === 'list' || (op === 'call' && !rowIteration.isSearch);
    return allocates && this.loops.has(block)
      ? this.frame.site.child(this.interpreter.values.constant(`${site.id}${rowIteration.key}`), at)
      : site;
  }

  /**
   * The iterator with which the loop at `header` continues, and whether it is over a table. Beyond the
   * limits, an unknown collection stands for the remaining rows.
   */
  iterate(header: Block, state: State, cursor: Cursor, position: Position): readonly [Cursor, boolean] {
    const { values } = this.interpreter;
    const loop = this.loops.get(header)?.at(-1);
    if (loop?.header !== header || cursor.source.kind !== 'object') return [cursor, false];

    const source =
      (cursor.index === 0 ? pairsOf(this.interpreter, state, cursor.source) : undefined) ?? cursor.source;
    if (cursor.index === 0) this.#enter(loop, state, source, position);
    const plan = this.#plans.get(loop)?.get(source);
    if (!plan) return [cursor, false];
    const rows = state.get(source)?.items.length ?? 0;
    if (!this.#isCut(plan, rows)) return [values.cursor(cursor.index, source), true];

    // A walk through `['cause', 'errors']` is costly because it is recursive, and its list is no error table.
    const isWalk = rows <= MAX_UNROLLED && isRecursive(this.frame);
    const remaining = isWalk ? values.term('part', [source]) : oversized(this.interpreter, source);
    return [values.cursor(0, remaining), false];
  }

  /** Follows `for (let i = 0; i < table.length; i++)`. For its `i++`, gives the next index as a constant. */
  count(block: Block, state: State, code: Instruction, at: () => Position): Value | undefined {
    const loop = this.loops.get(block)?.at(-1);
    if (!loop?.indexing || (code !== loop.indexing.length && code !== loop.indexing.step)) return undefined;
    const [plan, index] = this.#progress(loop, state);
    if (code.op === 'step') {
      if (!plan || index === undefined) return undefined;
      const isWithinLimits = index < MAX_ROWS && !this.#isCut(plan, index);
      return isWithinLimits ? this.interpreter.values.constant(index + 1) : undefined;
    }

    // The first read of `table.length` starts the loop.
    const list = typeof code.object === 'number' ? state.registers[code.object] : undefined;
    if (list && index === 0) {
      this.#enter(loop, state, resolveTable(this.interpreter, state, list, at()), at());
    }
    return undefined;
  }
}
