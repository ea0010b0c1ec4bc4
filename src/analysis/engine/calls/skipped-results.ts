/*
 * Computes the value of an unresolved import or of a skipped call on demand, when a check or a model needs
 * it.
 */
import { Site } from '../../domain/sites.ts';
import type { Outcome, State } from '../../domain/state.ts';
import { Flag, libraryNameOf, nameIn, ownersOf, type Term, type Value } from '../../domain/values.ts';
import { invoke, runForValues } from '../entry-points/invoke.ts';
import { outermost, type Interpreter } from '../interpreter.ts';
import { load, outcomesOf } from '../objects/objects.ts';
import { readInstance } from './unread-classes.ts';

/** Helpers that call helpers are followed this far. */
const MAX_DEPTH = 4;

/**
 * Executes the call that a term represents, and returns its normal outcomes. There are none for a nested
 * function, because the term holds only a description of it (see `structuralValueOf`), which cannot run.
 */
export function resultsOfCall(interpreter: Interpreter, state: State, call: Term): Outcome[] {
  const [first, ...args] = call.args;
  // A term with a site only gives a result its identity. Its argument is the call itself (see `callUnknown`).
  if (call.site) return first?.kind === 'term' ? resultsOfCall(interpreter, state, first) : [];
  const callee = first && interpreter.force(state, first);
  // A generator, and a function that may run a transaction, are not executed for their results.
  if (callee?.kind !== 'closure' || callee.fn.isGenerator || interpreter.project.isTransacting(callee.fn)) {
    return [];
  }
  const given = callee.fn.parameters.map((_, index) => args[index] ?? interpreter.values.undefined);
  const outcomes = runForValues(interpreter, () =>
    invoke(interpreter, { callee, receiver: undefined, args: given }, new Site(callee.fn.at), {
      isNew: call.op === 'new',
    }),
  );
  return outcomes.filter(({ isThrow }) => !isThrow);
}

/**
 * What a call of the project's code returns on each path, if the call was not executed. None for any other
 * value.
 */
export const skippedResults = (interpreter: Interpreter, state: State, value: Value): Outcome[] =>
  value.kind === 'term' && nameIn(value, 'call') !== undefined
    ? resultsOfCall(interpreter, state, value)
    : [];

/**
 * What an instance of the project's class gives for `id.value`, `id.toString()` or, if the value is the
 * instance itself, in a template. None for any other value.
 */
function resultsOfInstance(interpreter: Interpreter, current: State, value: Value): Outcome[] {
  const member = nameIn(value, 'field') ?? nameIn(value, 'method');
  // For `id.value`, `ownersOf` gives the value and then `id`. In a template, the value is itself the owner.
  const [, owner = value] = member === undefined ? [] : ownersOf(value);
  // Only the fields of an id are read. Any other may hold just a default, which `config.load()` replaces.
  if (nameIn(value, 'field') !== undefined && !/^(?:value|uuid)$/.test(member ?? '')) return [];
  const receiver = readInstance(interpreter, current, owner) ?? owner;
  if (receiver.kind !== 'object') return [];

  const state = current.fork();
  const key = interpreter.values.constant(member ?? 'toString');
  // A field is the result itself. A method is called for its result, unless it may perform an operation.
  return runForValues(interpreter, () =>
    outcomesOf(state, load(interpreter, state, receiver, key, outermost(receiver.site))).flatMap((loaded) =>
      loaded.value.kind === 'closure' && !interpreter.project.isRelevant(loaded.value.fn)
        ? invoke(interpreter, { callee: loaded.value, receiver }, new Site(loaded.value.fn.at), loaded)
        : loaded,
    ),
  ).filter(({ isThrow }) => !isThrow);
}

/**
 * Whether a value differs each time the process starts, because it is derived from the time, a random value
 * or the process id. Imported constants and helpers are followed.
 */
export function differsPerProcess(
  interpreter: Interpreter,
  state: State,
  given: Value,
  depth = MAX_DEPTH,
): boolean {
  const value = interpreter.force(state, given);
  if (value.flags & Flag.Volatile || /^process[.:]p?pid$/.test(libraryNameOf(value) ?? '')) return true;
  const results =
    depth > 0
      ? [...skippedResults(interpreter, state, value), ...resultsOfInstance(interpreter, state, value)]
      : [];
  if (results.length > 0) {
    return results.every((result) => differsPerProcess(interpreter, result.state, result.value, depth - 1));
  }
  return value.kind === 'term' && value.args.some((arg) => differsPerProcess(interpreter, state, arg, depth));
}
