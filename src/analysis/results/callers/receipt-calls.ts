/*
 * Finds, without executing a caller, whether it may give a receipt for the records of a call. Most callers of
 * a publisher that hides its failures give none, and executing them all would double the work.
 */
import { oncePer } from '../../../support/memoize.ts';
import { encloses } from '../../domain/sites.ts';
import type { Call, IrFunction, Operand, Register } from '../../ir/instructions.ts';
import { constantKeyOf } from '../../project/references.ts';
import { assignedRegisterOf, operandsOf } from '../../ir/liveness.ts';
import { allInstructionsOf } from '../../ir/uses.ts';
import { looksLikeAlert } from '../../name-guesses/alerts.ts';
import { looksLikeWaitOrQuery } from '../../name-guesses/recovery.ts';
import { confirmationNamedBy } from '../../name-guesses/receipts.ts';
import { callsAfter, callsIn, hasFinally, isLogging, type CallUse } from './uses.ts';

/** A parameter's register, a variable of an enclosing function, or an instruction that gets new data. */
type Source = Register | object;

/** What the arguments and the receiver of each call in a function are computed from, whatever the path. */
const sourcesOfCalls = oncePer((fn: IrFunction) => {
  const held = new Map<Operand | undefined, readonly Source[]>(
    fn.parameters.map((register) => [register, [register]]),
  );
  const sourcesOf = (operands: readonly (Operand | undefined)[]): Source[] => [
    ...new Set(operands.flatMap((operand) => held.get(operand) ?? [])),
  ];
  const calls = new Map<Call, { args: Source[]; receiver: Source[] }>();

  for (const code of allInstructionsOf(fn)) {
    if (code.op === 'call') {
      const args = sourcesOf(code.args.map(({ value }) => value));
      calls.set(code, { args, receiver: sourcesOf([code.receiver]) });
    }
    const sources = sourcesOf(operandsOf(code));
    if (code.op === 'await' || code.op === 'next') sources.push(code);
    if (code.op === 'read' && code.variable.isCaptured && (code.variable.depth > 0 || fn.depth === 0)) {
      sources.push(code.variable);
    }
    const target = assignedRegisterOf(code);
    if (target !== undefined) held.set(target, sources);
  }
  return calls;
});

/** Whether the arguments of a call may come from the caller of its function. */
const passesCallersData = ({ call, fn }: CallUse): boolean =>
  sourcesOfCalls(fn)
    .get(call)
    ?.args.some((source) => typeof source === 'number' || !('op' in source)) === true;

/**
 * Whether a function only publishes what its caller gives it. If it awaits other work too, its caller is not
 * taken to confirm those records.
 */
export function onlyPublishes(use: CallUse, uses: readonly CallUse[]): boolean {
  const isOtherWork = (call: Call): boolean =>
    call.isAwaited &&
    !isLogging(call) &&
    !looksLikeWaitOrQuery(call.path) &&
    !looksLikeAlert(call.path) &&
    !uses.some((other) => encloses(call.at, other.call.at));
  return passesCallersData(use) && !callsIn(use.fn.blocks).some(isOtherWork);
}

/** Whether a later call may get the source of the records. */
export function mayPrecedeReceipt(use: CallUse): boolean {
  const { call, fn } = use;
  const { args: published = [] } = sourcesOfCalls(fn).get(call) ?? {};
  return callsAfter(use).some((later) => {
    const isSameCall = later.path.join() === call.path.join() || encloses(later.at, call.at);
    if (isSameCall || isLogging(later)) return false;
    if (!later.isDiscarded && !later.isAwaited) return false; // `return toResult(row)`

    const { args = [], receiver = [] } = sourcesOfCalls(fn).get(later) ?? {};
    return [...args, ...receiver].some((source) => published.includes(source));
  });
}

/** Whether a call is spelled like `saveCursor(id)` or `set('cursor', id)`. */
function maySavePosition({ path, args }: Call): boolean {
  const texts = args.flatMap(({ value }) => constantKeyOf(value) ?? []);
  return confirmationNamedBy(path, texts)?.kind === 'position';
}

/**
 * Whether a receipt may follow although the function passes the error on: in a `finally`, or when a caller's
 * loop calls it again and it moves a cursor.
 */
export const mayConfirmAfterRethrow = (use: CallUse): boolean =>
  hasFinally(use) || callsAfter(use).some(maySavePosition);
