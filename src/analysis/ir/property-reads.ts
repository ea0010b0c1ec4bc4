import { isConstant, type IrFunction } from './instructions.ts';
import { allInstructionsOf } from './uses.ts';

/** Whether some of the functions read a property of that name. A variable of that name does not count. */
export const readsProperty = (functions: readonly IrFunction[], name: string): boolean =>
  functions.some(
    (fn) =>
      fn.names.has(name) &&
      allInstructionsOf(fn).some(
        (code) => code.op === 'load' && isConstant(code.key) && code.key.constant === name,
      ),
  );
