/* Calls a function as code outside of the analysis does: with unknown arguments. */
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { State, type Outcome } from '../../domain/state.ts';
import { fieldNameOf, ownersOf, type Value } from '../../domain/values.ts';
import { callAt, outermost, type Entry, type Interpreter } from '../interpreter.ts';
import { exitPromiseOf } from '../errors/late-exits.ts';
import { awaitValue } from '../promises.ts';

export interface Result extends Outcome {
  /** The function has returned a promise, and that is rejected. */
  readonly isRejection?: boolean;
}

/**
 * Whether a value is an argument of an entry point, or is read from one, like `req.body`. With `entry`,
 * only the entry point that leads to that site counts.
 */
export function isArgument(value: Value | undefined, entry?: Site): boolean {
  if (value?.kind !== 'term' || value.op === 'this') return false;
  if (value.op !== 'arguments') return isArgument(value.args[0], entry);
  if (!entry) return true;
  return value.site !== undefined && entrySiteOf(value.site) === entrySiteOf(entry);
}

/** The fields through which a request leads to its whole application, as in `request.server.close()`. */
const APPLICATION_FIELDS: ReadonlySet<string | undefined> = new Set(['app', 'server']);

/**
 * Whether a function is an argument of the entry point or one of its methods, as `next` and `response.send`
 * are.
 */
export const isOnRequest = (callee: Value | undefined, entry?: Site): boolean =>
  isArgument(callee, entry) && !ownersOf(callee).some((owner) => APPLICATION_FIELDS.has(fieldNameOf(owner)));

/** Calls a function with unknown arguments, and awaits its result. */
export function invoke(
  interpreter: Interpreter,
  { callee, receiver, shapes = [], args: given = [] }: Omit<Entry, 'kind'>,
  site: Site,
  { isNew = false, state = new State(interpreter.shared), argumentsAt = site } = {},
): Result[] {
  const { values } = interpreter;
  const position = outermost(site);
  const rest = values.term('arguments', [], { site: argumentsAt });
  const names = callee.kind === 'closure' && given.length > 0 ? callee.fn.parameterNames : [];
  const args = Array.from(
    { length: Math.max(shapes.length, given.length) },
    (_, index) =>
      given[index] ??
      values.term('parameter', [rest], { name: names[index] ?? String(index), shape: shapes[index] }),
  );
  const self = receiver ?? values.term('this', [rest]);

  return interpreter.call(callee, callAt(position, state, self, args, { rest, isNew })).flatMap((outcome) => {
    const isUnknown = outcome.value.kind === 'term' && outcome.value !== exitPromiseOf(interpreter);
    if (outcome.isThrow || isUnknown) return [outcome];
    const awaited = awaitValue(interpreter, outcome.state, outcome.value, position);
    return awaited.map((result) => ({ isRejection: result.isThrow, ...result }));
  });
}

/** Runs code to compute its values only. No operation fails and nothing is reported. */
export function runForValues<T>(interpreter: Interpreter, run: () => T): T {
  const { isValuesOnly, previous } = interpreter;
  [interpreter.isValuesOnly, interpreter.previous] = [true, undefined];
  const result = run();
  [interpreter.isValuesOnly, interpreter.previous] = [isValuesOnly, previous];
  return result;
}
