/* The modules that one analysis consults: the linted one, its dependencies, and the library models. */
import { oncePer } from '../cache/memoize.js';
import { moduleShapeOf, type ClientId } from '../clients/index.js';
import type { Import, IrFunction, IrModule, Location, Writer } from '../ir/instructions.js';
import { instructionsOf } from '../ir/uses.js';
import { implementationsIn, type Implementation } from '../selection/implementations.js';
import { importedNames, reachOf } from '../selection/reach.js';
import {
  CLIENT_METHODS,
  OFFSET_METHODS,
  relevanceOf,
  TRANSACTION_METHODS,
  type Relevance,
} from '../selection/relevance.js';
import { reachesKafka } from '../selection/roots.js';
import { isInProject, type Scope } from '../selection/scope.js';
import { reachableFrom } from '../work-list.js';
import { scanFile } from './file-scan.js';
import { MAX_FILE_BYTES, versionOf } from './file-system.js';
import type { ScannedImport } from './import-scan.js';
import { loadModule } from './parse.js';
import { resolveByName, resolveSpecifier, type Target } from './resolver.js';
import { filesExporting, providersOf } from './source-files.js';

/** The most dependencies that the analysis of one file loads. */
export const MAX_FILES = 500;
export const MODEL_PREFIX = '\0';

export const isModelCode = ({ file }: Location): boolean => file.startsWith(MODEL_PREFIX);

export interface ProjectOptions extends Scope {
  /** Whether to follow the imports that lead to no client, too. */
  readonly followsAll: boolean;
}

export interface FileLimit {
  readonly kind: 'files' | 'size';
  readonly file: string;
}

interface Export {
  readonly module: IrModule;
  readonly binding: string | Import;
}

/** Also those of `import()`, and of `require` inside an expression. */
const importsOf = oncePer(({ imports, functions }: IrModule): ScannedImport[] =>
  [...imports.values(), ...instructionsOf(functions, 'import')].map(({ specifier, name }) => ({
    specifier,
    names: name === undefined ? undefined : [name],
  })),
);

/** The imports of a module that look like the project's own, but are not followed. */
export function unresolvedImportsOf(
  module: IrModule,
  root: string,
): { specifier: string; reason: 'not-found' | 'outside-root' }[] {
  return [...new Set([...importsOf(module).map(({ specifier }) => specifier), ...module.reexports])].flatMap(
    (specifier) => {
      const target = resolveSpecifier(specifier, module.file, root);
      const isUrl = /^[a-z]+:/.test(specifier);
      return target.kind === 'unresolved' && target.reason !== 'asset' && !isUrl
        ? { specifier, reason: target.reason }
        : [];
    },
  );
}

export class Project {
  readonly limits: FileLimit[] = [];

  readonly #modules = new Map<string, IrModule | undefined>();
  /** The names of the transacting methods that each file has been handed. */
  readonly #received = new Map<string, Set<string>>();
  readonly #relevant = new Map<string, Relevance>();
  readonly #transacting = new Map<string, Relevance>();

  constructor(
    readonly linted: IrModule,
    private readonly options: ProjectOptions,
  ) {
    this.#modules.set(linted.file, linted);
  }

  /** Puts a module in the place of its file on disk. */
  substitute(module: IrModule): void {
    this.#modules.set(module.file, module);
  }

  /** The files that have been consulted. */
  get files(): readonly string[] {
    return [...this.#modules.keys()];
  }

  moduleOf(file: string): IrModule | undefined {
    return this.#modules.get(file);
  }

  resolve(specifier: string, from: string): Target {
    const { root } = this.options;
    return root === undefined || from.startsWith(MODEL_PREFIX)
      ? resolveByName(specifier)
      : resolveSpecifier(specifier, from, root);
  }

  /** The specifier of the package that an alias stands for; any other specifier as it is. */
  withoutAlias(specifier: string, from: string): string {
    const target = this.resolve(specifier, from);
    return target.kind === 'package' && !specifier.includes(':') ? target.name : specifier;
  }

  load(file: string): IrModule | undefined {
    if (this.#modules.has(file)) return this.#modules.get(file);
    const kind =
      this.#modules.size > MAX_FILES
        ? 'files'
        : (versionOf(file)?.size ?? 0) > MAX_FILE_BYTES
          ? 'size'
          : undefined;
    if (kind) this.limits.push({ kind, file });
    const module = kind ? undefined : loadModule(file, this.options.parser);
    this.#modules.set(file, module);
    return module;
  }

  #filesExporting(file: string, name: string): readonly string[] {
    const { root } = this.options;
    return root === undefined ? [] : filesExporting(file, name, root);
  }

  /** Whether an export of a file, or any of them, may be a client's value or a function that performs an operation. */
  reachesClient(file: string, name?: string): boolean {
    const { root, followsAll } = this.options;
    if (root === undefined) return false;
    if (followsAll) return true;
    const reachesAny = (one: string): boolean => reachesKafka(one, root);
    const exporters = name !== undefined && reachesAny(file) ? this.#filesExporting(file, name) : [];
    return (exporters.length > 0 ? exporters : [file]).some(reachesAny);
  }

  /** The module that declares an export, through `export *` too. The barrels in between are not parsed. */
  findExport(file: string, name: string): Export | undefined {
    for (const candidate of [
      ...(file === this.linted.file ? [file] : []),
      ...this.#filesExporting(file, name),
      file,
    ]) {
      const module = this.load(candidate);
      const binding = module?.exports.get(name);
      if (module && binding !== undefined) return { module, binding };
    }
    return name === 'default' ? undefined : this.#findInPackage(file, name);
  }

  /** An export that no file declares may come from `export * from 'package'`; a client is preferred. */
  #findInPackage(file: string, name: string): Export | undefined {
    const { root } = this.options;
    const found: [string, string][] = [];
    reachableFrom(root === undefined ? [] : [file], (at) =>
      scanFile(at).stars.flatMap((specifier) => {
        const target = this.resolve(specifier, at);
        if (target.kind === 'package') found.push([at, specifier]);
        return target.kind === 'file' ? target.file : [];
      }),
    );
    const [at, specifier] =
      found.find(([, one]) => moduleShapeOf(one)) ?? (found.length === 1 ? found[0] : undefined) ?? [];
    const module = at === undefined ? undefined : this.load(at);
    return module && specifier !== undefined ? { module, binding: { specifier, name } } : undefined;
  }

