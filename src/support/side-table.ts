import { oncePer } from './memoize.ts';

/**
 * Gives each owner a mutable value, which is created on first use and lives as long as the owner does. Unlike
 * a memoised result, it cannot be computed again: it holds what its users have put into it.
 */
export const sideTable = <Owner extends object, State>(
  create: (owner: Owner) => State,
): ((owner: Owner) => State) => oncePer(create);
