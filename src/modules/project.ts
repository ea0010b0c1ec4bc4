/* The modules that one analysis consults: the linted one, its dependencies, and the library models. */
import type { Import, IrFunction, IrModule, Location, Writer } from '../ir/instructions.js';
import { offeredNames } from './offered-names.js';
import { loadModule, type Parser } from './parse.js';
import { CLIENT_METHODS, relevanceOf, TRANSACTION_METHODS, type Relevance } from './relevance.js';
import { resolveByName, resolveSpecifier, type Target } from './resolver.js';
import { dependenciesOf, MAX_FILE_BYTES, reaches, versionOf, wordsIn } from './source-files.js';

/** The most dependencies that the analysis of one file loads. */
export const MAX_FILES = 500;
export const MODEL_PREFIX = '\0';

export const isModelCode = ({ file }: Location): boolean => file.startsWith(MODEL_PREFIX);

export interface ProjectOptions {
  /** Undefined if imports are not followed. */
  readonly root: string | undefined;
  readonly parser: Parser | undefined;
  /** Further names whose use makes a function relevant. */
  readonly seeds: readonly string[];
}

export interface FileLimit {
  readonly kind: 'files' | 'size';
  readonly file: string;
}

export class Project {
  readonly limits: FileLimit[] = [];
  readonly #modules = new Map<string, IrModule | undefined>();
  readonly #relevance = new Map<string, Relevance>();
  #transacting: Relevance | undefined;

  constructor(
    readonly linted: IrModule,
    private readonly options: ProjectOptions,
  ) {
    this.#modules.set(linted.file, linted);
  }

  /** The files that have been consulted, the linted one first. */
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

  /** Whether a file may export a function that begins or ends a transaction. */
  reachesOperation(file: string): boolean {
    const { root } = this.options;
    return root !== undefined && reaches(file, root, 'spellsOperation');
  }

  /** Whether a file may export a client's value, or such a function. */
  reachesClient(file: string): boolean {
    const { root } = this.options;
    return root !== undefined && (reaches(file, root, 'importsClient') || this.reachesOperation(file));
  }

  /** The module that declares an export, through `export *` too. */
  findExport(
    file: string,
    name: string,
    visited = new Set<string>(),
  ): { module: IrModule; binding: string | Import } | undefined {
    const module = visited.has(file) ? undefined : this.load(file);
    if (!module) return undefined;
    visited.add(file);
    const binding = module.exports.get(name);
    if (binding !== undefined) return { module, binding };
    for (const specifier of name === 'default' ? [] : module.reexports) {
      const target = this.resolve(specifier, file);
      if (target.kind === 'package' && module.reexports.length === 1)
        return { module, binding: { specifier, name } };
      const mayHave =
        target.kind === 'file' &&
        (wordsIn(target.file).has(name) || dependenciesOf(target.file, this.options.root ?? '').length > 0);
      const found = mayHave ? this.findExport(target.file, name, visited) : undefined;
      if (found) return found;
    }
    return undefined;
  }

  propertyWriters(name: string): readonly Writer[] {
    return [...this.#modules.values()].flatMap((module) => module?.propertyWriters.get(name) ?? []);
  }

  #seedsOf(module: IrModule): string[] {
    const { root, parser, seeds } = this.options;
    const imported = [...module.imports].flatMap(([local, { specifier, name }]) => {
      const target = this.resolve(specifier, module.file);
      return target.kind === 'file' ? [{ local, name, file: target.file }] : [];
    });
    if (root === undefined) return [...seeds];
    // A default export has another name in each importer.
    const renamed = imported.filter(
      ({ name, file }) => (name ?? 'default') === 'default' && reaches(file, root, 'spellsOperation'),
    );
    return [
      ...seeds,
      ...renamed.map(({ local }) => local),
      ...offeredNames(
        imported.map(({ file }) => file),
        root,
        parser,
      ),
    ];
  }

  /** Whether a function of the linted module may begin or end a transaction. */
  mayTransact(fn: IrFunction): boolean {
    this.#transacting ??= relevanceOf(this.linted, [...TRANSACTION_METHODS, ...this.#seedsOf(this.linted)]);
    return this.#transacting.functions.has(fn);
  }

  /** Whether a function may lead to an operation. */
  isRelevant(fn: IrFunction): boolean {
    const { file } = fn.at;
    const module = this.#modules.get(file);
    if (!module) return isModelCode(fn.at);
    let relevance = this.#relevance.get(file);
    if (!relevance)
      this.#relevance.set(
        file,
        (relevance = relevanceOf(module, [...CLIENT_METHODS, ...this.#seedsOf(module)])),
      );
    return relevance.functions.has(fn);
  }
}
