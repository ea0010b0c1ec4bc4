/*
 * A hand-written lock or pool keeps the `resolve` functions of its waiters in a collection:
 *
 *   if (isBusy) await new Promise((resolve) => waiting.push(resolve));
 *   …
 *   waiting.shift()?.();
 *
 * Another call has added the function, so it is unknown code. But unlike other unknown code, it cannot throw.
 */
import { oncePer } from '../../../support/memoize.ts';
import { fieldNameOf, ownersOf, untyped, type Value } from '../../domain/values.ts';
import type { IrModule, Location } from '../../ir/instructions.ts';
import { calleeNameOf, callsUsing, executorsIn, instructionsOf } from '../../ir/uses.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';

interface Waiters {
  /** The calls that use a collection of waiters, or one of its elements. */
  readonly calls: ReadonlySet<Location>;
  /** The names under which a waiter may keep the functions that settle its promise. */
  readonly settlers: ReadonlySet<string | undefined>;
}

const waitersIn = oncePer(({ functions }: IrModule): Waiters => {
  const executors = functions.flatMap(executorsIn);
  const withResolvers = functions.filter((fn) =>
    instructionsOf([fn], 'call').some((call) => calleeNameOf(call) === 'withResolvers'),
  );
  const collections = instructionsOf([...executors, ...withResolvers], 'call')
    .filter((call) => /^(?:push|unshift|add|set)$/.test(calleeNameOf(call)))
    .flatMap(({ path }) => path.at(-2) ?? []);
  const calls = collections.flatMap((name) => [
    ...functions.flatMap((fn) => callsUsing(name, fn)),
    ...instructionsOf(functions, 'call').filter(({ path }) => path.includes(name)),
  ]);
  return {
    calls: new Set(calls.map(({ at }) => at)),
    settlers: new Set(['resolve', 'reject', ...executors.flatMap(({ parameterNames }) => parameterNames)]),
  };
});

/** Whether a call settles the promise of a waiter, as `wake()` and `waiter.resolve(producer)` do. */
export function wakesWaiter({ project }: Interpreter, callee: Value, { site }: Invocation): boolean {
  const isElement = ownersOf(untyped(callee)).some(
    (owner) => owner.kind === 'term' && (owner.op === 'taken' || owner.op === 'element'),
  );
  const module = isElement ? project.moduleOf(site.at.file) : undefined;
  if (!module) return false;
  const { calls, settlers } = waitersIn(module);
  const method = fieldNameOf(callee);
  // In `waiting.forEach((wake) => wake())`, the call that uses the collection is further up the stack.
  return (method === undefined || settlers.has(method)) && site.chain.some(({ at }) => calls.has(at));
}
