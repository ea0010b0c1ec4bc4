/*
 * Decides whether the callers of a function rule out that the list of one of its loops is empty:
 *
 *   if (rows.length > 0) await save(rows);    // does
 *   await save([row]);                        // does
 *   if (tenants.length > 0) await save(rows); // does not
 *
 * The callers may be in files that the engine does not run, so this reads their code.
 */
import { oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import type { Block, IrFunction, IrModule, Operand } from '../../ir/instructions.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { successorsOf } from '../../ir/liveness.ts';
import { find, constantKeyOf, nodesOf, type Node } from '../../project/references.ts';
import type { Project } from '../../selection/project.ts';
import { batchOf, convertedBatchesOf, inputOf, isSameBatch, onlyValueOf, type Batch } from './batches.ts';
import { isExit } from '../calls/reached-code.ts';

const COMPARISONS: Readonly<Record<string, (left: number, right: number) => boolean>> = {
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  '==': (left, right) => left === right,
  '===': (left, right) => left === right,
  case: (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '!==': (left, right) => left !== right,
};

const isSize = (key: Operand): boolean => constantKeyOf(key) === 'length' || constantKeyOf(key) === 'size';

const isBatch = (node: Node | undefined, batch: Batch): boolean =>
  node !== undefined && isSameBatch(batchOf(node), batch);

/** The outcome of `!` or of a comparison, if an empty batch decides it. */
function operationIfEmpty(node: Node, batch: Batch): boolean | undefined {
  const { code, sources } = node;
  if (code.op !== 'prim') return undefined;
  const known = code.args.map((operand) => valueIfEmpty(sources.get(operand), batch));
  if (known.every((value) => value === undefined)) return undefined; // no operand is about the batch
  if (code.operator === '!') return !known[0];
  // An unknown limit or index, as in `rows.length >= limit` and `index < rows.length`, counts as 1.
  const [left = NaN, right = NaN] = code.args.map((operand, index) =>
    Number(known[index] ?? (typeof operand === 'object' ? operand.constant : 1)),
  );
  return COMPARISONS[code.operator]?.(left, right);
}

/** The result of an instruction, if it tests the size of a batch and that is empty. */
function valueIfEmpty(node: Node | undefined, batch: Batch): number | boolean | undefined {
  if (!node) return undefined;
  const { code, sources, fn } = node;
  switch (code.op) {
    case 'move':
    case 'hasType':
      return valueIfEmpty(sources.get(code.from), batch);
    case 'read': {
      // As in `const count = rows.length`. Following only earlier code ends the recursion.
      const value = onlyValueOf(code.variable, node);
      const isEarlier = value?.fn === fn && 'at' in value.code && value.code.at.end <= code.at.start;
      return isEarlier ? valueIfEmpty(value, batch) : undefined;
    }
    case 'load':
      return isSize(code.key) && isBatch(sources.get(code.object), batch) ? 0 : undefined;
    case 'call': {
      const subject = sources.get(code.args[0]?.value ?? code.receiver);
      if (!isBatch(subject, batch)) return undefined;
      if (calleeNameOf(code) === 'size') return 0;
      return calleeNameOf(code) === 'isEmpty' ? true : undefined;
    }
    default:
      return operationIfEmpty(node, batch);
  }
}

/** The blocks that may follow a block while a batch is empty. */
function successorsIfEmpty(block: Block, nodes: readonly Node[], batch: Batch): readonly Block[] {
  const { terminator } = block;
  if (terminator.op !== 'branch') return successorsOf(block);
  const test = nodes.find(({ code }) => code === terminator)?.sources.get(terminator.test);
  // An empty list is truthy, as in `if (rows && rows.length === 0)`.
  const outcome = isBatch(test, batch) || valueIfEmpty(test, batch);
  if (outcome === undefined) return [terminator.yes, terminator.no];
  return [outcome ? terminator.yes : terminator.no];
}

/** Whether the tests of a batch's size keep its function from reaching a call while it is empty. */
function isBehindTest(call: Node, batch: Batch, reassignments: readonly Node[]): boolean {
  const { fn, module } = call;
  const nodes = nodesOf(fn, module);
  const exits = nodes.filter((node) => node.code.op === 'call' && isExit(node));
  const has = (block: Block, { code }: Node): boolean =>
    block.instructions.some((instruction) => instruction === code);
  const successorsOf = (block: Block): readonly Block[] => {
    if (exits.some((exit) => has(block, exit))) return []; // the process exits here
    const next = successorsIfEmpty(block, nodes, batch);
    return block.handler ? [...next, block.handler] : next;
  };

  // An earlier test says nothing about the new value in `rows = rows.filter(isValid)`, so the search
  // starts again at each such assignment.
  const starts = fn.blocks.flatMap((block, index) => {
    const assignment = reassignments.find((write) => has(block, write));
    if (index === 0) return [block]; // the start of the function
    if (!assignment) return [];
    const followsCall = has(block, call) && nodes.indexOf(assignment) > nodes.indexOf(call);
    return followsCall ? successorsOf(block) : [block];
  });
  const reachedIfEmpty = [...reachableFrom(starts, successorsOf)];
  return !reachedIfEmpty.some((block) => has(block, call));
}

/** Whether a list is a literal with an element, or one of the parts that `chunk(rows, 100)` gives. */
function isNeverEmpty({ root, keys }: Batch): boolean {
  if (!('code' in root) || keys.length > 0) return false;
  const { code, sources } = root;
  if (code.op === 'list') return code.items.some(({ isSpread }) => !isSpread);
  const iterator = code.op === 'next' ? sources.get(code.iterator) : undefined;
  const parts = iterator && batchOf(iterator).root;
  return !!parts && 'code' in parts && parts.code.op === 'call' && calleeNameOf(parts.code) === 'chunk';
}

/** The list of the loop that ends at a block: that of a `for…of`, or the one whose size the loop tests. */
function batchOfLoop(done: Block, fn: IrFunction, module: IrModule): Batch | undefined {
  for (const { code, sources } of nodesOf(fn, module)) {
    const iterator = code.op === 'next' && code.done === done ? sources.get(code.iterator) : undefined;
    if (iterator) return batchOf(iterator);
    const test = code.op === 'branch' && code.loopExit === done ? sources.get(code.test) : undefined;
    const operands = test ? [test, ...test.sources.values()].map((node) => batchOf(node)) : [];
    const size = operands.find(({ keys }) => isSize({ constant: keys.at(-1) }));
    if (size) return { root: size.root, keys: size.keys.slice(0, -1) };
  }
  return undefined;
}

/** The argument of `fn` that holds a batch, and the keys under which it does. The index is -1 for none. */
function parameterOf({ root, keys }: Batch, fn: IrFunction): { index: number; keys: readonly string[] } {
  if (!('code' in root)) return { index: fn.parameterNames.indexOf(root.name), keys };
  const { code } = root;
  const indexOf = (operand: Operand): number => fn.parameters.findIndex((register) => register === operand);
  // The instruction that takes a parameter has no source: a `load` for `{ rows }`, or else a copy.
  if (code.op === 'load') {
    return { index: indexOf(code.object), keys: [constantKeyOf(code.key) ?? '', ...keys] };
  }
  return { index: 'from' in code ? indexOf(code.from) : -1, keys };
}

/** The assignments that give the variable in an argument another list. `rows = rows.sort()` is none. */
function reassignmentsOf(argument: Node): Node[] {
  const { code, fn, module } = argument;
  if (code.op !== 'read' || code.variable.writeCount < 2) return [];
  const isDerived = (value: Node): boolean => {
    const input = value.sources.get(inputOf(value));
    return input !== undefined && batchOf(input).root === code.variable;
  };
  return find(module, 'write', code.variable).filter(
    (write) => write.fn === fn && ![...write.sources.values()].some(isDerived),
  );
}

/** Whether a call of `fn` rules out that a batch of `fn` is empty. */
function isGuarded(call: Node, batch: Batch, fn: IrFunction): boolean {
  const { index, keys } = parameterOf(batch, fn);
  // The caller may test a list that it shares with the function, such as `this.buffer`.
  if (index < 0) return isBehindTest(call, batch, []);
  const argument = call.code.op === 'call' && call.sources.get(call.code.args[index]?.value);
  if (!argument) return false;
  const passed = batchOf(argument, keys);
  if (isNeverEmpty(passed)) return true;

  const reassignments = reassignmentsOf(argument);
  return [passed, ...convertedBatchesOf(passed)].some((tested) => isBehindTest(call, tested, reassignments));
}

const guardsOf = oncePer((project: Project) =>
  oncePer((done: Block, fn: IrFunction): boolean => {
    const { name, at } = fn;
    const home = project.moduleOf(at.file);
    const batch = home && batchOfLoop(done, fn, home);
    if (!batch || name === undefined) return false;
    const calls = project
      .modulesNear(at.file, name)
      .flatMap((module) => module.functions.flatMap((caller) => nodesOf(caller, module)))
      .filter(({ code }) => code.op === 'call' && calleeNameOf(code) === name);
    return calls.length > 0 && calls.every((call) => isGuarded(call, batch, fn));
  }),
);

/**
 * Whether a function has callers, and each of their calls rules out that the list of a loop is empty.
 *
 * @param done - The block that follows the loop.
 */
export const isGuardedByCallers = (done: Block, fn: IrFunction, project: Project): boolean =>
  guardsOf(project)(done, fn);
