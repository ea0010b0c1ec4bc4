/*
 * Decides whether a module would run a transaction if another file, the injector, passed it its objects:
 *
 *   // orders.js, the module
 *   export const placeOrder = (bus, order) => bus.publishOrder(order);
 *   // main.js, the injector
 *   placeOrder(new Bus(), order);
 *
 * orders.js imports nothing that leads to Kafka. But main.js knows a method `publishOrder` that runs a
 * transaction, a publisher. The two are matched by name, so `placeOrder` would run a transaction too.
 *
 * The access of a value says how it leads to a transaction, for example by being called (access.ts).
 */
import type { IrModule } from '../../ir/instructions.ts';
import { accessIn, CALLABLE, type ModuleAccess } from '../access.ts';
import { isCommonName } from '../names/common-names.ts';
import { accessOf, hasSpread, Spread, type Names } from '../names/spreading-names.ts';
import { reachOf } from '../reach.ts';
import type { ProjectScope } from '../scope.ts';

/** The empty set of `Access` bits: the value does not lead to a transaction. */
const NO_ACCESS = 0;

/** The names that may run a transaction when they are called: `publish`, but not the `bus` that has it. */
export const publishersAmong = (names: Names): string[] =>
  [...names].flatMap(([name, access]) => (access & CALLABLE ? name : []));

/** The names of the publishers that a file defines or imports. */
export const publishersOf = (file: string, scope: ProjectScope): string[] =>
  publishersAmong(reachOf(file, scope).names);

/** Which of a module's functions and exports would lead to a transaction, given the injector's values. */
export function accessIfInjected(module: IrModule, injector: string, scope: ProjectScope): ModuleAccess {
  // The names that lead to a transaction in the injector, such as `publishOrder`.
  const { names } = reachOf(injector, scope);
  return accessIn(module, {
    ofName: (name) => accessOf(names, name),
    // A name such as `update` may belong to anything, unless the injector has marked it as distinctive.
    isCommon: (name) =>
      !hasSpread(names, name, Spread.Distinctive) && isCommonName(name, module.file, scope.root),
    // Only what is injected counts, so the module's own imports and their members lead nowhere.
    ofMember: (name, ownerImport) => (ownerImport ? NO_ACCESS : accessOf(names, name)),
    ofImport: () => NO_ACCESS,
    hasAccess: () => false,
    dependsOnTransaction: () => false,
  });
}
