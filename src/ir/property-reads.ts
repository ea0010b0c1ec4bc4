import type { IrFunction } from './instructions.js';

/** Whether some of the functions read a property of that name. A variable of that name does not count. */
export const readsProperty = (functions: readonly IrFunction[], name: string): boolean =>
  functions.some(
    ({ names, blocks }) =>
      names.has(name) &&
      blocks.some(({ instructions }) =>
        instructions.some(
          (code) => code.op === 'load' && typeof code.key === 'object' && code.key.constant === name,
        ),
      ),
  );
