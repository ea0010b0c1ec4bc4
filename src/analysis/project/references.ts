/*
 * Finds where a value is defined and where it is used, whatever the path. It follows variables, properties,
 * function results and exports, and gives up on anything else, such as an argument of a call.
 */
import { oncePer } from '../../support/memoize.ts';
import type { Instruction, IrFunction, IrModule, Operand, Terminator, Variable } from '../ir/instructions.ts';
import { operandsOf } from '../ir/liveness.ts';
import { allInstructionsOf } from '../ir/uses.ts';
import type { ProjectModules } from './project.ts';

/** An instruction, linked to those that compute its operands and those that use its result. */
export interface Node {
  readonly code: Instruction | Terminator;
  readonly fn: IrFunction;
  readonly module: IrModule;
  readonly sources: Map<Operand | undefined, Node>;
  readonly users: Node[];
  /**
   * It is the left side of a test with a constant default, as in `count ?? 0`. That test is its first user.
   */
  hasDefault?: true;
}

export const constantKeyOf = (operand: Operand | undefined): string | undefined =>
  typeof operand === 'object' ? String(operand.constant) : undefined;

/** Statements reuse their registers, so an operand comes from the last instruction that assigned it. */
export const nodesOf = oncePer((fn: IrFunction, module: IrModule): Node[] => {
  const latest = new Map<Operand | undefined, Node>();
  return allInstructionsOf(fn).map((code) => {
    const node: Node = { code, fn, module, sources: new Map(), users: [] };
    for (const operand of code.op === 'read' ? [] : operandsOf(code)) {
      const source = latest.get(operand);
      if (source) node.sources.set(operand, source);
      source?.users.push(node);
    }
    const earlier = 'to' in code ? latest.get(code.to) : undefined;
    // Moving the constant of `count ?? 0` does not replace `count` as the source of the register.
    if (earlier && code.op === 'move' && code.alternative?.isFallback && typeof code.from === 'object') {
      earlier.hasDefault = true;
    } else if ('to' in code) {
      latest.set(code.to, node);
    }
    return node;
  });
});

type Subject = Variable | IrFunction | string;

const indexOf = oncePer((module: IrModule): Map<Subject | undefined, Node[]> => {
  const index = new Map<Subject | undefined, Node[]>();
  for (const node of module.functions.flatMap((fn) => nodesOf(fn, module))) {
    const { code } = node;
    if ('variable' in code) index.getOrInsert(code.variable, []).push(node);
    else if ('key' in code) index.getOrInsert(constantKeyOf(code.key), []).push(node);
    else if (code.op === 'closure') index.getOrInsert(code.fn, []).push(node);
    else if (code.op === 'import') index.getOrInsert('import', []).push(node);
  }
  return index;
});

/** The instructions of one kind that mention a variable, a function or a key. Imports are under `import`. */
export const find = (module: IrModule, op: Node['code']['op'], subject: Subject | undefined): Node[] =>
  (indexOf(module).get(subject) ?? []).filter(({ code }) => code.op === op);

/** The object literal, or the prototype of the class, that has a function as a method or constructor. */
const ownerOf = (module: IrModule, fn: IrFunction | undefined): Node | undefined =>
  fn?.kind === 'arrow'
    ? ownerOf(module, fn.parent)
    : find(module, 'closure', fn)[0]?.users.find(({ code }) => code.op === 'object');

const isThis = (node: Node | undefined): boolean =>
  node?.code.op === 'read' && node.code.variable.name === 'this';

const assignedBy = (assignments: readonly Node[]): (Node | undefined)[] =>
  assignments.flatMap(({ code, sources }) =>
    'from' in code && typeof code.from === 'number' ? [sources.get(code.from)] : [],
  );

/** The key that stands for the result of a function, or for an instance of a class. */
export const RESULT = '()';

/** The result of `node`, which holds the value in question under `keys`: `['events']` for `{ events }`. */
export interface Holder {
  readonly node: Node;
  readonly keys: readonly string[];
}

/** The next holders of a value. Undefined if it may get to code that cannot be followed. */
export type NextHolders = readonly Holder[] | undefined;

const holding = (nodes: readonly Node[], keys: readonly string[]): Holder[] =>
  nodes.map((node) => ({ node, keys }));

const all = (flows: readonly NextHolders[]): NextHolders =>
  flows.every((flow) => flow !== undefined) ? flows.flat() : undefined;

/**
 * The next holders after an instruction reads a member of a holder or calls it. For a value under
 * `['events']`, `bus.events` is one, and `bus.name` is none. `use` if the instruction does something else.
 */
function partsTakenBy(user: Node, { node, keys }: Holder): NextHolders | 'use' {
  const { code, sources } = user;
  const [first, ...rest] = keys;
  // Without keys, the holder is the value itself.
  if (first === undefined) return 'use';
  if (code.op === 'load' && constantKeyOf(code.key)) {
    return constantKeyOf(code.key) === first ? holding([user], rest) : [];
  }

  if (code.op !== 'call' || code.args.some(({ value }) => sources.get(value) === node)) return 'use';
  if (sources.get(code.callee) === node) return holding([user], rest);

  // The holder is the receiver of a method.
  const method = constantKeyOf(code.callee);
  if (first === RESULT || method === undefined || method === 'then') return 'use';
  // What the holder's methods do with the value is found through their `this`.
  return method === first ? holding([user], rest.slice(1)) : [];
}

