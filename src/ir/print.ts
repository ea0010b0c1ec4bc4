/*
 * Prints the IR for people. `%n` is a register, `@n` a function of the module and `bn` a block of the function. Names and strings from the
 * source are quoted unless they are plain identifiers, so that each instruction takes one line.
 */
import {
  RECEIVER,
  REST,
  type Block,
  type Call,
  type Instruction,
  type IrFunction,
  type IrModule,
  type Item,
  type Operand,
  type Property,
  type Terminator,
  type Variable,
} from './instructions.js';
import { successorsOf } from './liveness.js';
import type { TypeExpression } from './type-expression.js';

const printName = (name: string): string =>
  /^#?[\p{L}_$][\p{L}\p{N}_$]*$/u.test(name) ? name : JSON.stringify(name);

function printOperand(operand: Operand): string {
  if (typeof operand === 'number') return operand === RECEIVER ? 'this' : `%${operand}`;
  const { constant } = operand;
  if (typeof constant === 'bigint') return `${constant}n`;
  return typeof constant === 'string' ? JSON.stringify(constant) : String(constant);
}

const printItems = (items: readonly Item[]): string =>
  items.map(({ value, isSpread }) => (isSpread ? '...' : '') + printOperand(value)).join(', ');

/** The name of a constant key, if it can follow a dot. */
function plainKey(key: Operand): string | undefined {
  const name = typeof key === 'object' ? key.constant : undefined;
  return typeof name === 'string' && printName(name) === name ? name : undefined;
}

function printMember(object: Operand, key: Operand): string {
  const name = plainKey(key);
  return printOperand(object) + (name === undefined ? `[${printOperand(key)}]` : `.${name}`);
}

const printProperty = ({ key, value }: Property): string =>
  (key === undefined ? '...' : `${plainKey(key) ?? `[${printOperand(key)}]`}: `) + printOperand(value);

const printPrototype = (prototype: Operand | undefined): string =>
  prototype === undefined ? '' : ` prototype ${printOperand(prototype)}`;

/** The register tells apart the variables of a function that have one name. */
const printVariable = ({ name, register, depth }: Variable, fn: IrFunction): string =>
  `${'^'.repeat(fn.depth - depth)}${printName(name)}%${register}`;

function printCall({ form, callee, isMethod, receiver, args, isOptional }: Call): string {
  const target = isMethod ? printMember(receiver, callee) : printOperand(callee);
  return `${form} ${target}${isOptional ? '?.' : ''}(${printItems(args)})`;
}

const printType = (type: TypeExpression): string =>
  type.is === 'name' ? type.path.map(printName).join('.') : `<${type.is}>`;

type Producing = Exclude<Instruction, { op: 'write' | 'store' }>;

function printValue(code: Producing, fn: IrFunction, module: IrModule): string {
  switch (code.op) {
    case 'move':
      return printOperand(code.from);
    case 'token':
      return `token ${code.index}`;
    case 'read':
      return `read ${printVariable(code.variable, fn)}`;
    case 'global':
      return `global ${printName(code.name)}`;
    case 'import':
      return `import ${code.name === undefined ? '*' : printName(code.name)} from ${JSON.stringify(code.specifier)}`;
    case 'load':
      return printMember(code.object, code.key);
    case 'object':
      return `{${code.properties.map(printProperty).join(', ')}}${printPrototype(code.prototype)}`;
    case 'list':
      return `[${printItems(code.items)}]`;
    case 'closure':
      return `closure @${module.functions.indexOf(code.fn)}${printPrototype(code.prototype)}`;
    case 'prim':
      return `${code.operator}(${code.args.map(printOperand).join(', ')})`;
    case 'step':
      return `step ${printOperand(code.from)} ${code.operator} ${printOperand(code.by)}`;
    case 'call':
      return printCall(code);
    case 'hasType':
      return `hasType ${printOperand(code.from)} ${printType(code.type)}`;
    case 'await':
    case 'iterate':
      return `${code.op} ${printOperand(code.from)}`;
    case 'catch':
      return code.isFinally ? 'catch finally' : 'catch';
  }
}

function printInstruction(code: Instruction, fn: IrFunction, module: IrModule): string {
  if (code.op === 'write') return `write ${printVariable(code.variable, fn)} = ${printOperand(code.from)}`;
  if (code.op === 'store') return `${printMember(code.object, code.key)} = ${printOperand(code.from)}`;
  return `%${code.to} = ${printValue(code, fn, module)}`;
}

const label = ({ index }: Block): string => `b${index}`;

function printTerminator(code: Terminator): string {
  switch (code.op) {
    case 'jump':
    case 'repeat':
      return `${code.op} ${label(code.target)}`;
    case 'branch':
      return `branch ${printOperand(code.test)} ? ${label(code.yes)} : ${label(code.no)}`;
    case 'next':
      return `%${code.to} = next %${code.iterator} ? ${label(code.body)} : ${label(code.done)}`;
    case 'resume':
      return `resume %${code.token} [${code.targets.map(label).join(', ')}]`;
    case 'return':
      return `return ${printOperand(code.value)}`;
    case 'throw':
      return `${code.isRethrow ? 'rethrow' : 'throw'} ${printOperand(code.value)}`;
    case 'unreachable':
      return 'unreachable';
  }
}

function printBlock(block: Block, fn: IrFunction, module: IrModule): string[] {
  const { instructions, terminator, handler, isLoopHeader } = block;
  const lineOf = (code: Instruction | Terminator, text: string): string =>
    `${('at' in code ? String(code.at.line) : '').padStart(6)}  ${text}`;
  return [
    `  ${label(block)}${isLoopHeader ? ' loop' : ''}${handler ? ` (on throw ${label(handler)})` : ''}:`,
    ...instructions.map((code) => lineOf(code, printInstruction(code, fn, module))),
    lineOf(terminator, printTerminator(terminator)),
  ];
}

/** Lowering leaves a block after each jump, which nothing leads to. */
function reachableBlocks({ blocks }: IrFunction): Block[] {
  const reached = new Set(blocks.slice(0, 1));
  for (const block of reached)
    for (const next of [...successorsOf(block), block.handler]) if (next) reached.add(next);
  return blocks.filter((block) => reached.has(block));
}

/** A function of a module, without its inner functions. Each instruction follows the number of its source line; `^` marks an outer variable. */
export function printFunction(fn: IrFunction, module: IrModule): string {
  const { name, kind, isAsync, isGenerator, parameters, restIndex, at } = fn;
  const list = [...parameters.map(printOperand), ...(restIndex === undefined ? [] : [`...%${REST}`])];
  const head = `${isAsync ? 'async ' : ''}${kind}${isGenerator ? '*' : ''}${name === undefined ? '' : ` ${printName(name)}`}`;
  return [
    `@${module.functions.indexOf(fn)} ${head}(${list.join(', ')}), line ${at.line}`,
    ...reachableBlocks(fn).flatMap((block) => printBlock(block, fn, module)),
  ].join('\n');
}

/** Every function of a module, the top level first. */
export const printModule = (module: IrModule): string =>
  module.functions.map((fn) => printFunction(fn, module)).join('\n\n');
