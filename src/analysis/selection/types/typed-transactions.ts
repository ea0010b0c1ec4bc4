/*
 * Finds the code of a module that has a value of a client's transaction type. Such code may perform an
 * operation without naming one, because a helper in another file can do it:
 *
 *   async function add(tx: Transaction, record) {
 *     await put(tx, record);
 *   }
 */
import { oncePer } from '../../../support/memoize.ts';
import type { Instruction, IrFunction, IrModule, Terminator } from '../../ir/instructions.ts';
import { allInstructionsOf, instructionsOf } from '../../ir/uses.ts';
import { keyName } from '../flow.ts';
import { hasTransactionType } from './transaction-types.ts';

export interface TypedTransactions {
  /** The functions that declare such a value. */
  readonly functions: readonly IrFunction[];
  /** The fields and variables through which other functions can get it. */
  readonly names: readonly string[];
}

/** The name under which an instruction stores a value, if other functions can read it there. */
function sharedNameOf(code: Instruction | Terminator | undefined, fn: IrFunction): string | undefined {
  if (code?.op === 'store') return keyName(code.key);
  if (code?.op !== 'write') return undefined;
  // `constructor(private tx: Transaction)` declares a field.
  const mayBeField = fn.kind === 'constructor';
  return code.variable.isCaptured || mayBeField ? code.variable.name : undefined;
}

export const typedTransactionsIn = oncePer((module: IrModule, root: string): TypedTransactions => {
  const functions = new Set<IrFunction>();
  const names = new Set<string>();

  for (const fn of module.functions) {
    const instructions = allInstructionsOf(fn);
    for (const [index, code] of instructions.entries()) {
      if (code.op !== 'hasType' || !hasTransactionType(code.type, module, root)) continue;
      functions.add(fn);
      // A declaration stores its value right after giving it its type.
      const name = sharedNameOf(instructions[index + 1], fn);
      if (name !== undefined) names.add(name);
    }
  }

  // A field without a value, such as `private tx?: Transaction`, has its type only in the class.
  const fields = instructionsOf(module.functions, 'object').flatMap(({ types = [] }) => [...types]);
  for (const [name, type] of fields) {
    if (hasTransactionType(type, module, root)) names.add(name);
  }

  return { functions: [...functions], names: [...names] };
});
