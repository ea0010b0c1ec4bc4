/*
 * Finds the functions that may lead to an operation, by the names that they use: a client's method, or the name of such a function. It only
 * decides what is worth executing; what a name stands for is decided by the engine.
 */
import { ALL_MEMBERS } from '../clients/index.js';
import type { IrFunction, IrModule } from '../ir/instructions.js';
import type { Operation } from '../taxonomy/index.js';

function methodNames(operations: readonly Operation[]): string[] {
  return ALL_MEMBERS.flatMap(({ name, member }) =>
    'operation' in member && operations.includes(member.operation) ? [name, `${name}Async`] : [],
  );
}

const BEGIN_METHODS: readonly string[] = methodNames(['begin']);
export const OFFSET_METHODS: readonly string[] = methodNames(['sendOffsets']);

/** The methods that only transactions have. */
export const TRANSACTION_METHODS: readonly string[] = methodNames([
  'begin',
  'sendOffsets',
  'commit',
  'abort',
]);
export const CLIENT_METHODS: readonly string[] = [
  ...TRANSACTION_METHODS,
  ...methodNames(['create', 'init', 'send', 'close']),
  'startTransaction',
  'rollback',
  'commitOffsets',
];

export const namesBegin = ({ names }: IrFunction): boolean => BEGIN_METHODS.some((name) => names.has(name));

export interface Relevance {
  readonly functions: ReadonlySet<IrFunction>;
  /** The names under which other code can call them. */
  readonly names: ReadonlySet<string>;
}

export function relevanceOf(module: IrModule, seeds: Iterable<string>): Relevance {
  const users = new Map<string, IrFunction[]>();
  for (const fn of module.functions)
    for (const name of fn.names) if (!users.get(name)?.push(fn)) users.set(name, [fn]);
  const functions = new Set<IrFunction>();
  const names = new Set<string>();
  const known = new Set(seeds);
  // A set's iterator also visits what is added meanwhile.
  for (const name of known) {
    const using = users.get(name) ?? [];
    for (const fn of using) functions.add(fn);
    for (const derived of [...(module.aliases.get(name) ?? []), ...using.flatMap((fn) => fn.name ?? [])]) {
      known.add(derived);
      names.add(derived);
    }
  }
  return { functions, names };
}
