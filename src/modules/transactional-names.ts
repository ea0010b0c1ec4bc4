/*
 * Finds the names under which a file provides functions that begin or end transactions: those that use a client's transaction method, or a
 * name that an import provides. The result is a least fixpoint over the import graph, so it does not depend on which file asks first.
 * Only the files that mention such a name are parsed.
 */
import type { IrModule } from '../ir/instructions.js';
import { dependenciesOf, reaches } from './dependencies.js';
import { perEpoch } from './epoch.js';
import { readSource } from './file-system.js';
import { loadModule, type Parser } from './parse.js';
import { relevanceOf, TRANSACTION_METHODS } from './relevance.js';
import { codeOf, mayCall, mentions } from './scan.js';
import { providersOf, spellsOperation } from './source-files.js';

export interface Search {
  readonly root: string;
  readonly parser: Parser | undefined;
}

interface TransactionalNames {
  readonly exports: ReadonlySet<string>;
  /** The names of methods. They pass through every importer, which may hand out the objects that have them. */
  readonly methods: ReadonlySet<string>;
}

/** The default export, or the value of `module.exports`. It has another name in each importer. */
const DEFAULT = 'default';
/** Every export of a file that is too large to parse. */
const ALL = '*';
const NOTHING: TransactionalNames = { exports: new Set(), methods: new Set() };

/** Text that passes on the exports of another module without naming them. */
const REEXPORTS = /\b(?:export|import)\s*\*|\bexports\s*=\s*(?:require\b|Object\.assign\b|\{[^}]*\.\.\.)/;

/** The union of sets. If one of them has all the names it is the result, so that a chain of importers shares a set. */
function union(sets: readonly ReadonlySet<string>[]): ReadonlySet<string> {
  const [largest = NOTHING.exports, ...others] = [...new Set(sets)].sort((a, b) => b.size - a.size);
  const added = others.flatMap((set) => [...set].filter((name) => !largest.has(name)));
  return added.length === 0 ? largest : new Set([...largest, ...added]);
}

const sizeOf = ({ exports, methods }: TransactionalNames): number => exports.size + methods.size;

const hasUnnamed = ({ exports }: TransactionalNames): boolean => exports.has(DEFAULT) || exports.has(ALL);

const namesIn = (provided: readonly TransactionalNames[]): string[] =>
  [...union(provided.flatMap(({ exports, methods }) => [exports, methods]))].filter(
    (name) => name !== DEFAULT && name !== ALL,
  );

/** The transactional names that a text uses. */
function namesUsedIn(code: string, provided: readonly TransactionalNames[]): string[] {
  const exported = union(provided.map(({ exports }) => exports));
  return namesIn(provided).filter((name) =>
    exported.has(name) ? mentions(code, name) : mayCall(code, name),
  );
}

/** The names that a module gives to transactional exports that have none of their own. */
function localNames(module: IrModule, root: string, namesOf: (file: string) => TransactionalNames): string[] {
  return [...module.imports, ...module.exports].flatMap(([local, binding]) => {
    if (typeof binding === 'string') return [];
    const { specifier, name = DEFAULT } = binding;
    const provided = providersOf([{ specifier, names: [name] }], module.file, root).map(namesOf);
    return provided.some(({ exports }) => exports.has(ALL) || exports.has(name)) ? local : [];
  });
}

function namesOfModule(module: IrModule, seeds: readonly string[]): TransactionalNames {
  const { names, functions } = relevanceOf(module, seeds);
  const isTransactional = (name: string): boolean => names.has(name) || seeds.includes(name);
  const methods = [...functions].flatMap(({ name, kind, depth }) =>
    name === undefined || kind === 'module' || (depth === 1 && module.variables.has(name)) ? [] : name,
  );
  // `export default { run: atomically }`, or `return { begin: promisify(producer.beginTransaction) }`
  for (const instruction of [module.main, ...functions].flatMap(({ blocks }) =>
    blocks.flatMap(({ instructions }) => instructions),
  ))
    for (const { key } of instruction.op === 'object' ? instruction.properties : [])
      if (typeof key === 'object' && names.has(String(key.constant))) methods.push(String(key.constant));
  const isCommonJs = module.exports.size + module.reexports.length === 0;
  const exports = isCommonJs
    ? [...module.variables.keys(), ...module.imports.keys()]
        .filter(isTransactional)
        .map((name) => (name === 'exports' ? DEFAULT : name))
    : [...module.exports].flatMap(([name, binding]) =>
        isTransactional(typeof binding === 'string' ? binding : name) ? name : [],
      );
  return { exports: new Set(exports), methods: new Set(methods.filter((name) => name !== 'exports')) };
}

