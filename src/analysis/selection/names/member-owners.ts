/*
 * The selection matches members by name, because it does not know what `bus` is in `bus.publish()`. This file
 * finds the members whose owner is evident, so that `axios.create()` is not taken for a service's `create`.
 */
import { COMPUTING_BUILT_INS } from '../../../support/built-ins.ts';
import { oncePer } from '../../../support/memoize.ts';
import type { Import, IrModule } from '../../ir/instructions.ts';
import type { FlowCode } from '../flow.ts';

/** The names of a module's functions and methods. */
export const functionNamesIn = oncePer(
  ({ functions }: IrModule): ReadonlySet<string> => new Set(functions.flatMap(({ name }) => name ?? [])),
);

export const isBuiltIn = (name: string): boolean =>
  /^(?:console|process|Promise)$/.test(name) || COMPUTING_BUILT_INS.test(name);

/**
 * Where the member `name` of a receiver is defined: in an import, in this module, as for `this.flush()`, or
 * in a built-in. Undefined if it may be anywhere.
 *
 * @param receiver - The instruction that gives the receiver.
 */
export function ownerOf(
  receiver: FlowCode | undefined,
  name: string,
  module: IrModule,
): Import | 'module' | 'built-in' | undefined {
  if (receiver?.op === 'import') return { specifier: receiver.specifier, name: receiver.name };
  if (receiver?.op === 'global') return isBuiltIn(receiver.name) ? 'built-in' : undefined;
  if (receiver?.op !== 'read') return undefined;
  const { variable } = receiver;
  if (variable.name === 'this') return functionNamesIn(module).has(name) ? 'module' : undefined;
  const isTopLevelConstant = variable.depth === 0 && variable.writeCount === 1;
  return isTopLevelConstant ? module.imports.get(variable.name) : undefined;
}
