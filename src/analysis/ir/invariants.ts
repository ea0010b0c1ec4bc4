/* What the engine assumes of every lowered function. */
import { failInvariant } from '../../support/invariant.ts';
import {
  EXCEPTION,
  RECEIVER,
  REST,
  type Block,
  type IrFunction,
  type IrModule,
  type Operand,
  type Variable,
} from './instructions.ts';
import { liveRegisters, operandsOf, successorsOf, assignedRegisterOf } from './liveness.ts';

function problemInEdges(block: Block, { blocks }: IrFunction): string | undefined {
  const { index, terminator, handler } = block;
  for (const successor of successorsOf(block)) {
    if (blocks[successor.index] !== successor) return 'has a successor outside its function';
    if (terminator.op !== 'repeat' && successor.index <= index) return 'leads backwards without `repeat`';
    if (terminator.op === 'repeat' && (!successor.isLoopHeader || successor.index > index)) {
      return 'repeats a block that is not an earlier loop header';
    }
  }
  if (!handler) return undefined;
  if (blocks[handler.index] !== handler || handler.index <= index) {
    return 'has a handler that is not a later block of its function';
  }
  return handler.instructions[0]?.op === 'catch'
    ? undefined
    : 'has a handler that does not start with `catch`';
}

const isOutOfRange = (operand: Operand | undefined, { registerCount }: IrFunction): boolean =>
  typeof operand === 'number' && (operand < 0 || operand >= registerCount);

const isInReach = (variable: Variable, fn: IrFunction): boolean =>
  variable.depth === fn.depth || (variable.isCaptured && fn.captures.has(variable));

function problemInCode({ instructions, terminator }: Block, fn: IrFunction): string | undefined {
  for (const code of [...instructions, terminator]) {
    const operands = [...operandsOf(code), assignedRegisterOf(code)];
    if (operands.some((operand) => isOutOfRange(operand, fn))) return 'uses a register that is out of range';
    if ((code.op === 'call' || code.op === 'await') && code !== instructions.at(-1)) {
      return 'continues after a call or `await`';
    }
    if ((code.op === 'read' || code.op === 'write') && !isInReach(code.variable, fn)) {
      return 'uses an outer variable that is not captured';
    }
  }
  return undefined;
}

/**
 * Whether some path reads a temporary before it is assigned. A variable may be read first: it is `undefined`
 * then.
 */
function readsUnassignedTemporary(fn: IrFunction, entry: Block): boolean {
  const allowed = new Set([RECEIVER, REST, EXCEPTION, ...fn.parameters]);
  for (const { instructions } of fn.blocks) {
    for (const code of instructions) if (code.op === 'read') allowed.add(code.variable.register);
  }
  return liveRegisters(entry, fn).some((register) => !allowed.has(register));
}

function assertValidFunction(fn: IrFunction): void {
  for (const [index, block] of fn.blocks.entries()) {
    const problem =
      block.index === index ? (problemInEdges(block, fn) ?? problemInCode(block, fn)) : 'has the wrong index';
    if (problem) failInvariant(`block ${index} ${problem}`, fn.at);
  }
  const [entry] = fn.blocks;
  if (entry && readsUnassignedTemporary(fn, entry)) {
    failInvariant('a temporary is read before it is assigned', fn.at);
  }
}

export function assertValidModule({ functions }: IrModule): void {
  for (const fn of functions) assertValidFunction(fn);
}
