/*
 * Tells whether a poll loop keeps anything of its records for a later iteration. If it does, it may send them
 * again after an abort, and needs no rewind:
 *
 *   pending.push(...records);             // the records themselves
 *   totals[record.key] = record.value;    // what it has computed from them
 *   await table.insert(records);          // a copy elsewhere
 */
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { Flag, hasFlag, type Value } from '../../domain/values.ts';
import { isPolledBatch } from '../../kafka/consumers/polled-consumers.ts';
import { sourceValueOf } from '../../engine/calls/reached-code.ts';
import { hasWrites } from '../../engine/calls/skipped-effects.ts';
import type { Interpreter, Invocation, Position } from '../../engine/interpreter.ts';
import type { Variable } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';

/** Whether a value is a literal, a counter or a time, which cannot hold records. */
export const isScalar = (value: Value): boolean =>
  value.kind === 'constant' || hasFlag(value, Flag.Counter | Flag.Volatile);

/** Where the running function declares a variable. Undefined if an outer function does. */
function declarationOf(variable: Variable, { frame }: Position): Site | undefined {
  if (frame?.closure.fn.depth !== variable.depth) return undefined;
  const writes = instructionsOf([frame.closure.fn], 'write');
  const declaration = writes.find((write) => write.variable === variable && !write.isAssignment);
  return frame.site.beside(declaration?.at);
}

interface Store {
  readonly site: Site;
  /** Where the variable or the object that gets the data is created, if that is known. */
  readonly holder: Site | undefined;
}

/** Its answers are final once all entry points have run. */
export class KeptBatches {
  readonly #stores: Store[] = [];

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  /** Only a store before the commit can hold the records of a transaction that is then aborted. */
  #add({ isOnSuccessPath, sessions }: State, site: Site, holder?: Site): void {
    const isBeforeCommit = sessions.every(({ phase }) => phase !== 'committed');
    if (isOnSuccessPath && isBeforeCommit) this.#stores.push({ site, holder });
  }

  /** Whether unknown code may keep its arguments. `encode(record)` is taken only to compute its result. */
  #mayKeepArguments(callee: Value, { args, code }: Invocation): boolean {
    if (args.every(isScalar)) return false;
    if (code?.isDiscarded) return true; // `cache.put(record);`
    const getsBatch = args.some((arg) => isPolledBatch(this.interpreter, arg));
    if (code?.isMethod && getsBatch) return true; // `window.merge(records)`
    const source = sourceValueOf(this.interpreter, callee);
    return source.kind === 'closure' && hasWrites(this.interpreter, source);
  }

  noteCall(callee: Value, call: Invocation): void {
    if (call.state.isOnSuccessPath && this.#mayKeepArguments(callee, call)) this.#add(call.state, call.site);
  }

  /** A counter that is sent is a running total, as in `send({ value: String(++count) })`. */
  noteSend(state: State, payload: Value, site: Site): void {
    if (hasFlag(payload, Flag.Counter)) this.#add(state, site);
  }

  noteAssignment(state: State, value: Value, variable: Variable, position: Position): void {
    if (!isScalar(value)) this.#add(state, position.site, declarationOf(variable, position));
  }

  noteElement(state: State, value: Value, target: Value, site: Site): void {
    const hasComputedKeys = state.get(target)?.keys !== undefined; // in `seen[record.key] = 1`, the key is the data
    if (isScalar(value) && !hasComputedKeys) return;
    this.#add(state, site, target.kind === 'object' ? target.site : undefined);
  }

  /** Whether a loop stores data in something that outlives its iterations. */
  areKeptBy(loop: Site): boolean {
    return this.#stores.some(
      ({ site, holder }) => isWithin(site, loop) && !(holder && isWithin(holder, loop)),
    );
  }
}
