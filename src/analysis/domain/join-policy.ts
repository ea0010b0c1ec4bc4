/*
 * Decides which differences between two states a join may give up. Most special cases protect a value that
 * records how an error was classified:
 *
 *   const action = error.retriable ? Actions.Retry : Actions.Exit;
 *   if (action === Actions.Retry) await tx.send(record);
 *
 * If the two paths were joined after the first line, every error would seem to reach the send.
 */
import { variantsOf } from './errors.ts';
import type { HeapObject } from './heap.ts';
import { isKeptInJoin, isKeptInJoinOf, reachable } from './reachability.ts';
import { isActive } from './sessions.ts';
import type { State } from './state.ts';
import {
  Flag,
  hasFlag,
  isImportedConstant,
  isNullish,
  libraryNameOf,
  type Completion,
  type Value,
  type Values,
} from './values.ts';

/** What a join may give up. Each level includes those before it. */
export const Loss = {
  /** The difference between two values that are both unknown. */
  Unknowns: 0,
  /** Constants, and objects that hold no client, error or function. */
  Constants: 1,
  /** Exceptions thrown outside any transaction, and the exit by which a `finally` block is left. */
  Control: 2,
} as const;
export type Loss = (typeof Loss)[keyof typeof Loss];

/** Two states with the same key, and what their join may give up. */
export interface StatePair {
  readonly values: Values;
  readonly loss: Loss;
  readonly a: State;
  readonly b: State;
}

/** Whether the join may merge only unknown values. */
const isPrecise = ({ loss }: StatePair): boolean => loss === Loss.Unknowns;

/** Matches the name of a library's constant, such as `Codes.Timeout`. */
const CAPITALISED_MEMBER = /\.[A-Z]\w*$/;

const isBoolean = (value: Value): boolean => value.kind === 'constant' && typeof value.value === 'boolean';

/** Whether a value is unknown and has no type. A library's constant counts as unknown too. */
const isUnknown = (value: Value): boolean =>
  value.kind === 'term' &&
  !isKeptInJoin(value) &&
  (value.shape === undefined || CAPITALISED_MEMBER.test(libraryNameOf(value) ?? ''));

/**
 * Whether the same calls have failed in the same ways on two paths, so that no value can record a difference
 * between them.
 */
const haveSameFailures = (a: State, b: State): boolean =>
  a.hasCaught === b.hasCaught &&
  a.errors.every(({ origins }, index) => {
    const others = b.errors[index]?.origins ?? [];
    return (
      origins.length === others.length &&
      origins.every(({ site, mask }, at) => site === others[at]?.site && mask === others[at].mask)
    );
  });

/**
 * Whether an error has no variant in common on two paths, as on the sides of `if (error.retriable)`. A
 * constant in which such paths differ may record which kind of error it is.
 */
export const haveDisjointErrors = (a: State, b: State): boolean =>
  a.errors.some((error, at) => (variantsOf(error) & variantsOf(b.errors[at] ?? error)) === 0n);

/** Whether two values rule a join out, as far as their kinds show. This is a quick test before the join. */
export function areInConflict(pair: StatePair, a: Value | undefined, b: Value | undefined): boolean {
  if (a === b || !a || !b) return false;
  if (a.kind === 'cursor' && b.kind === 'cursor') return a.index !== b.index; // different iterations
  // After `const isFinal = attempt === 3 || !canResume(error)`, the variable says which errors are retried.
  if (pair.loss === Loss.Constants && isBoolean(a) && isBoolean(b) && !haveSameFailures(pair.a, pair.b)) {
    return true;
  }
  // No join forgets a function, and a precise join does not merge two known values, such as 0 and 3.
  return a.kind === 'closure' || (isPrecise(pair) && a.kind !== 'term' && b.kind !== 'term');
}

/** Whether a value of `state`, which is one of the pair, may be replaced with an unknown value. */
export function canForget(pair: StatePair, value: Value, state: State): boolean {
  if (isPrecise(pair)) {
    // After `if (isFenced(error)) failures++`, a later test of the counter may start a recovery.
    if (hasFlag(value, Flag.Counter) && haveDisjointErrors(pair.a, pair.b)) return false;
    // An imported constant, such as `Actions.Retry`, may record which error the path has.
    return isUnknown(value) && (!isImportedConstant(value) || haveSameFailures(pair.a, pair.b));
  }
  const parts = value.kind === 'object' ? [...reachable(pair.values, state, [value], 'data')] : [value];
  return !parts.some((part) =>
    pair.loss === Loss.Control ? isKeptInJoinOf(state, part) : isKeptInJoin(part),
  );
}

/** Whether a value is a string, a number, or an empty literal such as `{}` or `[]`. */
function isSimpleLiteral(value: Value, state: State): boolean {
  if (value.kind === 'constant') return typeof value.value === 'string' || typeof value.value === 'number';
  const object = value.kind === 'object' ? state.heap.get(value) : undefined;
  return (
    object !== undefined &&
    object.kind !== 'deferred' &&
    !object.prototype &&
    object.fields.size + object.items.length === 0
  );
}

/**
 * Whether `literal`, a value of `state`, is only a default for the unknown value that the other path has, as
 * after `name ?? 'orders'`. The unknown value can then stand for both.
 */
export function isDefaultFor(pair: StatePair, unknown: Value, literal: Value, state: State): boolean {
  if (!isUnknown(unknown) || hasFlag(unknown, Flag.Counter | Flag.Shared)) return false;
  // A number beside a sum is no default, as in `isOnce ? 1 : retries + 1`.
  const isSum = unknown.kind === 'term' && unknown.op === '+';
  if (isSum && literal.kind === 'constant' && typeof literal.value === 'number') return false;
  return isSimpleLiteral(literal, state) && haveSameFailures(pair.a, pair.b);
}

/**
 * Paths that leave a `finally` block by different exits are joined if they have no open transaction or error,
 * or if all of them return.
 */
export const canJoinCompletions = (pair: StatePair, a: Completion, b: Completion): boolean =>
  pair.loss === Loss.Control && (!pair.a.hasTransactionOrError || (a.isReturn && b.isReturn));

/** Whether a shared field that is nullish on one path, and unread on the other, may be joined as unread. */
export function countsAsUnread(pair: StatePair, a: Value | undefined, b: Value | undefined): boolean {
  const only = a && b ? undefined : (a ?? b);
  return only !== undefined && isNullish(only) && (!isPrecise(pair) || haveSameFailures(pair.a, pair.b));
}

/** Whether two lists or maps with different elements may become one that has all of their `items`. */
export function canJoinCollections(
  pair: StatePair,
  a: HeapObject,
  b: HeapObject,
  items: readonly Value[],
): boolean {
  if (!isPrecise(pair)) return true;
  // A later `if (failed.length > 0)` would tell these paths apart. Join them only if that cannot matter.
  if (a.isNonEmpty !== b.isNonEmpty) {
    return !items.some(isKeptInJoin) && !pair.a.sessions.some(isActive) && haveSameFailures(pair.a, pair.b);
  }
  // As after `ROWS.filter((row) => row.code === error.code)`, the elements may record which error it is.
  return !(a.isExact && b.isExact && a.isNonEmpty && haveDisjointErrors(pair.a, pair.b));
}
