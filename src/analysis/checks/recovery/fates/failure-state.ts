/*
 * Records what each failure writes, and tells producer-uses.ts whether a later test reads it. Such a test may
 * lead to a recovery, so its other side does not prove a reuse. Here `wanted` is the failure state:
 *
 *   if (built !== wanted) await renew();
 *   try { await transact(record); } catch { wanted++; }
 */
import { reachableFrom } from '../../../../support/work-list.ts';
import type { ErrorRecord } from '../../../domain/errors.ts';
import { isJoined } from '../../../domain/join.ts';
import type { Site } from '../../../domain/sites.ts';
import { Flag, hasFlag, isCallable, nameIn, shapeOf, type Term, type Value } from '../../../domain/values.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import { minimumOf } from '../../../engine/operators.ts';

/**
 * What one side of a test says about the state that a failure wrote. Either the test does not depend on that
 * state, or it `reads` it, or it compares it with a limit, as `failures >= 5` does.
 */
export type Reading = 'unrelated' | 'reads' | 'within-limit' | 'limit-reached';

/** Whether a value stays the same from call to call, as a constant or a setting does. */
const isFixed = (value: Value): boolean => !hasFlag(value, Flag.Shared | Flag.Counter | Flag.Volatile);

/** Whether a term is a count, as `failures++` and `failures + 1` give, or the time. */
const isQuantity = (value: Value): value is Term =>
  value.kind === 'term' && (value.op === 'counter' || value.op === '+' || value.op === 'volatile');

/** Whether a counter goes down, as in `retriesLeft--`. Only one that goes up has a known minimum. */
const isCountdown = (value: Value): boolean =>
  value.kind === 'term' && value.op === 'counter' && minimumOf(value) === undefined;

/** The operands of `a < b` or `a === b`: first what is measured, and then the limit, if one is fixed. */
function sidesOfComparison(test: Term): [measured: Value | undefined, limit: Value | undefined] {
  const [left, right] = test.op === '<' || test.op === '===' ? test.args : [];
  // A `Local` value, such as the size of a list, is something that is measured.
  const isLimitFirst = left !== undefined && isFixed(left) && !hasFlag(left, Flag.Local);
  return isLimitFirst ? [right, left] : [left, right];
}

/**
 * Whether a value may depend on any state: it is joined from several values, or is the result of a function
 * that was not executed, as in `if (!(await isHealthy())) await renew()`.
 */
function isOpaque(interpreter: Interpreter, value: Value): boolean {
  const callee = value.kind === 'term' && value.op === 'call' ? value.args[0] : undefined;
  if (!callee) return isJoined(value);
  return isCallable(callee) || nameIn(callee, 'function') !== undefined || interpreter.isLazy(callee);
}

export class FailureState {
  /** For each failed operation, the values that its paths have written, each with those paths' variants. */
  readonly #byOperation = new Map<Site, Map<Value, bigint>>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  add(errors: readonly ErrorRecord[], value: Value): void {
    for (const { site, mask } of errors.flatMap(({ origins }) => origins)) {
      const written = this.#byOperation.get(site) ?? new Map<Value, bigint>();
      this.#byOperation.set(site, written.set(value, mask | (written.get(value) ?? 0n)));
    }
  }

  /** Returns a predicate for the values that were written after these errors. Undefined if none was. */
  #writtenBy(errors: readonly ErrorRecord[]): ((value: Value) => boolean) | undefined {
    const origins = errors
      .flatMap((error) => error.origins)
      .filter(({ site }) => this.#byOperation.has(site));
    if (origins.length === 0) return undefined;
    return (value) =>
      origins.some(({ site, mask }) => mask & (this.#byOperation.get(site)?.get(value) ?? 0n));
  }

  /** A value and all that it is computed from. */
  #partsOf(value: Value): Value[] {
    const { awaited, values } = this.interpreter;
    const operandsOf = (part: Value): Value[] => {
      if (part.kind !== 'term') return [];
      // The size of a non-empty list is a `Local` counter whose site is the address of that list.
      if (part.op === 'counter') {
        return part.site && hasFlag(part, Flag.Local) ? [values.ref(part.site)] : [];
      }
      // `x === null` is lowered to `nullish(x)`, so add the constants, which a failure may have written.
      // Leave them out for `producer ??= create()`, which reads nothing except the producer.
      const mayCompare = part.op === 'nullish' && shapeOf(part.args[0])?.is !== 'client';
      const impliedConstants = mayCompare ? [values.undefined, values.constant(null)] : [];
      return [...part.args, ...impliedConstants, awaited.get(part) ?? part];
    };
    return [...reachableFrom([value], operandsOf)];
  }

  /** Whether an operand is computed from failure state. A constant may equal a written value by chance. */
  areRead(errors: readonly ErrorRecord[], operands: readonly Value[]): boolean {
    const isWritten = this.#writtenBy(errors);
    if (!isWritten) return false;
    return operands
      .filter(({ kind }) => kind !== 'constant')
      .flatMap((term) => this.#partsOf(term))
      .some((part) => part.kind !== 'constant' && isWritten(part));
  }

  /**
   * How one side of an undecided test depends on the failure state. `failures >= 5` and
   * `Date.now() - firstFailure > LIMIT` compare it with a fixed limit, which the first failure does not
   * reach.
   */
  readingOf(errors: readonly ErrorRecord[], test: Value, side: boolean): Reading {
    if (test.kind === 'term' && test.op === '!' && test.args[0]) {
      return this.readingOf(errors, test.args[0], !side);
    }

    const isWritten = this.#writtenBy(errors);
    if (!isWritten) return 'unrelated';
    const mayBeWritten = (part: Value): boolean => isWritten(part) || isOpaque(this.interpreter, part);
    if (!this.#partsOf(test).some(mayBeWritten)) return 'unrelated';

    return test.kind === 'term' ? this.#readingOfTerm(test, side, isWritten) : 'reads';
  }

  /** Tells a comparison of a count or a time with a limit from any other test of the failure state. */
  #readingOfTerm(test: Term, side: boolean, isWritten: (value: Value) => boolean): Reading {
    const [measured, limit] = sidesOfComparison(test);
    if (!measured || !limit || !isFixed(limit)) return 'reads';

    const quantity = this.#partsOf(measured).find(
      (part) => isQuantity(part) && (isWritten(part) || hasFlag(part, Flag.Local)),
    );
    if (!quantity) return 'reads';
    if (quantity === measured && isReachedAtOnce(test, quantity, limit)) return 'reads';

    if (test.op === '===') return side ? 'limit-reached' : 'within-limit';
    // `limit < measured` holds above the limit, and `measured < limit` below it. A countdown ends below it.
    const isAboveLimit = measured === test.args[1] ? side : !side;
    return isAboveLimit !== isCountdown(quantity) ? 'limit-reached' : 'within-limit';
  }
}

/** Whether the first failure reaches a limit, as with `failures > 0`, `failures === 1` and `failedAt > 0`. */
function isReachedAtOnce(test: Term, quantity: Value, limit: Value): boolean {
  if (limit.kind !== 'constant' || isCountdown(quantity)) return false;
  if (hasFlag(quantity, Flag.Volatile)) return true;

  // `failures > limit` holds after one failure if the limit is 0. The other tests do if it is at most 1.
  const isStrict = test.op === '<' && test.args[0] === limit;
  return typeof limit.value !== 'number' || limit.value <= (isStrict ? 0 : 1);
}
