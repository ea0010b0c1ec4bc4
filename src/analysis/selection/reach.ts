/*
 * The second step of the selection: the names through which a file's importers can reach a transaction. They
 * are a least fixpoint over the import graph, so they do not depend on which file asks first. Only the files
 * whose text may use one are parsed.
 */
import { onceByKey, oncePer } from '../../support/memoize.js';
import type { Import, IrModule } from '../ir/instructions.js';
import { scanFile } from '../project/file-scan.js';
import { readSource } from '../project/file-system.js';
import type { ScannedImport } from '../project/import-scan.js';
import { isOwnPath } from '../project/resolution/packages.js';
import { loadModule } from '../project/parse.js';
import { importsOf } from '../project/project.js';
import { withoutComments, mayCall, mentions } from '../project/scan.js';
import { isBarrel, providersOf, providersOfImport } from '../project/source-files.js';
import { reachableFrom } from '../../support/work-list.js';
import { DIRECT, Access, accessIn, type ModuleAccess } from './access.js';
import { namesBegin, TRANSACTION_METHODS } from './relevance.js';
import { dependenciesOf, isCandidate, reachesCandidate } from './roots.js';
import { perScope, type ProjectScope, type Subject } from './scope.js';
import { appendTo } from '../../support/multimap.js';

/**
 * What a file offers to its importers. `names` includes those of its dependencies, since it may pass on what
 * it imports.
 */
type Reach = Omit<ModuleAccess, 'functions'>;
type Names = Reach['names'];

const NOTHING: ModuleAccess = {
  names: new Map(),
  whole: 0,
  hasExport: false,
  transacts: false,
  functions: [],
  passed: new Set(),
};
const METHODS: Names = new Map(TRANSACTION_METHODS.map((name) => [name, Access.Call]));

/**
 * Merges maps of names. If the largest already contains the others, it is returned itself, so that a chain of
 * importers shares one map.
 */
function unionOf(all: readonly Names[]): Names {
  const [largest = NOTHING.names, ...others] = [...new Set(all)].sort((a, b) => b.size - a.size);
  let union: Map<string, number> | undefined;
  for (const names of others) {
    for (const [name, access] of names) {
      const known = (union ?? largest).get(name) ?? 0;
      if (access & ~known) (union ??= new Map(largest)).set(name, known | access);
    }
  }
  return union ?? largest;
}

const namesIn = (files: readonly string[], scope: ProjectScope): Names =>
  unionOf(files.map((file) => reachOf(file, scope).names));

const reachesOf = (imported: Import, file: string, scope: ProjectScope): Reach[] =>
  providersOfImport(imported, file, scope.root).map((one) => reachOf(one, scope));

function accessOfExport({ names, whole, hasExport }: Reach, name: string | undefined): number {
  if (name === undefined) return whole | (hasExport ? Access.Member : 0);
  return name === 'default' ? whole : (names.get(name) ?? 0) | (whole & Access.Unknown);
}

const accessOfImport = (imported: Import, file: string, scope: ProjectScope): number =>
  reachesOf(imported, file, scope).reduce(
    (access, reach) => access | accessOfExport(reach, imported.name),
    0,
  );

function accessWith(module: IrModule, names: Names, scope: ProjectScope): ModuleAccess {
  const { file } = module;
  const from = onceByKey((specifier: string) =>
    onceByKey((name: string | undefined) => accessOfImport({ specifier, name }, file, scope)),
  );
  return accessIn(module, {
    names,
    ofImport: ({ specifier, name }) => from(specifier)(name),
    hasAccess: (specifier) =>
      reachesOf({ specifier, name: undefined }, file, scope).some((one) => one.names.size > 0),
  });
}

/**
 * Adds the modules that only an `import()` type names, in TypeScript or in JSDoc. The IR has no import for
 * those.
 */
const withTypeImports = (imports: readonly ScannedImport[], file: string): ScannedImport[] => [
  ...imports,
  ...scanFile(file).imports.filter(
    (scanned) => !imports.some(({ specifier }) => specifier === scanned.specifier),
  ),
];

/**
 * The names by which a module can reach a transaction through its imports, and its functions that may reach
 * one.
 */
export const importedAccess = perScope((scope) =>
  oncePer((module: IrModule): Pick<ModuleAccess, 'names' | 'functions' | 'transacts'> => {
    const { file, main } = module;
    const imports = withTypeImports(importsOf(module), file);
    const names = namesIn(providersOf(imports, file, scope.root), scope);
    const seeds = namesBegin(main) ? unionOf([METHODS, names]) : names;
    const mayHaveAccess = seeds.size > 0 || hasImportWithAccess(imports, file, scope);
    return { ...(mayHaveAccess ? accessWith(module, seeds, scope) : NOTHING), names };
  }),
);

