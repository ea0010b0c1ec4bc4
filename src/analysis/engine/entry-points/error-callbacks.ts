/*
 * A class or a factory in another file may leave its errors to a callback:
 *
 *   setInterval(() => this.publish().catch((error) => this.onError(error)), 1000);
 *
 * That file alone cannot tell what `onError` does. The file that supplies it, as in
 * `new Clock(console.error)`, can, so the timer's function is an entry point there too.
 */
import { oncePer } from '../../../support/memoize.ts';
import { capturedCells, reachable } from '../../domain/reachability.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { isCallable, libraryNameOf, type Value } from '../../domain/values.ts';
import type { IrModule, Location } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import type { Interpreter } from '../interpreter.ts';

/** The names of the functions that a module calls in a `catch` block or callback, or passes to `.catch()`. */
const calledOnErrors = oncePer(({ functions }: IrModule): ReadonlySet<string> => {
  const calls = instructionsOf(functions, 'call');
  const catchArguments = calls.filter(({ path }) => path.at(-1) === 'catch').flatMap(({ args }) => args);
  const handlers = [
    ...instructionsOf(functions, 'catch').filter(({ isFinally }) => !isFinally),
    ...catchArguments,
  ];
  const isInHandler = ({ at }: { readonly at: Location }): boolean =>
    handlers.some((handler) => encloses(handler.at, at));
  // In `.catch(this.onError)`, the read of `onError` ends where the argument does.
  const isPassed = ({ at }: { readonly at: Location }): boolean =>
    catchArguments.some((argument) => argument.at.end === at.end);
  return new Set([
    ...calls
      .filter((call) => call.args.length > 0 && isInHandler(call))
      .flatMap(({ path }) => path.at(-1) ?? []),
    ...instructionsOf(functions, 'read')
      .filter(isPassed)
      .map(({ variable }) => variable.name),
    ...instructionsOf(functions, 'load')
      .filter(isPassed)
      .flatMap(({ key }) => (typeof key === 'object' ? String(key.constant) : [])),
  ]);
});

/** The values that a function can reach in captured variables and in fields with these names. */
function valuesNamed(
  interpreter: Interpreter,
  state: State,
  handler: Value,
  names: ReadonlySet<string>,
): Value[] {
  return [...reachable(interpreter.values, state, [handler], 'all')].flatMap((value) => {
    if (value.kind !== 'closure') {
      const fields = [...(state.get(value)?.fields ?? [])];
      return fields.flatMap(([name, field]) => (names.has(name) ? field : []));
    }
    const variables = [...value.fn.captures];
    return capturedCells(interpreter.values, value).flatMap((address, index) =>
      names.has(variables[index]?.name ?? '') ? (state.heap.get(address)?.items ?? []) : [],
    );
  });
}

/**
 * Where the linted file supplies the error callback of a handler that imported code registers at
 * `registration`: the callback itself, or else the call that leads there. Undefined if it supplies none.
 */
export function placeOfErrorCallback(
  interpreter: Interpreter,
  state: State,
  handler: Value,
  registration: Site,
): Location | undefined {
  const { linted } = interpreter.project;
  const module = interpreter.project.moduleOf(registration.at.file);
  if (!module || module === linted) {
    return undefined;
  }
  const callbacks = valuesNamed(interpreter, state, handler, calledOnErrors(module));
  const supplied = callbacks.find(
    (callback) => callback.kind === 'closure' && callback.fn.at.file === linted.file,
  );
  if (supplied?.kind === 'closure') return supplied.fn.at;

  const isLogger = (callback: Value): boolean =>
    !isCallable(callback) && interpreter.models.isLogger([], libraryNameOf(callback));
  const call = registration.chain.findLast(({ at }) => at.file === linted.file);
  // `console.error` and an imported function have no code in this file, so the call is reported instead.
  return callbacks.some((callback) => isLogger(callback) || interpreter.isLazy(callback))
    ? call?.at
    : undefined;
}
