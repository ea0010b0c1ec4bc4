/*
 * A shared promise that clears its own variable or field when it settles:
 *
 *   this.flushing ??= this.send().finally(() => { this.flushing = undefined; });
 *
 * Asynchronous calls run at once here, so the engine executes the two assignments in the wrong order. The
 * next call, and the handler of a later transaction, must find the field cleared.
 */
import { cell, withField } from '../domain/heap.ts';
import { isWithin, type Site } from '../domain/sites.ts';
import type { State } from '../domain/state.ts';
import { isNullish, type Value } from '../domain/values.ts';
import type { Interpreter } from './interpreter.ts';
import { runState } from './run-state.ts';

interface Slot {
  readonly address: Value;
  /** Empty for a variable. */
  readonly field: string;
  /** The `null` or `undefined` that a path without a failure has assigned, and where. */
  readonly empty: Value;
  readonly site: Site;
  /** A path with a failure has assigned it too, as in `finally()` but not in `then()`. */
  isClearedAfterFailure?: boolean;
}

const clearedSlots = runState(() => new Map<string, Slot>());
const slotsByPromise = runState(() => new Map<Value, Slot>());

/** Records an assignment to a shared variable or field. */
export function noteSharedAssignment(
  interpreter: Interpreter,
  state: State,
  address: Value,
  field: string,
  value: Value,
  site: Site,
): void {
  const key = `${address.id}.${field}`;
  // A slot counts as self-clearing only if a failing path clears it too. Before any transaction, as in
  // `restarting = restart()`, there may be no failing path, so that is not required.
  const isSetUp = state.errors.length === 0 && !state.sessions.some(({ begin }) => begin);
  const slots = clearedSlots(interpreter);
  if (isNullish(value) && (state.isOnSuccessPath || isSetUp)) {
    slots.set(key, { ...slots.get(key), address, field, empty: value, site });
  }
  const slot = slots.get(key);
  if (!slot) return; // no path has cleared this location
  if (isNullish(value) && !state.isOnSuccessPath) slot.isClearedAfterFailure = true;

  // A promise clears the slot itself if the clearing assignment has run inside the call that returned it.
  const setUpCall = isSetUp && value.kind === 'promise' ? value.site : undefined;
  if (!slot.isClearedAfterFailure && !setUpCall) return;
  const call = state.pending.find(({ promise }) => promise === value)?.site ?? setUpCall;
  if (call && isWithin(slot.site, call)) slotsByPromise(interpreter).set(value, slot);
}

export const isSelfClearing = (interpreter: Interpreter, promise: Value): boolean =>
  slotsByPromise(interpreter).has(promise);

/** Empties each slot that still holds its self-clearing promise, once that promise has been awaited. */
export function clearSettledPromises(interpreter: Interpreter, state: State): void {
  for (const [promise, { address, field, empty }] of slotsByPromise(interpreter)) {
    if (state.pending.some((other) => other.promise === promise)) continue;
    const object = state.heap.get(address);
    if (object?.kind === 'cell' && object.items[0] === promise) state.set(address, cell(empty));
    else if (object?.fields.get(field) === promise) state.set(address, withField(object, field, empty));
  }
}