const hasImportWithAccess = (imports: readonly ScannedImport[], file: string, scope: ProjectScope): boolean =>
  imports.some(({ specifier, names = [undefined] }) =>
    names.some((name) => accessOfImport({ specifier, name }, file, scope) !== 0),
  );

/** The combined access of those `names` that a source text may use. */
function accessNamedIn(code: string, names: Names): number {
  let found = 0;
  for (const [name, access] of names) {
    if (access & ~found && (access & Access.Unknown ? mentions : mayCall)(code, name)) found |= access;
  }
  return found;
}

/**
 * Whether a file may run a transaction through one of `imports`. `providers` are the files that these resolve
 * to.
 */
export function mayUse(
  { file, text, lower }: Subject,
  imports: readonly ScannedImport[],
  providers: readonly string[],
  scope: ProjectScope,
): boolean {
  const named = accessNamedIn(withoutComments(text), namesIn(providers, scope));
  if (named & Access.Call) return true;
  if (named === 0 && !hasImportWithAccess(imports, file, scope)) return false;
  const module = lower();
  return !module || importedAccess(scope)(module).transacts;
}

/**
 * Whether a file has its own transaction or uses an imported transacting function, as opposed to only passing
 * on an object that has one.
 */
export const runsTransaction = perScope((scope) =>
  onceByKey((file: string): boolean => {
    if (!reachOf(file, scope).transacts) return false;
    const dependencies = dependenciesOf(file, scope.root);
    return (
      isCandidate(file, scope.root) ||
      dependencies.some((one) => reachOf(one, scope).whole & DIRECT) ||
      (accessNamedIn(withoutComments(readSource(file) ?? ''), namesIn(dependencies, scope)) & DIRECT) !== 0
    );
  }),
);

/** One step of the fixpoint: recomputes the reach of a file from the current results for its dependencies. */
function nextReachOf(file: string, scope: ProjectScope): Reach {
  const text = readSource(file);
  // Any export of a file that is too large to parse may lead to a transaction.
  if (text === undefined) return { ...NOTHING, whole: Access.Unknown };
  const dependencies = dependenciesOf(file, scope.root);
  const imported = namesIn(dependencies, scope);
  const { imports, stars } = scanFile(file);
  const isOwner = isCandidate(file, scope.root);
  const mayHaveAccess =
    isOwner ||
    (imported.size > 0 && text.includes('import(')) ||
    accessNamedIn(withoutComments(text), imported) !== 0 ||
    (imports.length > stars.length && hasImportWithAccess(imports, file, scope));
  const module = mayHaveAccess ? loadModule(file, scope.parser) : undefined;
  // So may any export of an installed file that does not parse. Its importers are analysed, so that `check`
  // can name it.
  if (mayHaveAccess && !module && !isOwnPath(file, scope.root)) return { ...NOTHING, whole: Access.Unknown };
  const { names, whole, hasExport, transacts, passed } = module
    ? accessWith(module, isOwner ? unionOf([METHODS, imported]) : imported, scope)
    : NOTHING;
  const forwards = isBarrel(file) && dependencies.some((one) => reachOf(one, scope).hasExport);
  return { names: unionOf([imported, names]), whole, hasExport: hasExport || forwards, transacts, passed };
}

const hasGrown = (before: Reach, after: Reach): boolean =>
  (after.whole & ~before.whole) !== 0 ||
  after.hasExport !== before.hasExport ||
  unionOf([before.names, after.names]) !== before.names;

const solvedIn = perScope(() => new Map<string, Reach>());

export function reachOf(file: string, scope: ProjectScope): Reach {
  const { root } = scope;
  const solved = solvedIn(scope);
  const isOpen = (one: string): boolean => !solved.has(one) && reachesCandidate(one, root);
  const importers = new Map<string, string[]>();
  const open = reachableFrom([file].filter(isOpen), (at) => {
    const dependencies = dependenciesOf(at, root).filter(isOpen);
    for (const next of dependencies) appendTo(importers, next, at);
    return dependencies;
  });
  for (const one of open) solved.set(one, NOTHING);
  const worklist = new Set([...open].reverse());
  for (const one of worklist) {
    worklist.delete(one);
    const [before = NOTHING, after] = [solved.get(one), nextReachOf(one, scope)];
    solved.set(one, after);
    if (hasGrown(before, after)) for (const importer of importers.get(one) ?? []) worklist.add(importer);
  }
  return solved.get(file) ?? NOTHING;
}
