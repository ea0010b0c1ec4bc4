/*
 * Finds where a program may use a member of a Kafka client, also in functions that are never executed. It
 * follows the receiver back to its origins, so `consumer.seek()` counts and a video player's `seek()` does
 * not.
 */
import { reachableFrom } from '../../../support/work-list.js';
import { looksLikeClient } from '../../domain/name-guesses.js';
import type { Machine } from '../../engine/machine.js';
import { resolveType } from '../../engine/shapes.js';
import type { IrFunction, Location, Operand } from '../../ir/instructions.js';
import { keyOf, nodesOf, type Node } from '../../project/references.js';

const ADDING: readonly (string | undefined)[] = ['push', 'unshift', 'add', 'set'];

/** The name of the variable, property, import or function that an instruction reads. */
function nameReadBy({ code }: Node): string | undefined {
  if (code.op === 'call') return code.path.at(-1);
  if (code.op === 'load') return keyOf(code.key);
  if (code.op === 'read') return code.variable.name;
  return code.op === 'import' || code.op === 'global' ? code.name : undefined;
}

/** The operands that an instruction stores under a name: `a.name = b`, `{ name: b }` or `name.push(b)`. */
function storedUnder(name: string | undefined, { code }: Node): Operand[] {
  if (name === undefined) return [];
  if (code.op === 'store') return keyOf(code.key) === name ? [code.from] : [];
  if (code.op === 'object') {
    return code.properties.flatMap(({ key, value }) => (keyOf(key) === name ? value : []));
  }
  const isAdding = code.op === 'call' && code.path.at(-2) === name && ADDING.includes(code.path.at(-1));
  return isAdding ? code.args.map(({ value }) => value) : [];
}

/** The operand from which a call may fill a parameter: its argument, or `all` in `all.every(fn)`. */
function passedTo(fn: IrFunction, index: number, { code, sources }: Node): Operand[] {
  if (code.op !== 'call') return [];
  if (code.path.at(-1) === fn.name) return code.args.slice(index, index + 1).map(({ value }) => value);
  const isCallback = code.args.some(({ value, at }) => {
    const source = sources.get(value);
    return at === fn.at || (source && fn.name !== undefined && nameReadBy(source) === fn.name);
  });
  return isCallback ? [code.receiver] : [];
}

/** The instructions from which the value of another may come. */
function originsOf(node: Node, all: readonly Node[]): Node[] {
  const { code, fn, sources } = node;
  const operands = (pick: (other: Node) => Operand[]): Node[] =>
    all.flatMap((other) => pick(other).flatMap((operand) => other.sources.get(operand) ?? []));
  const stored = operands((other) => storedUnder(nameReadBy(node), other));
  switch (code.op) {
    case 'read':
      return [
        ...stored,
        ...all.filter((other) => other.code.op === 'write' && other.code.variable === code.variable),
      ];
    case 'closure':
      return all.filter((other) => other.fn === code.fn && other.code.op === 'return');
    case 'call':
      return [...stored, ...[code.receiver, code.callee].flatMap((operand) => sources.get(operand) ?? [])];
    default: {
      const index = fn.parameters.findIndex((register) => 'from' in code && register === code.from);
      return [
        ...stored,
        ...sources.values(),
        ...(index < 0 ? [] : operands((other) => passedTo(fn, index, other))),
      ];
    }
  }
}

function mayBeClient(m: Machine, node: Node): boolean {
  const { code, module } = node;
  if (looksLikeClient(nameReadBy(node) ?? '')) return true;
  if (code.op === 'hasType') return resolveType(m, module, code.type)?.is === 'client';
  if (code.op !== 'import') return false;
  const target = m.project.resolve(code.specifier, module.file);
  return (
    m.host.importModule(code.specifier, module.file) !== undefined ||
    (target.kind === 'file' && m.project.reachesClient(target.file, code.name))
  );
}

/**
 * The first place at which one of these members is read or called on what may be a client's value.
 *
 * @param functions - Where to look. By default, in all the files that have been loaded.
 */
export function useOfClientMember(
  m: Machine,
  members: readonly string[],
  functions?: readonly IrFunction[],
): Location | undefined {
  const modules = m.project.files.flatMap((file) => m.project.moduleOf(file) ?? []);
  if (!modules.some(({ main }) => members.some((name) => main.names.has(name)))) return undefined;
  const all = modules.flatMap((module) => module.functions.flatMap((fn) => nodesOf(fn, module)));
  for (const node of all) {
    const { code, fn, sources } = node;
    if (code.op !== 'load' && code.op !== 'call') continue;
    if (!members.includes(nameReadBy(node) ?? '') || functions?.includes(fn) === false) continue;
    const owner = sources.get(code.op === 'load' ? code.object : code.isMethod ? code.receiver : code.callee);
    const origins = reachableFrom(owner ? [owner] : [], (origin) => originsOf(origin, all));
    if ([...origins].some((origin) => mayBeClient(m, origin))) return code.at;
  }
  return undefined;
}
