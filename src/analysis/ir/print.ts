/*
 * Prints the IR for people. `%n` is a register, `@n` a function of the module and `bn` a block of the
 * function. Names and strings from the source are quoted, so that each instruction takes one line.
 */
import { reachableFrom } from '../../support/work-list.ts';
import type { Block, Instruction, IrFunction, IrModule, Operand, Terminator } from './instructions.ts';
import { operandsOf, successorsOf, assignedRegisterOf } from './liveness.ts';

type Code = Instruction | Terminator;

function printOperand(operand: Operand): string {
  if (typeof operand === 'number') return `%${operand}`;
  const { constant } = operand;
  return typeof constant === 'string' ? JSON.stringify(constant) : String(constant);
}

const label = ({ index }: Block): string => `b${index}`;

/** What an instruction says apart from its operands. `^` marks the variable of an outer function. */
function detailOf(code: Code, fn: IrFunction, module: IrModule): string {
  if ('variable' in code) return '^'.repeat(fn.depth - code.variable.depth) + code.variable.name;
  if ('operator' in code) return code.operator;
  switch (code.op) {
    case 'token':
      return String(code.index);
    case 'global':
      return code.name;
    case 'import':
      return JSON.stringify([code.specifier, code.name ?? '*']);
    case 'closure':
      return `@${module.functions.indexOf(code.fn)}`;
    case 'call':
      return code.form === 'call' ? '' : code.form;
    case 'catch':
      return code.isFinally ? 'finally' : '';
    default:
      return '';
  }
}

function printBlock(block: Block, fn: IrFunction, module: IrModule): string[] {
  const { instructions, terminator, handler, isLoopHeader } = block;
  const lines = [...instructions, terminator].map((code) => {
    const target = assignedRegisterOf(code);
    const operands = operandsOf(code)
      .filter((operand) => operand !== undefined)
      .map(printOperand);
    const successors = code === terminator ? successorsOf(block).map(label) : [];
    const parts = [code.op, detailOf(code, fn, module), [...operands, ...successors].join(', ')];
    const line = ('at' in code ? String(code.at.line) : '').padStart(6);
    return `${line}  ${target === undefined ? '' : `%${target} = `}${parts.filter(Boolean).join(' ')}`;
  });
  return [
    `  ${label(block)}${isLoopHeader ? ' loop' : ''}${handler ? ` (on throw ${label(handler)})` : ''}:`,
    ...lines,
  ];
}

/**
 * A function of a module, without its inner functions. Each instruction follows the number of its source
 * line.
 */
export function printFunction(fn: IrFunction, module: IrModule): string {
  const { name, kind, isAsync, isGenerator, parameters, blocks, at } = fn;
  const quotedName = name === undefined ? '' : ` ${JSON.stringify(name)}`;
  const head = `${isAsync ? 'async ' : ''}${kind}${isGenerator ? '*' : ''}${quotedName}`;
  // Lowering leaves a block after each jump, which nothing leads to.
  const reached = reachableFrom(blocks.slice(0, 1), (block) =>
    successorsOf(block).concat(block.handler ?? []),
  );
  return [
    `@${module.functions.indexOf(fn)} ${head}(${parameters.map(printOperand).join(', ')}), line ${at.line}`,
    ...blocks.filter((block) => reached.has(block)).flatMap((block) => printBlock(block, fn, module)),
  ].join('\n');
}

/** Every function of a module, the top level first. */
export const printModule = (module: IrModule): string =>
  module.functions.map((fn) => printFunction(fn, module)).join('\n\n');
