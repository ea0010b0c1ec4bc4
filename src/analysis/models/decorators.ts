/*
 * Applies the project's own method decorators: TypeScript's legacy ones, which get a descriptor, and standard
 * ones, which get the method.
 */
import { heapObject, withField } from '../domain/heap.ts';
import { capturedCells } from '../domain/reachability.ts';
import type { Site } from '../domain/sites.ts';
import { returning, type Outcome, type State } from '../domain/state.ts';
import { isNullish, constantTextOf, type Closure, type Value } from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { runForValues } from '../engine/entry-points/invoke.ts';
import { outerCall, type Invocation, type Interpreter, type Native } from '../engine/interpreter.ts';
import { isRelevant } from '../engine/calls/relevant-calls.ts';

/** The first result of calling a function. It is executed whatever its size. */
function resultOf(
  interpreter: Interpreter,
  state: State,
  site: Site,
  callee: Closure,
  args: Value[],
): Outcome | undefined {
  const call = outerCall(interpreter, state, site.child(callee, site.at), args);
  return runForValues(interpreter, () => interpreter.call(callee, call)).find(({ isThrow }) => !isThrow);
}

/**
 * What a decorator puts in the place of a method. One with three parameters is a legacy decorator, which
 * changes or returns the descriptor. One with fewer is called as a standard decorator.
 */
function replacementOf(
  interpreter: Interpreter,
  decorator: Closure,
  [target, key, method]: readonly [Value, Value, Value],
  { state, site }: Pick<Invocation, 'state' | 'site'>,
): Outcome | undefined {
  const record = (fields: Record<string, Value>): Value =>
    allocate(
      interpreter,
      state,
      site,
      heapObject('record', { fields: new Map(Object.entries(fields)), isOpen: true }),
    );
  if (decorator.fn.parameters.length < 3) {
    return resultOf(interpreter, state, site, decorator, [
      method,
      record({ kind: interpreter.values.constant('method'), name: key }),
    ]);
  }
  const descriptor = record({ value: method });
  const result = resultOf(interpreter, state, site, decorator, [target, key, descriptor]);
  const value = result?.state.get(isNullish(result.value) ? descriptor : result.value)?.fields.get('value');
  return result && value && returning(result.state, value);
}

/** The names under which a wrapper has captured the method. A function that uses one may call the method. */
function capturedNamesOf(interpreter: Interpreter, state: State, wrapper: Closure, method: Value): string[] {
  const cells = capturedCells(interpreter.values, wrapper);
  return [...wrapper.fn.captures].flatMap(({ name }, index) =>
    cells[index] && state.get(cells[index])?.items[0] === method ? name : [],
  );
}

/**
 * Takes the object with the method, its key, whether the decorator is called as a factory, the decorator, and
 * the factory's arguments.
 */
export const decorateMethod: Native = (interpreter, { state, site, args }) => {
  const unchanged = [returning(state, interpreter.values.undefined)];
  const [target, key, isFactory, written, ...factoryArgs] = args;
  const name = constantTextOf(key);
  if (!target || !key || !written || name === undefined) return unchanged;
  const method = state.get(target)?.fields.get(name);
  if (method?.kind !== 'closure' || !isRelevant(interpreter, method)) return unchanged;
  const callee = interpreter.force(state, written);
  if (callee.kind !== 'closure') return unchanged;

  const made =
    isFactory === interpreter.values.constant(true)
      ? resultOf(interpreter, state.fork(), site, callee, factoryArgs)
      : returning(state.fork(), callee);
  if (made?.value.kind !== 'closure') return unchanged;

  const replacement = replacementOf(interpreter, made.value, [target, key, method], {
    state: made.state,
    site,
  });
  const { state: after, value: wrapper } = replacement ?? {};
  const owner = after?.get(target);
  if (!after || !owner || wrapper?.kind !== 'closure') return unchanged;
  // A wrapper that has not captured the method has passed it through unknown code. The method is then kept.
  const names = capturedNamesOf(interpreter, after, wrapper, method);
  if (names.length === 0) return unchanged;

  interpreter.project.receive(wrapper.fn.at.file, names);
  interpreter.decorated.set(wrapper, {
    at: site.at,
    method: interpreter.decorated.get(method)?.method ?? method.fn,
  });
  after.set(target, withField(owner, name, wrapper));
  return [returning(after, interpreter.values.undefined)];
};