/** The transactional names of a file, given those that are known for its dependencies so far. */
function namesOfFile(
  file: string,
  { root, parser }: Search,
  namesOf: (file: string) => TransactionalNames,
): TransactionalNames {
  const imported = dependenciesOf(file, root).map(namesOf);
  const methods = spellsOperation(file, root) ? TRANSACTION_METHODS : [];
  if (methods.length === 0 && imported.every((names) => sizeOf(names) === 0)) return NOTHING;
  const text = readSource(file);
  if (text === undefined) return { ...NOTHING, exports: new Set([ALL]) };
  const code = codeOf(text);
  const seeds = [...methods.filter((name) => mentions(code, name)), ...namesUsedIn(code, imported)];
  const module = seeds.length > 0 || imported.some(hasUnnamed) ? loadModule(file, parser) : undefined;
  const own = module ? namesOfModule(module, [...seeds, ...localNames(module, root, namesOf)]) : NOTHING;
  return {
    exports: union([own, ...(REEXPORTS.test(text) ? imported : [])].map(({ exports }) => exports)),
    methods: union([own, ...imported].map(({ methods }) => methods)),
  };
}

/** What one file's parser can read must not change the results of a file with another parser. */
const solvedIn = perEpoch(() => new WeakMap<object, Map<string, TransactionalNames>>());
const NO_PARSER = {};

/** Computes the transactional names of some files and of all their dependencies, and returns a look-up. */
function solve(files: readonly string[], search: Search): (file: string) => TransactionalNames {
  const { root } = search;
  const key = search.parser ?? NO_PARSER;
  const solved = solvedIn(root).get(key) ?? new Map<string, TransactionalNames>();
  solvedIn(root).set(key, solved);
  const isOpen = (file: string): boolean => !solved.has(file) && reaches(file, root, 'spellsOperation');
  const importers = new Map(files.filter(isOpen).map((file): [string, string[]] => [file, []]));
  for (const [file] of importers)
    for (const next of dependenciesOf(file, root).filter(isOpen))
      if (!importers.get(next)?.push(file)) importers.set(next, [file]);
  const namesOf = (file: string): TransactionalNames => solved.get(file) ?? NOTHING;
  // A set's iterator also visits what is added meanwhile.
  const work = new Set([...importers.keys()].reverse());
  for (const file of work) {
    work.delete(file);
    const before = namesOf(file);
    solved.set(file, namesOfFile(file, search, namesOf));
    if (sizeOf(namesOf(file)) > sizeOf(before))
      for (const importer of importers.get(file) ?? []) work.add(importer);
  }
  return namesOf;
}

/** Whether a text may use a function that one of its imported files provides. */
export function usesTransactionalName(code: string, files: readonly string[], search: Search): boolean {
  const provided = files.map(solve(files, search));
  return provided.some(hasUnnamed) || namesUsedIn(code, provided).length > 0;
}

/** The names by which a module can use the functions that its imported files provide. */
export function importedTransactionalNames(
  module: IrModule,
  files: readonly string[],
  root: string,
  parser: Parser | undefined,
): string[] {
  const namesOf = solve(files, { root, parser });
  return [...namesIn(files.map(namesOf)), ...localNames(module, root, namesOf)];
}

/** The names of the transacting functions of some files, and of the methods that they may hand out. */
export const transactionalNamesOf = (files: readonly string[], search: Search): string[] =>
  namesIn(files.map(solve(files, search)));

const atHand = perEpoch(() => new WeakMap<object, readonly string[]>());

/** The names that a file imports or provides, and those of its imports' methods that would transact if it handed these to them. */
export function namesAtHand(file: string, search: Search): readonly string[] {
  const { root, parser } = search;
  const cache = atHand(`${root} ${file}`);
  const known = cache.get(parser ?? NO_PARSER);
  if (known) return known;
  const dependencies = dependenciesOf(file, root);
  const names = transactionalNamesOf([file, ...dependencies], search);
  const received = dependencies.flatMap((other) => {
    const code =
      names.length === 0 || reaches(other, root, 'spellsOperation') ? '' : codeOf(readSource(other) ?? '');
    const seeds = names.filter((name) => mayCall(code, name));
    const module = seeds.length > 0 ? loadModule(other, parser) : undefined;
    return module ? [...namesOfModule(module, seeds).methods] : [];
  });
  const all = [...new Set([...names, ...received])];
  cache.set(parser ?? NO_PARSER, all);
  return all;
}
