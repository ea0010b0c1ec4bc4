/*
 * Records effects that other code can observe: an unknown call, an assignment to shared state, a returned
 * value. An effect that occurs only on paths with an error is a reaction: it may recover from the failure or
 * report it.
 */
import { joinReactions, MAX_REACTIONS, type ErrorOrigin, type Reaction } from '../../domain/errors.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { nameIn, type Value } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import { caughtErrors, updateOrigins } from './error-flow.ts';
import type { Interpreter } from '../interpreter.ts';
import { runState } from '../run-state.ts';

const STEPS = { call: 'unseen', store: 'stores', result: 'returns' } as const;

const interned = runState(() => new Map<string, Reaction>());

/** How many levels of objects are searched for constants and errors. */
const LITERAL_DEPTH = 2;

/** The constants and errors in a value, as text. Any other part is left empty. */
export function literalsOf(value: Value, depth: number): string {
  if (value.kind === 'constant') return String(value.value);
  // A logger's result counts as `undefined`, so `turn.catch(log)` gives the same as `turn.catch(() => {})`.
  if (nameIn(value, 'logger-result') !== undefined) return 'undefined';
  if (nameIn(value, 'error') !== undefined) return 'error';
  return value.kind === 'term' && value.op === 'data' && depth > 0
    ? `(${value.args.map((arg) => literalsOf(arg, depth - 1)).join()})`
    : '';
}

const describe = ({ values }: Interpreter, state: State, value: Value): string =>
  literalsOf(structuralValueOf(values, state, value, LITERAL_DEPTH), LITERAL_DEPTH);

/** The different values that each handler returns in place of an error, as in `catch { return false; }`. */
export const statusesOf = runState(() => new Map<Location | undefined, Set<string>>());

export function noteStatusOfHandler(
  interpreter: Interpreter,
  state: State,
  errors: number,
  value: Value,
): void {
  for (const { bit, origins } of state.errors) {
    if (!(bit & errors)) continue;
    for (const { handler } of origins) {
      statusesOf(interpreter)
        .getOrInsert(handler?.at, new Set())
        .add(describe(interpreter, state, value));
    }
  }
}

/**
 * Records an effect. Two effects are the same if they have the same callee (or the same site, without a
 * callee), as many `parts` and the same constants in them. So `done(error)` differs from `done()`.
 */
export function noteEffect(
  interpreter: Interpreter,
  state: State,
  kind: Reaction['kind'],
  site: Site,
  parts: readonly Value[],
  callee?: Value,
): void {
  const subject = callee ? `value ${callee.id}` : `site ${site.id}`;
  const literals = parts.map((part) => describe(interpreter, state, part));
  const key = `${subject}:${parts.length}:${literals.join()}`;
  if (state.isOnSuccessPath) interpreter.onSuccessPath.add(key);
  if (state.errors.length === 0 || interpreter.onSuccessPath.has(key)) return;

  // A later path without an error may have the same effect, so `reactionsTo` decides at the end.
  const reaction = interned(interpreter).get(key) ?? { kind, site, key, callee, value: parts[0] };
  interned(interpreter).set(key, reaction);
  updateOrigins(state, caughtErrors(state), ({ reactions }) => ({
    reactions: joinReactions(reactions, [reaction]),
  }));
  interpreter.events.step(state, caughtErrors(state), STEPS[kind], site);
}

/**
 * The effects on the path of an error origin that no path without an error has. Final once all entry points
 * have run. A full list may have lost some effects, so it is returned as it is.
 */
export const reactionsTo = (
  { onSuccessPath }: Interpreter,
  { reactions }: ErrorOrigin,
): readonly Reaction[] =>
  reactions.length >= MAX_REACTIONS ? reactions : reactions.filter(({ key }) => !onSuccessPath.has(key));
