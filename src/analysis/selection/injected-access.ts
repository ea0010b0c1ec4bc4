/*
 * Computes what a module could do with the publishers of another file, if it were given them. A publisher is
 * a function or method that runs a transaction.
 *
 *   export const placeOrder = (bus, order) => bus.publishOrder(order);
 *
 * Nothing here imports `publishOrder`. It is matched by its name with a publisher of the other file, so
 * `placeOrder` would run a transaction too.
 */
import type { IrModule } from '../ir/instructions.js';
import { accessIn, CALLABLE, type ModuleAccess } from './access.js';
import { isCommonName } from './common-names.js';
import { accessOf, hasSpread, Spread, type Names } from './spreading-names.js';
import { reachOf } from './reach.js';
import type { ProjectScope } from './scope.js';

/** The names that may run a transaction when they are called: `publish`, but not the `bus` that has it. */
export const publishersAmong = (names: Names): string[] =>
  [...names].flatMap(([name, access]) => (access & CALLABLE ? name : []));

/** The names of the publishers that a file defines or imports. */
export const publishersOf = (file: string, scope: ProjectScope): string[] =>
  publishersAmong(reachOf(file, scope).names);

/** How a module would reach a transaction with the values of `injector`. Its own imports are ignored. */
export function accessIfInjected(module: IrModule, injector: string, scope: ProjectScope): ModuleAccess {
  const { names } = reachOf(injector, scope);
  return accessIn(module, {
    ofName: (name) => accessOf(names, name),
    ofMember: (name, owner) => (owner ? 0 : accessOf(names, name)),
    isCommon: (name) =>
      !hasSpread(names, name, Spread.Distinctive) && isCommonName(name, module.file, scope.root),
    ofImport: () => 0,
    hasAccess: () => false,
    dependsOnTransaction: () => false,
  });
}
