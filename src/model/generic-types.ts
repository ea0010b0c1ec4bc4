import type { TypeExpression } from './type-expression.js';

/* Types of libraries in which programs keep a client's things, as far as it shows how they are got out again. */

type Generic = (args: readonly TypeExpression[]) => TypeExpression;

const OTHER: TypeExpression = { is: 'other' };

const named = (name: string, ...args: TypeExpression[]): TypeExpression => ({
  is: 'name',
  path: [name],
  args,
  at: undefined,
});

const having = (name: string, type: TypeExpression): TypeExpression => ({
  is: 'object',
  fields: new Map([[name, { type, optional: false }]]),
});

const giving = (method: string, returns: TypeExpression): TypeExpression =>
  having(method, { is: 'function', returns });

const pool: Generic = ([item = OTHER]) => giving('acquire', named('Promise', item));

/** By module and export: the name of a type, or of what makes a value of it from the same type arguments. */
const GENERICS: ReadonlyMap<string, Generic> = new Map<string, Generic>([
  ['generic-pool Pool', pool],
  ['generic-pool createPool', pool],
  ['tarn Pool', ([item = OTHER]) => giving('acquire', having('promise', named('Promise', item)))],
  [
    'async_hooks AsyncLocalStorage',
    ([store = OTHER]) => giving('getStore', { is: 'union', parts: [store, { is: 'nothing' }] }),
  ],
]);

/**
 * What a generic type of a library is with some arguments.
 *
 * @param module - The module's specifier.
 * @param name - The name of its export.
 * @param args - The type arguments.
 * @returns The type; undefined for one that is not known.
 */
export const genericType = (
  module: string,
  name: string | undefined,
  args: readonly TypeExpression[],
): TypeExpression | undefined => GENERICS.get(`${module.replace(/^node:/, '')} ${name ?? ''}`)?.(args);
