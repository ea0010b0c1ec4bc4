/* Traces a list back to where it comes from, through the steps that keep it empty or not. */
import type { Call, Operand, Register, Variable } from '../../ir/instructions.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import { find, constantKeyOf, nodesOf, type Node } from '../../project/references.ts';

/** Where a list comes from. For `job.rows.map(toRecord)`, `root` is `job` and `keys` has `rows`. */
export interface Batch {
  /** A variable, or the instruction that computes the value. */
  readonly root: Variable | Node;
  readonly keys: readonly string[];
}

/** The methods whose result is taken to be empty only if their receiver is. */
const KEEPING_METHODS = /^(?:map|slice|splice|concat|sort|toSorted|reverse|toReversed|values|entries)$/;
/** The functions whose result is empty only if their first argument is. */
const KEEPING_FUNCTIONS = /^(?:Array\.from|Object\.(?:keys|values|entries)|Promise\.all|Set|Map)$/;
const MAX_DEPTH = 16;

/** The one value of a variable that is never reassigned. Undefined for a parameter or a constant. */
export function onlyValueOf(variable: Variable, { module }: Node): Node | undefined {
  const [write, ...others] = find(module, 'write', variable);
  return write?.code.op === 'write' && others.length === 0 ? write.sources.get(write.code.from) : undefined;
}

function inputOfCall(call: Call): Operand | undefined {
  if (KEEPING_FUNCTIONS.test(call.path.join('.'))) return call.args[0]?.value;
  if (!call.isMethod || !KEEPING_METHODS.test(calleeNameOf(call))) return undefined;
  const isLodash = call.path.length === 2 && call.path[0] === '_'; // as in `_.map(rows, toRecord)`
  return isLodash ? call.args[0]?.value : call.receiver;
}

/** The operand that is empty if the result of an instruction is. */
export function inputOf({ code }: Node): Operand | undefined {
  switch (code.op) {
    case 'move':
    case 'hasType':
    case 'await':
    case 'iterate':
      return code.from;
    case 'list':
      return code.items.length === 1 && code.items[0]?.isSpread ? code.items[0].value : undefined;
    case 'call':
      return inputOfCall(code);
    default:
      return undefined;
  }
}

/** The instruction that gives `rows` in `rows ?? []`. */
function beforeFallback(fallback: Node, register: Register): Node | undefined {
  const nodes = nodesOf(fallback.fn, fallback.module);
  return nodes
    .slice(0, nodes.indexOf(fallback))
    .findLast(({ code }) => code.op === 'move' && code.to === register);
}

/** The instruction that has the same list one step earlier, if any, and the keys under which it does. */
function previousOf(node: Node, keys: readonly string[]): [Node | undefined, readonly string[]] {
  const { code, sources } = node;
  if (code.op === 'read') return [onlyValueOf(code.variable, node), keys];
  // `byTopic[topic]` is taken to be the same list wherever it is written.
  if (code.op === 'load') return [sources.get(code.object), [constantKeyOf(code.key) ?? '[]', ...keys]];
  if (code.op === 'object') {
    const property = code.properties.findLast(
      ({ key }) => key !== undefined && constantKeyOf(key) === keys[0],
    );
    return [property && sources.get(property.value), keys.slice(1)];
  }
  if (code.op === 'move' && code.alternative) {
    // One side of `?:` says nothing about the other.
    return [code.alternative.isFallback ? beforeFallback(node, code.to) : undefined, keys];
  }
  return [sources.get(inputOf(node)), keys];
}

/** The origin of the list that an instruction's result is, or has under some keys. */
export function batchOf(node: Node, keys: readonly string[] = [], depth = 0): Batch {
  const [previous, previousKeys] = previousOf(node, keys);
  const here = { root: node.code.op === 'read' ? node.code.variable : node, keys };
  const batch = previous && depth < MAX_DEPTH ? batchOf(previous, previousKeys, depth + 1) : here;

  // In `(rows = await poll()).length`, a new list goes by the name of its variable.
  const assignment = node.users.find(({ code }) => code.op === 'write')?.code;
  const isReassigned = assignment?.op === 'write' && assignment.variable.writeCount > 1;
  return isReassigned && 'code' in batch.root ? { root: assignment.variable, keys } : batch;
}

/**
 * Whether a call is of a function of the same file that returns an element for each one of its first
 * argument:
 * `async function addCustomers(rows) { …; return rows.map(withCustomer); }`.
 */
function keepsFirstArgument({ code, module }: Node): boolean {
  const name = code.op === 'call' ? calleeNameOf(code) : undefined;
  const [fn, other] = module.functions.filter((candidate) => candidate.name === name);
  if (!fn || other) return false;

  const results = nodesOf(fn, module).flatMap((node) =>
    node.code.op === 'return' ? [...node.sources.values()] : [],
  );
  const isFirstParameter = ({ root, keys }: Batch): boolean =>
    keys.length === 0 && 'name' in root && root.name === fn.parameterNames[0];
  return results.length > 0 && results.every((result) => isFirstParameter(batchOf(result)));
}

/**
 * The lists that a batch was converted from: `rows` for `toRecords(rows)` and `rows.flatMap(split)`. Such a
 * call could return an empty list, but a caller that tests `rows` is taken to know that it does not.
 * `filter()` and an awaited query, such as `await findPending(tenants)`, are no conversions.
 */
export function convertedBatchesOf({ root, keys }: Batch): Batch[] {
  if (!('code' in root) || root.code.op !== 'call' || keys.length > 0) return [];
  const { code, sources } = root;
  if (calleeNameOf(code) === 'filter' || (code.isAwaited && !keepsFirstArgument(root))) return [];

  const input = sources.get(calleeNameOf(code) === 'flatMap' ? code.receiver : code.args[0]?.value);
  if (!input) return [];
  const converted = batchOf(input);
  return [converted, ...convertedBatchesOf(converted)];
}

export function isSameBatch(a: Batch, b: Batch): boolean {
  // Each method has its own variable for `this`, so those are compared by name.
  const isThis = ({ root }: Batch): boolean => 'name' in root && root.name === 'this';
  const hasSameRoot = a.root === b.root || (isThis(a) && isThis(b));
  return hasSameRoot && a.keys.join('.') === b.keys.join('.');
}
