/*
 * Finds the functions that may lead to an operation, by the names that they use: a client's method, or the
 * name of another such function. This only decides what is worth executing; the engine decides what each name
 * really refers to.
 */
import { mentionsProducer } from '../name-guesses/kafka.ts';
import { oncePer } from '../../support/memoize.ts';
import { ALL_MEMBERS } from '../../clients/index.ts';
import type { IrFunction, IrModule } from '../ir/instructions.ts';
import { instructionsOf } from '../ir/uses.ts';
import type { Operation } from '../../taxonomy/index.ts';
import { reachableFrom } from '../../support/work-list.ts';

/** Many other APIs have a `transaction`, so only a call without arguments, `transaction()`, counts. */
const usedNameOf = (method: string): string => (method === 'transaction' ? 'transaction()' : method);

function methodNames(operations: readonly Operation[]): string[] {
  return ALL_MEMBERS.flatMap(({ name, member }) =>
    'operation' in member && operations.includes(member.operation) ? [usedNameOf(name), `${name}Async`] : [],
  );
}

export const SEND_METHODS: readonly string[] = methodNames(['send']);
export const BEGIN_METHODS: readonly string[] = methodNames(['begin']);
export const OFFSET_METHODS: readonly string[] = methodNames(['sendOffsets']);

/** The methods that only transactions have. */
export const TRANSACTION_METHODS: readonly string[] = methodNames([
  'begin',
  'sendOffsets',
  'commit',
  'abort',
]);
export const MANAGING_METHODS: readonly string[] = [
  ...TRANSACTION_METHODS,
  ...methodNames(['create', 'init']),
];
export const CLIENT_METHODS: readonly string[] = [
  ...MANAGING_METHODS,
  ...methodNames(['send', 'close']),
  'transaction',
  'startTransaction',
  'rollback',
  'commitOffsets',
];

export const namesBegin = ({ names }: IrFunction): boolean => BEGIN_METHODS.some((name) => names.has(name));

/** Whether a module's transactions look like a database's: it calls `rollback` and never an abort method. */
export const rollsBack = (module: IrModule): boolean =>
  !methodNames(['abort']).some((name) => module.main.names.has(name)) &&
  callsIn(module).some(({ isMethod, path }) => isMethod && /^rollback/i.test(path.at(-1) ?? ''));

const callsIn = oncePer(({ functions }: IrModule) => instructionsOf(functions, 'call'));

/**
 * Whether a module may call `method` on a Kafka producer and not just on a database, judging by the
 * receiver's name. `producer` is the name that the producer is known to have, if any.
 */
export function mayUseOnProducer(module: IrModule, method: string, producer: string | undefined): boolean {
  if (!module.main.names.has(usedNameOf(method))) return false;
  const receivers = callsIn(module).flatMap(({ path }) => (path.at(-1) === method ? path.slice(-2, -1) : []));
  // Without a named receiver, nothing rules a producer out.
  return receivers.length === 0 || receivers.some((name) => name === producer || mentionsProducer(name));
}

/** The functions that use each name. */
const usersIn = oncePer(({ functions }: IrModule): ReadonlyMap<string, readonly IrFunction[]> => {
  const users = new Map<string, IrFunction[]>();
  for (const fn of functions) for (const name of fn.names) users.getOrInsert(name, []).push(fn);
  return users;
});

export interface Relevance {
  readonly functions: ReadonlySet<IrFunction>;
  /** The names in `seeds`, and the names under which other code can call the relevant functions. */
  readonly names: ReadonlySet<string>;
}

/**
 * The relevant functions of a module: those that use a name in `seeds`, those in `known` with their enclosing
 * functions, and all their callers.
 */
export function relevanceOf(
  module: IrModule,
  seeds: readonly string[],
  known: readonly IrFunction[] = [],
): Relevance {
  const users = usersIn(module);
  const functions = reachableFrom(known, ({ parent }) => (parent ? [parent] : []));
  const names = reachableFrom([...seeds, ...[...functions].flatMap((fn) => fn.name ?? [])], (name) => {
    const using = users.get(name) ?? [];
    for (const fn of using) functions.add(fn);
    return [...(module.aliases.get(name) ?? []), ...using.flatMap((fn) => fn.name ?? [])];
  });
  return { functions, names };
}

const PROMISE_METHODS = ['then', 'catch', 'all', 'allSettled', 'any', 'race'];

/** Whether a function that leads to a call of `method` has a `try`, a promise method or a callback. */
export const mayHandleErrorsOf = (method: string, module: IrModule): boolean =>
  [...relevanceOf(module, [method]).functions].some(({ depth, names, blocks }) => {
    // The top level does not count, and a nested function may be a callback.
    if (depth !== 1) return depth > 1;
    return PROMISE_METHODS.some((name) => names.has(name)) || blocks.some(({ handler }) => handler);
  });
