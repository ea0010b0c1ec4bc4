/*
 * Finds the calls of an import's members that only share a name with a function that publishes.
 * `await queries.update(row)` runs no transaction if `queries` imports no publisher and is not given one.
 */
import { lazy, oncePer } from '../../../support/memoize.ts';
import type { Call, IrModule, Operand } from '../../ir/instructions.ts';
import { operandsOf } from '../../ir/liveness.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import type { CallRoles } from '../access.ts';
import { Flow } from '../flow.ts';
import { ownerOf } from './member-owners.ts';
import { reachesTransactionFile } from '../transaction-files.ts';

/**
 * The specifiers of the imports with which a module does more than await their methods, as in
 * `orders.setBus(new Bus())`, `orders.bus = bus` or `wire(orders)`.
 */
const escapingImportsOf = oncePer((module: IrModule): ReadonlySet<string> => {
  const specifiers = new Set<string>();
  const flow = new Flow(module);
  const add = (operand: Operand | undefined): void => {
    if (operand === undefined) return;
    // The name of the member matters only for `this`, which is no import.
    const owner = ownerOf(flow.makerOf(operand), '', module);
    if (typeof owner === 'object') specifiers.add(owner.specifier);
  };
  flow.solve((code) => {
    if (code.op === 'store' || code.op === 'load') add(code.object);
    if (code.op === 'call' && !code.isAwaited) add(code.receiver);
    if (code.op === 'call') for (const { value } of code.args) add(value);
    if (code.op === 'object') for (const { value } of code.properties) add(value);
    if (code.op === 'list') for (const operand of operandsOf(code)) add(operand);
    return 0;
  });
  return specifiers;
});

/**
 * Returns a test of whether a call is of a method of an import that neither has nor gets a publisher.
 *
 * @param roles - The module's calls that run or pass on a publisher, such as `orders.setBus(bus)`.
 */
export function unrelatedCallTest(module: IrModule, roles: CallRoles, root: string): (call: Call) => boolean {
  const specifierWithoutKafka = ({ path: [local = ''] }: Call): string | undefined => {
    const imported = module.imports.get(local);
    const files = imported ? exportersOfImport(imported, module.file, root) : [];
    return files.length > 0 && !files.some((file) => reachesTransactionFile(file, root))
      ? imported?.specifier
      : undefined;
  };
  // One import may read what another was given, as after `registry.set(bus)`.
  const passesPublisherToImport = lazy(() =>
    [...roles.keys()].some((call) => specifierWithoutKafka(call) !== undefined),
  );
  return (call) => {
    const specifier = call.isMethod ? specifierWithoutKafka(call) : undefined;
    return specifier !== undefined && !passesPublisherToImport() && !escapingImportsOf(module).has(specifier);
  };
}
