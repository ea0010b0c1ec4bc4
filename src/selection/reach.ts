/*
 * The second step of the selection: the names of the functions through which a file's importers can reach a transaction. They are a least
 * fixpoint over the import graph, so they do not depend on which file asks first. Only the files that mention such a name are parsed.
 */
import type { IrModule } from '../ir/instructions.js';
import { instructionsOf } from '../ir/uses.js';
import { readSource } from '../modules/file-system.js';
import { loadModule } from '../modules/parse.js';
import { codeOf, mayCall } from '../modules/scan.js';
import { providersOf } from '../modules/source-files.js';
import { reachableFrom } from '../work-list.js';
import { relevanceOf, TRANSACTION_METHODS } from './relevance.js';
import { dependenciesOf, isCandidate, reachesCandidate } from './roots.js';
import { perScope, type ProjectScope } from './scope.js';

export interface Reach {
  /** Those of the file's dependencies are included, since it may hand out what it imports. */
  readonly names: ReadonlySet<string>;
  /** Its default export or `module.exports` leads to a transaction. That has another name in each importer. */
  readonly isUnnamed: boolean;
  /** One of its own functions does. */
  readonly transacts: boolean;
}

const NOTHING: Reach = { names: new Set(), isUnnamed: false, transacts: false };

/** The names of some files. If one of them has all, its set is the result, so that a chain of importers shares one. */
function namesIn(reaches: readonly Reach[]): ReadonlySet<string> {
  const [largest = NOTHING.names, ...others] = [...new Set(reaches.map(({ names }) => names))].sort(
    (a, b) => b.size - a.size,
  );
  const added = others.flatMap((set) => [...set].filter((name) => !largest.has(name)));
  return added.length === 0 ? largest : new Set([...largest, ...added]);
}

/** What a module provides, if some names lead to a transaction. */
export function providedBy(module: IrModule, seeds: readonly string[]): Reach {
  const { names, functions } = relevanceOf(module, seeds);
  const isCommonJs = module.exports.size + module.reexports.length === 0;
  const exported = [
    ...(isCommonJs ? [...module.variables.keys(), ...module.imports.keys()] : module.exports.keys()),
  ].filter((name) =>
    [name, module.exports.get(name)].some(
      (local) => typeof local === 'string' && (names.has(local) || seeds.includes(local)),
    ),
  );
  const methods = [...functions].flatMap(({ name, kind, depth }) =>
    name === undefined || kind === 'module' || (depth === 1 && module.variables.has(name)) ? [] : name,
  );
  // `export default { run: atomically }`, or `return { begin: promisify(producer.beginTransaction) }`
  const properties = instructionsOf([module.main, ...functions], 'object')
    .flatMap((object) => object.properties)
    .flatMap(({ key }) =>
      typeof key === 'object' && names.has(String(key.constant)) ? String(key.constant) : [],
    );
  const isDefault = (name: string): boolean => name === 'default' || name === 'exports';
  return {
    names: new Set([...exported, ...methods, ...properties].filter((name) => !isDefault(name))),
    isUnnamed: exported.some(isDefault),
    transacts: functions.size > 0,
  };
}

/** The names by which a module can reach a transaction through some of the files that it imports. */
export function importedNames(module: IrModule, files: readonly string[], scope: ProjectScope): string[] {
  const unnamed = [...module.imports, ...module.exports].flatMap(([local, binding]) => {
    if (typeof binding === 'string') return [];
    const { specifier, name = 'default' } = binding;
    const provided = providersOf([{ specifier, names: [name] }], module.file, scope.root).map((file) =>
      reachOf(file, scope),
    );
    return provided.some(({ isUnnamed, names }) => isUnnamed && (name === 'default' || names.size === 0))
      ? local
      : [];
  });
  return [...namesIn(files.map((file) => reachOf(file, scope))), ...unnamed];
}

/** Whether a text may use a function of some files that leads to a transaction. */
export function mayUse(code: string, files: readonly string[], scope: ProjectScope): boolean {
  const provided = files.map((file) => reachOf(file, scope));
  return (
    provided.some(({ isUnnamed }) => isUnnamed) || [...namesIn(provided)].some((name) => mayCall(code, name))
  );
}

/** The reach of a file, given what is known of its dependencies so far. */
function nextReachOf(file: string, scope: ProjectScope): Reach {
  const text = readSource(file);
  // Any export of a file that is too large to parse may lead to a transaction.
  if (text === undefined) return { ...NOTHING, isUnnamed: true };
  const [code, dependencies] = [codeOf(text), dependenciesOf(file, scope.root)];
  const imported = dependencies.map((one) => reachOf(one, scope));
  const methods = isCandidate(file, scope.root) ? TRANSACTION_METHODS : [];
  const module =
    methods.length > 0 || mayUse(code, dependencies, scope) ? loadModule(file, scope.parser) : undefined;
  const own = module
    ? providedBy(module, [
        ...methods,
        ...importedNames(module, dependencies, scope).filter((name) => mayCall(code, name)),
      ])
    : NOTHING;
  const forwards = /\bexports\s*=\s*require\b/.test(code) && imported.some(({ isUnnamed }) => isUnnamed);
  return { ...own, names: namesIn([own, ...imported]), isUnnamed: own.isUnnamed || forwards };
}

const solvedIn = perScope(() => new Map<string, Reach>());

export function reachOf(file: string, scope: ProjectScope): Reach {
  const { root } = scope;
  const solved = solvedIn(scope);
  const isOpen = (one: string): boolean => !solved.has(one) && reachesCandidate(one, root);
  const importers = new Map<string, string[]>();
  const open = reachableFrom([file].filter(isOpen), (at) => {
    const dependencies = dependenciesOf(at, root).filter(isOpen);
    for (const next of dependencies) if (!importers.get(next)?.push(at)) importers.set(next, [at]);
    return dependencies;
  });
  for (const one of open) solved.set(one, NOTHING);
  const work = new Set([...open].reverse());
  for (const one of work) {
    work.delete(one);
    const [before = NOTHING, after] = [solved.get(one), nextReachOf(one, scope)];
    solved.set(one, after);
    if (after.names.size > before.names.size || (after.isUnnamed && !before.isUnnamed))
      for (const importer of importers.get(one) ?? []) work.add(importer);
  }
  return solved.get(file) ?? NOTHING;
}