const MAX_DEPTH = 16;
const MAX_HOLDERS = 500;

export class References {
  /** The use at which `escapes` last gave up. */
  lastEscape: Node | undefined;

  private readonly project: ProjectModules;
  private readonly crossesFiles: boolean;
  private readonly ignoresUnusedExports: boolean;

  /**
   * @param crossesFiles - If false, an imported value is unknown and an exported one escapes.
   * @param ignoresUnusedExports - If true, an export that no file of the workspace uses does not escape.
   */
  constructor(project: ProjectModules, crossesFiles: boolean, ignoresUnusedExports = false) {
    this.project = project;
    this.crossesFiles = crossesFiles;
    this.ignoresUnusedExports = ignoresUnusedExports;
  }

  #fileOf(specifier: string, { file }: IrModule): string | undefined {
    const target = this.project.resolve(specifier, file);
    return target.kind === 'file' ? target.file : undefined;
  }

  /**
   * The one instruction that creates a value: a literal, a function, a library's call, a global or the import
   * of a package. The prototype of a class stands for its instances.
   */
  definitionOf(node: Node | undefined, depth = 0): Node | undefined {
    if (!node || depth > MAX_DEPTH) return undefined;
    const { code, module, sources } = node;
    const only = (nodes: readonly (Node | undefined)[]): Node | undefined =>
      this.#definitionOfOnly(nodes, depth);
    switch (code.op) {
      case 'await':
      case 'hasType':
        return only([sources.get(code.from)]);
      case 'read':
        return isThis(node)
          ? ownerOf(module, node.fn)
          : only(assignedBy(find(module, 'write', code.variable)));
      case 'load': {
        const owner = only([sources.get(code.object)]);
        const isLibrary = owner?.code.op === 'import' || owner?.code.op === 'global';
        return isLibrary ? owner : this.#definitionOfProperty(owner, constantKeyOf(code.key), depth);
      }
      case 'call': {
        const callee = code.form === 'new' ? only([sources.get(code.callee)]) : undefined;
        return callee?.code.op === 'closure' ? ownerOf(callee.module, callee.code.fn) : node;
      }
      case 'import': {
        const file = this.#fileOf(code.specifier, module);
        return file === undefined ? node : this.#definitionOfExport(file, code.name, depth);
      }
      default:
        return node;
    }
  }

  /** A value with several sources, such as a variable that is assigned twice, has no single definition. */
  #definitionOfOnly(sources: readonly (Node | undefined)[], depth: number): Node | undefined {
    return sources.length === 1 ? this.definitionOf(sources[0], depth + 1) : undefined;
  }

  #definitionOfProperty(owner: Node | undefined, name: string | undefined, depth: number): Node | undefined {
    if (owner?.code.op !== 'object' || name === undefined) return undefined;
    const properties = owner.code.properties.filter(({ key }) => constantKeyOf(key) === name);
    const inLiteral = properties.flatMap(({ value }) => owner.sources.get(value) ?? []);
    const stored = assignedBy(find(owner.module, 'store', name));
    return this.#definitionOfOnly([...inLiteral, ...stored], depth);
  }

  #definitionOfExport(file: string, name: string | undefined, depth: number): Node | undefined {
    const target = this.crossesFiles ? this.project.load(file) : undefined;
    if (!target) return undefined;
    // A file without ES exports is CommonJS, whose exports are the properties of `exports`.
    const local = target.exports.size > 0 ? target.exports.get(name ?? '') : 'exports';
    if (typeof local !== 'string') return undefined;

    const stores = find(target, 'store', 'exports');
    const assignments = stores.length > 0 ? stores : find(target, 'write', target.variables.get(local));
    const value = this.#definitionOfOnly(assignedBy(assignments), depth);
    const isProperty = local === 'exports' && name && name !== 'default';
    return isProperty ? this.#definitionOfProperty(value, name, depth) : value;
  }

  /** The first holders of a definition. For an object, they include `this` in its methods. */
  holdersOf(node: Node | undefined, keys: readonly string[]): NextHolders {
    if (node?.code.op !== 'object') return node && [{ node, keys }];
    const { code, module, sources } = node;
    const methods = module.functions.filter((fn) => ownerOf(module, fn) === node);
    const selves = holding(methods.flatMap((fn) => nodesOf(fn, module)).filter(isThis), keys);
    // Only the prototype of a class has `types`.
    if (!code.types) return [{ node, keys }, ...selves];

    // A container may inject an instance of a decorated class anywhere, and a base class may read any field.
    const isOpen = methods.some((fn) => fn.decorators.length > 0) || (code.prototype && keys.length > 0);
    // The first property of a class's prototype is its constructor.
    const constructor = sources.get(code.properties[0]?.value);
    return constructor && !isOpen ? [{ node: constructor, keys: [RESULT, ...keys] }, ...selves] : undefined;
  }

  /** The holders of an exported value in the files that import it. */
  #importsOf(module: IrModule, keys: readonly string[]): NextHolders {
    if (this.ignoresUnusedExports && !this.project.mayImport(module.file, keys[0] ?? '')) return [];
    const inImporter = (importer: IrModule | undefined): NextHolders => {
      if (!importer) return undefined;
      const isOurs = (specifier: string): boolean => this.#fileOf(specifier, importer) === module.file;
      const passedOn = [...importer.exports.values()].flatMap(
        (binding) => (typeof binding === 'string' ? importer.imports.get(binding) : binding)?.specifier ?? [],
      );
      // A re-export is not followed, so the value escapes.
      if ([...passedOn, ...importer.reexports].some(isOurs)) return undefined;
      const holders = find(importer, 'import', 'import').flatMap((node) => {
        if (node.code.op !== 'import' || !isOurs(node.code.specifier)) return [];
        const { name } = node.code;
        // A namespace import, or the default import of a CommonJS file, holds all exports.
        if (name === undefined || (name === 'default' && module.exports.size === 0)) return { node, keys };
        return name === keys[0] ? { node, keys: keys.slice(1) } : [];
      });
      // A file that uses a class only as a type gets its instances in some other way.
      const isNamed = [...importer.imports.values()].some(
        ({ specifier, name }) => name === keys[0] && isOurs(specifier),
      );
      return isNamed && holders.length === 0 ? undefined : holders;
    };
    const files = this.crossesFiles ? this.project.allImportersOf(module.file) : undefined;
    return files && all(files.map((file) => inImporter(this.project.load(file))));
  }

  /** The holders of a value that an instruction assigns to a variable or a property. */
  readersOf({ code, module, sources }: Node, keys: readonly string[]): NextHolders {
    if (code.op === 'write') {
      const names = [...module.exports].filter(
        ([, local]) => typeof local === 'string' && module.variables.get(local) === code.variable,
      );
      const imports = names.map(([name]) => this.#importsOf(module, [name, ...keys]));
      const readers = all([holding(find(module, 'read', code.variable), keys), ...imports]);
      // No known file uses the export, so some other code does.
      return names.length > 0 && readers?.length === 0 && !this.ignoresUnusedExports ? undefined : readers;
    }
    const name = code.op === 'store' ? constantKeyOf(code.key) : undefined;
    if (code.op !== 'store' || name === undefined) return undefined;
    const target = sources.get(code.object);
    if (isThis(target) && module.privateFields.has(name)) return holding(find(module, 'load', name), keys);
    const owner = this.definitionOf(target);
    const hasSetter = owner?.module.functions.some((fn) => fn.kind === 'setter' && fn.name === name);
    return owner?.code.op === 'object' && !hasSetter ? this.holdersOf(owner, [name, ...keys]) : undefined;
  }

  /** Where an instruction copies a holder to; `use` if it does something else with it. */
  #copiesBy(user: Node, { node, keys }: Holder): NextHolders | 'use' {
    const { code, module, fn } = user;
    const is = (operand: Operand | undefined): boolean => user.sources.get(operand) === node;
    // The test in `count ?? 0` does nothing with the value.
    if (node.hasDefault && user === node.users[0]) return [];
    if (code.op === 'await' || code.op === 'hasType' || user.hasDefault) return [{ node: user, keys }];
    if (code.op === 'write' || (code.op === 'store' && is(code.from))) return this.readersOf(user, keys);
    // A top level returns the `module` object of CommonJS.
    if (code.op === 'return' && fn.kind === 'module') return this.#importsOf(module, keys.slice(1));
    if (code.op === 'return' && fn.kind !== 'getter') {
      return holding(find(module, 'closure', fn), [RESULT, ...keys]);
    }
    if (code.op === 'object') {
      const names = code.properties.filter(({ value }) => is(value)).map(({ key }) => constantKeyOf(key));
      const under = (name?: string): NextHolders =>
        name ? this.holdersOf(user, [name, ...keys]) : undefined;
      return all(names.filter((name) => name !== 'constructor').map(under));
    }
    return partsTakenBy(user, { node, keys });
  }

  /**
   * Whether a value escapes. `follow` gets each use that does not just copy it, and returns undefined if that
   * use counts as an escape, or else the further values to follow.
   */
  escapes(start: NextHolders, follow: (user: Node, holder: Holder) => NextHolders): boolean {
    const queue = [...(start ?? [])];
    for (const holder of queue) {
      for (const user of holder.node.users) {
        const copies = this.#copiesBy(user, holder);
        const next = copies === 'use' ? follow(user, holder) : copies;
        if (!next || queue.length > MAX_HOLDERS) {
          this.lastEscape = user;
          return true;
        }
        const isNew = ({ node, keys }: Holder): boolean =>
          !queue.some((known) => known.node === node && known.keys.join() === keys.join());
        queue.push(...next.filter(isNew));
      }
    }
    return !start;
  }
}