  /** The client of an imported transaction runner. */
  runnerClientOf(file: string): ClientId | undefined {
    return file === this.linted.file ? undefined : scanFile(file).runner;
  }

  propertyWriters(name: string): readonly Writer[] {
    return [...this.#modules.values()].flatMap((module) => module?.propertyWriters.get(name) ?? []);
  }

  /** The class that a type of a file stands for. */
  implementationOf(file: string, type: string): Implementation | undefined {
    const { root } = this.options;
    const found = root === undefined ? undefined : implementationsIn(file, root).get(type);
    return found && this.reachesClient(found.file) ? found : undefined;
  }

  /** The names of the transacting functions that a file exports or hands out. */
  transactionalNamesOf(file: string): readonly string[] {
    return isInProject(this.options) ? [...reachOf(file, this.options).names] : [];
  }

  /** Notes that a file has been handed a value that reaches a transaction through methods with these names. */
  receive(file: string, names: readonly string[]): void {
    const known = this.#received.get(file) ?? new Set<string>();
    this.#received.set(file, known);
    if (names.every((name) => known.has(name))) return;
    for (const name of names) known.add(name);
    this.#relevant.delete(file);
    this.#transacting.delete(file);
  }

  readonly #seedsOf = oncePer((module: IrModule): string[] => {
    const { options } = this;
    const wrappers = options.settings.modules.flatMap(({ exports }) =>
      [...exports].flatMap(([name, setting]) => [
        name,
        ...Object.keys('class' in setting ? setting.class.members : {}),
      ]),
    );
    if (!isInProject(options)) return wrappers;
    return [
      ...wrappers,
      ...importedNames(module, providersOf(importsOf(module), module.file, options.root), options),
    ];
  });

  /** Whether a function uses one of `methods`, an imported or received transacting function, or a function of its file that does. */
  #leadsTo(fn: IrFunction, methods: readonly string[], known: Map<string, Relevance>): boolean {
    const { file } = fn.at;
    const module = this.#modules.get(file);
    if (module && !known.has(file))
      known.set(
        file,
        relevanceOf(module, [...methods, ...this.#seedsOf(module), ...(this.#received.get(file) ?? [])]),
      );
    return known.get(file)?.functions.has(fn) ?? false;
  }

  /** Whether a function may begin or end a transaction, judging by its names. */
  mayTransact(fn: IrFunction): boolean {
    return this.#leadsTo(fn, TRANSACTION_METHODS, this.#transacting);
  }

  /** The same, in a file that has something to do with Kafka. */
  isTransacting(fn: IrFunction): boolean {
    const { file } = fn.at;
    const hasKafka =
      file === this.linted.file ||
      this.#received.has(file) ||
      (!isModelCode(fn.at) && this.reachesClient(file));
    return hasKafka && this.mayTransact(fn);
  }

  /** Whether the file of a function, or the linted one, may send offsets. */
  sendsOffsets({ at }: IrFunction): boolean {
    return [this.linted, this.#modules.get(at.file)].some((module) =>
      OFFSET_METHODS.some((name) => module?.main.names.has(name)),
    );
  }

  /** Whether a function may lead to an operation. */
  isRelevant(fn: IrFunction): boolean {
    return isModelCode(fn.at) || this.#leadsTo(fn, CLIENT_METHODS, this.#relevant);
  }
}
