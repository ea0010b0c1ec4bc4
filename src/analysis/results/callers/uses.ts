/* The calls of a module that may run a transaction, with their places in its control flow. */
import { reachableFrom } from '../../../support/work-list.ts';
import { looksLikeLogging } from '../../name-guesses/logging.ts';
import { encloses } from '../../domain/sites.ts';
import {
  isConstant,
  type Block,
  type Call,
  type Instruction,
  type IrFunction,
  type IrModule,
  type Terminator,
} from '../../ir/instructions.ts';
import { successorsOf } from '../../ir/liveness.ts';
import {
  allInstructionsOf,
  calleeNameOf,
  instructionsOf,
  isCallersOutcome,
  isUnused,
} from '../../ir/uses.ts';
import { CallRole, type CallRoles } from '../../selection/access.ts';

export interface CallUse {
  readonly call: Call;
  readonly block: Block;
  readonly fn: IrFunction;
  /** The last name of the callee. */
  readonly name: string;
  /** The callee may run a transaction by itself. */
  readonly runs: boolean;
  /** It gets a function that may run one. */
  readonly passes: boolean;
}

/** Whether a call is spelled `publish()` or `this.publish()`. */
export const isLocalCall = ({ path }: Call): boolean => path.length === (path[0] === 'this' ? 2 : 1);

export const callsIn = (blocks: Iterable<Block>): Call[] =>
  [...blocks].flatMap(({ instructions }) => instructions.filter((code) => code.op === 'call'));

export const usesAmong = (functions: readonly IrFunction[], roles: CallRoles): CallUse[] =>
  functions.flatMap((fn) =>
    fn.blocks.flatMap((block) =>
      callsIn([block]).flatMap((call) => {
        const role = roles.get(call) ?? 0;
        const runs = (role & CallRole.Runs) !== 0;
        const passes = (role & CallRole.Passes) !== 0;
        // The call that applies a decorator has no name. Decorators are judged at their methods.
        const isDecoration = !runs && call.path.join('') === '' && fn.depth === 0;
        return role === 0 || isDecoration ? [] : { call, block, fn, name: calleeNameOf(call), runs, passes };
      }),
    ),
  );

export const successorsWithHandlerOf = (block: Block): Block[] =>
  successorsOf(block).concat(block.handler ?? []);

/** The calls that may follow a use in its function. */
export const callsAfter = ({ call, block }: CallUse, next = successorsWithHandlerOf): Call[] => [
  ...callsIn([block]).slice(callsIn([block]).indexOf(call) + 1),
  ...callsIn(reachableFrom(next(block), next)),
];

/** Whether a call logs, or only computes an argument of another call, which is judged by itself. */
export const isLogging = ({ path, isOperand = false }: Call): boolean => isOperand || looksLikeLogging(path);

/** Whether an instruction assigns a field or an outer variable. */
const isVisibleWrite = (code: Instruction | Terminator, { depth }: IrFunction): code is Instruction =>
  code.op === 'store' || (code.op === 'write' && code.variable.depth < depth);

const onlyLogs = ({ instructions, terminator }: Block, fn: IrFunction): boolean =>
  terminator.op !== 'throw' &&
  instructions.every((code) => (code.op === 'call' ? isLogging(code) : !isVisibleWrite(code, fn)));

/** Whether a result is kept, tested or given to `then`. It may tell of a failure that the callee caught. */
export const readsResult = ({ call, fn }: CallUse): boolean =>
  !call.isDiscarded &&
  !isUnused(call, fn) &&
  (!isCallersOutcome(call, fn) || chainedTo(call, fn)?.path.at(-1) === 'then');

const givesValue = ({ terminator: end }: Block): boolean =>
  end.op === 'return' && !(isConstant(end.value) && end.value.constant === undefined);

/** Whether a function may return something, such as a status. */
export const returnsValue = ({ blocks }: IrFunction): boolean => blocks.some(givesValue);

/** The call of `then` or `catch` on a call's result. */
const chainedTo = (call: Call, fn: IrFunction): Call | undefined =>
  instructionsOf([fn], 'call').find(
    (other) => other !== call && other.at.start === call.at.start && encloses(other.at, call.at),
  );

/** Whether a function only logs the errors of a call, so that nothing but its result can tell of them. */
export function hidesErrors({ call, block, fn }: CallUse, { functions }: IrModule): boolean {
  if (call.isAwaited) {
    const handling = [...reachableFrom(block.handler ? [block.handler] : [], successorsWithHandlerOf)];
    // A write after the call, such as `job.isSent = true`, shows a failure by being skipped.
    const recordsSuccess = allInstructionsOf(fn).some(
      (code) => isVisibleWrite(code, fn) && code.at.start > call.at.start,
    );
    // Only a loop leads back to an earlier block, so that is the next iteration and no part of the handler.
    const isQuiet = (next: Block): boolean => next.index <= block.index || onlyLogs(next, fn);
    return handling.length > 0 && handling.every(isQuiet) && !recordsSuccess;
  }

  // `publish(record).catch(handler)`, with nothing chained after it.
  const chained = chainedTo(call, fn);
  if (!chained || calleeNameOf(chained) !== 'catch') return false;
  const handler = functions.find(({ at }) => at === chained.args[0]?.at);
  if (!handler) return false;
  return handler.blocks.every((next) => onlyLogs(next, handler)) && chainedTo(chained, fn) === undefined;
}

/** The blocks that start the `catch` and `finally` clauses around a block. */
const handlersAround = (block: Block): Block[] =>
  [...reachableFrom([block], ({ handler }) => (handler ? [handler] : []))].slice(1);

/** Whether the `catch` clause around a call does more than log, as in `catch { return failure(500); }`. */
export function reactsToError({ block, fn }: CallUse): boolean {
  const afterSuccess = reachableFrom([block], successorsOf);
  const handling = reachableFrom(block.handler ? [block.handler] : [], successorsOf).difference(afterSuccess);
  return handling.values().some((next) => !onlyLogs(next, fn) || givesValue(next));
}

/** Whether a `finally` clause runs after a call has failed. */
export const hasFinally = ({ block }: CallUse): boolean =>
  handlersAround(block).some(({ instructions }) =>
    instructions.some((code) => code.op === 'catch' && code.isFinally),
  );

/** Whether a handler of a call's errors may lead to the code that follows a success. */
export function goesOnAfterError({ call, block, fn }: CallUse): boolean {
  if (!call.isAwaited) return chainedTo(call, fn)?.path.at(-1) === 'catch';
  // A `finally` block is a handler too, but it throws the error again.
  const catches = ({ instructions }: Block): boolean =>
    instructions.some((code) => code.op === 'catch' && !code.isFinally);
  const handlers = handlersAround(block).filter(catches);
  return [...reachableFrom(handlers, successorsOf)].some(
    ({ terminator }) => terminator.op === 'return' || terminator.op === 'repeat',
  );
}

/** Whether a function may return normally after it has caught an error. */
export function maySwallowErrors({ names, blocks }: IrFunction): boolean {
  if (names.has('catch')) return true;
  const handlers = blocks.flatMap(({ handler }) => handler ?? []);
  const afterCatch = [...reachableFrom(handlers, successorsWithHandlerOf)];
  return afterCatch.some(({ terminator }) => terminator.op === 'return');
}
