/* Where the result of a call goes within its function, whatever the path. */
import { oncePer } from '../cache/memoize.js';
import type { Call, Instruction, InstructionOf, IrFunction, Register, Terminator } from './instructions.js';
import { operandsOf, targetOf } from './liveness.js';

type Code = Instruction | Terminator;

export const codeOf = oncePer(({ blocks }: IrFunction): readonly Code[] =>
  blocks.flatMap(({ instructions, terminator }) => [...instructions, terminator]),
);

const COPIES: ReadonlySet<Code['op']> = new Set(['move', 'read', 'write', 'hasType']);
const COMPUTATIONS: ReadonlySet<Code['op']> = new Set([...COPIES, 'prim', 'load', 'object', 'list', 'call']);

/**
 * The instructions at which a result ends up, through those for which `passesOn` holds. One whose own result is never read is such an end.
 * The code is read in source order, because statements reuse their temporary registers.
 */
function endsOf(call: Call, fn: IrFunction, passesOn: (code: Code) => boolean): Code[] {
  const all = codeOf(fn);
  const ends = new Set<Code>([call]);
  const holders = new Map<Register, Code>([[call.to, call]]);
  for (const code of all.slice(all.indexOf(call) + 1)) {
    const sources = operandsOf(code).flatMap((one) =>
      typeof one === 'number' ? (holders.get(one) ?? []) : [],
    );
    const target = targetOf(code);
    for (const source of sources) ends.delete(source);
    if (sources.length > 0) ends.add(code);
    if (target === undefined) continue;
    if (sources.length > 0 && passesOn(code)) holders.set(target, code);
    else if (code.op !== 'write') holders.delete(target);
    if (holders.size === 0) break;
  }
  return [...ends];
}

const isChaining = (code: Code): boolean =>
  code.op === 'call' && ['then', 'catch', 'finally'].includes(code.path.at(-1) ?? '');

/** Whether a call's result is treated as its caller's own outcome: it is returned, continued by a promise chain, or awaited and dropped. */
export const isPassedOn = oncePer((call: Call, fn: IrFunction): boolean =>
  endsOf(call, fn, ({ op }) => op === 'await' || COPIES.has(op)).every(
    (code) => code.op === 'return' || code.op === 'await' || isChaining(code),
  ),
);

/** Whether a call's result is used, and only to compute the arguments of calls that pass a test. */
export function onlyReaches(call: Call, fn: IrFunction, test: (receiver: Call) => boolean): boolean {
  const isAccepted = (code: Code): boolean => code !== call && code.op === 'call' && test(code);
  return endsOf(call, fn, (code) => COMPUTATIONS.has(code.op) && !isAccepted(code)).every(isAccepted);
}

/** The instructions of one kind in some functions. */
export const instructionsOf = <Op extends Instruction['op']>(
  functions: readonly IrFunction[],
  op: Op,
): InstructionOf<Op>[] =>
  functions.flatMap((fn) => codeOf(fn).filter((one): one is InstructionOf<Op> => one.op === op));
