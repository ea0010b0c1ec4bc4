/* Reads the methods of a class or object of the project, to tell a stub from a proxy and from a wrapper. */
import { reachableFrom } from '../../../support/work-list.ts';
import { looksLikeLogging } from '../../name-guesses/logging.ts';
import { looksLikeRecovery } from '../../name-guesses/recovery.ts';
import { prototypeChainOf } from '../../domain/prototypes.ts';
import { encloses } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { Call, IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { allInstructionsOf, instructionsOf } from '../../ir/uses.ts';

interface Method {
  /** The class or the object literal that has it. */
  readonly owner: Location;
  /** Undefined if the method is abstract or only declared. */
  readonly fn?: IrFunction;
}

export function methodOf(state: State, value: Value | undefined, name: string): Method | undefined {
  for (const address of prototypeChainOf(state, value)) {
    if (address.kind !== 'object') break;
    const object = state.get(address);
    const member = object?.fields.get(name);
    if (member) return member.kind === 'closure' ? { owner: address.site.at, fn: member.fn } : undefined;
    if (object?.types?.has(name)) return { owner: address.site.at };
  }
  return undefined;
}

/** Whether a call is `helper()` or `this.helper()`. */
const isCallOf = ({ form, path }: Call, { name }: IrFunction): boolean =>
  form !== 'new' && name !== undefined && path.filter((part) => part !== 'this').join('.') === name;

/** Some functions, their callbacks, and the functions of the same file that they call. */
export const withHelpers = (methods: readonly IrFunction[], { functions }: IrModule): IrFunction[] => [
  ...reachableFrom(methods, (caller) => {
    const calls = instructionsOf([caller], 'call');
    return functions.filter((fn) => fn.parent === caller || calls.some((call) => isCallOf(call, fn)));
  }),
];

const isBuiltIn = ({ form, path }: Call): boolean =>
  form === 'new' ||
  /^(?:JSON|Math|Date|Object|Promise|String|setTimeout|setImmediate|resolve|reject)$/.test(path[0] ?? '') ||
  (path.at(-1) ?? '') in Array.prototype;

/** Whether some functions call only each other, built-ins and loggers, and so reach no other system. */
export const isStub = (functions: readonly IrFunction[]): boolean =>
  instructionsOf(functions, 'call').every(
    (call) => isBuiltIn(call) || looksLikeLogging(call.path) || functions.some((fn) => isCallOf(call, fn)),
  );

export const hasThrow = (functions: readonly IrFunction[]): boolean =>
  functions.flatMap(allInstructionsOf).some(({ op }) => op === 'throw');

const RECOVERING_METHODS = /^(?:catch|close|(?:dis|re)connect|initTransactions)$/;

/**
 * Whether some functions may recover by themselves, unlike the Java client. They restart something, or have a
 * handler that does more than log and translate its error.
 */
export function mayRecoverItself(functions: readonly IrFunction[]): boolean {
  const handlers = instructionsOf(functions, 'catch').filter(({ isFinally }) => !isFinally);
  return functions.flatMap(allInstructionsOf).some((code) => {
    if (code.op !== 'call' && code.op !== 'store') return false;
    const isInHandler = handlers.some(({ at }) => encloses(at, code.at));
    if (code.op === 'store') return isInHandler;
    const name = code.path.at(-1) ?? '';
    if (looksLikeRecovery(name) || RECOVERING_METHODS.test(name)) return true;
    return isInHandler && !code.isThrown && !isBuiltIn(code) && !looksLikeLogging(code.path);
  });
}
