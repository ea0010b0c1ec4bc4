/* Tells a database's `db.transaction().execute(callback)` from a producer's `transaction()`. */
import { oncePer } from '../../../support/memoize.ts';
import type { Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { SEND_METHODS, TRANSACTION_METHODS } from '../relevance.ts';

/** The methods of the builder that Kysely's `transaction()` returns. A client's returns a promise. */
const BUILDER_METHOD = /^(?:execute|setIsolationLevel|setAccessMode)$/;

const isBareTransactionCall = ({ path, args }: Call): boolean =>
  path.at(-1) === 'transaction' && args.length === 0;

/** The calls of `transaction()` in a function whose result is used as such a builder. */
export const builderCallsIn = oncePer((fn: IrFunction): readonly Call[] => {
  const calls = fn.names.has('transaction()') ? instructionsOf([fn], 'call') : [];
  // In a chain of calls, all start at the same offset, and each one's path extends that of the one before.
  const isContinued = (first: Call): boolean =>
    calls.some(
      ({ at, path }) => at.start === first.at.start && BUILDER_METHOD.test(path[first.path.length] ?? ''),
    );
  return calls.filter((call) => isBareTransactionCall(call) && isContinued(call));
});

/** Whether a module has such calls, and no other `transaction()`, send, commit or abort. */
export const hasOnlyBuilders = oncePer(({ main: { names }, functions }: IrModule): boolean => {
  const used = [...SEND_METHODS, ...TRANSACTION_METHODS].filter((name) => names.has(name));
  if (used.length === 0 || used.some((name) => name !== 'transaction()')) return false;

  const areAllBuilders = (fn: IrFunction): boolean =>
    instructionsOf([fn], 'call').filter(isBareTransactionCall).length === builderCallsIn(fn).length;
  return functions.some((fn) => builderCallsIn(fn).length > 0) && functions.every(areAllBuilders);
});
