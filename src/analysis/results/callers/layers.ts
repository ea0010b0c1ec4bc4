/*
 * Finds what a call leaves to its caller. The publisher's contract has the obligations, and each function in
 * between can discharge some, as this one does with `HandleErrors`:
 *
 *   async function audit(event) { try { await publish(event); } catch (error) { logger.error(error); } }
 *
 * Callees are found by name, in the nearest imports. A call of anything else has the obligations of all
 * publishers that its file can reach.
 */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import type { IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { isModelCode } from '../../project/project.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import { importedAccess } from '../../selection/reach.ts';
import { dependenciesOf } from '../../selection/transaction-files.ts';
import { ALL_OBLIGATIONS, combined, Obligation } from './obligations.ts';
import type { PublisherCallee, Publishers } from './publishers.ts';
import { onlyPublishes } from './receipt-calls.ts';
import { goesOnAfterError, hidesErrors, isLocalCall, readsResult, usesAmong, type CallUse } from './uses.ts';

export const layersOf = oncePer((publishers: Publishers) =>
  oncePer((module: IrModule): CallerLayer => {
    const uses = usesAmong(module.functions, importedAccess(publishers.scope)(module).calls);
    return new CallerLayer(module, uses, publishers.importsOf(module.file), publishers);
  }),
);

/** Adds what a call leaves to the code after it, if a handler in its function may end a failure. */
const withCaughtErrors = (use: CallUse, obligations: number): number =>
  obligations & Obligation.HandleErrors && goesOnAfterError(use)
    ? obligations | Obligation.DoubtReturn
    : obligations;

/** A module that calls a publisher, directly or not. */
export class CallerLayer {
  /** The obligations of all publishers that it can reach. */
  readonly allObligations: number;
  readonly importsPublisher: boolean;
  /** The obligations of each function. One that is being computed has all, which ends a recursion. */
  readonly #known = new Map<IrFunction, number>();

  readonly module: IrModule;
  readonly uses: readonly CallUse[];
  private readonly sources: readonly string[];
  readonly publishers: Publishers;

  /** @param sources - The files from which it may get a publisher. */
  constructor(
    module: IrModule,
    uses: readonly CallUse[],
    sources: readonly string[],
    publishers: Publishers,
  ) {
    this.module = module;
    this.uses = uses;
    this.sources = sources;
    this.publishers = publishers;
    this.allObligations = publishers.obligationsOfFiles(publishers.behind(sources));
    this.importsPublisher = sources.some((file) => publishers.has(file));
  }

  /** Whether a publisher imports the module, directly or not, and so may leave a part of its work to it. */
  isUsedByPublisher(): boolean {
    const { publishers, sources, module } = this;
    return reachableFrom(publishers.behind(sources), (file) =>
      dependenciesOf(file, publishers.scope.root),
    ).has(module.file);
  }

  /** The project's files that provide an imported name. */
  exportersOf(name = ''): string[] {
    const imported = this.module.imports.get(name);
    return imported ? exportersOfImport(imported, this.module.file, this.publishers.scope.root) : [];
  }

  /** The functions of this name in the `start` files, or else in their nearest imports that have one. */
  #nearestFunctions(name: string, start: readonly string[]): PublisherCallee[] {
    const { functionsOf, importsOf } = this.publishers;
    const seen = new Set([this.module.file]);
    for (let files = start; files.length > 0; files = files.flatMap((file) => importsOf(file))) {
      files = [...new Set(files)].filter((file) => !seen.has(file));
      const found = files.flatMap((file) => functionsOf(file).filter(({ fn }) => fn.name === name));
      if (found.length > 0) return found;
      for (const file of files) seen.add(file);
    }
    return [];
  }

  readonly #methodsNamed = onceByKey((name: string) => this.#nearestFunctions(name, this.sources));

  /** The functions that a call may run. */
  readonly calleesOf = oncePer(({ call, name }: CallUse): PublisherCallee[] => {
    const { module } = this;
    const [first = '', member] = call.path;
    const imported = module.imports.get(first);
    if (imported) {
      return this.#nearestFunctions(member ? name : (imported.name ?? name), this.exportersOf(first));
    }
    const local = isLocalCall(call) ? module.functions.filter((fn) => fn.name === name) : [];
    return local.length > 0 ? local.map((fn) => ({ module, fn })) : this.#methodsNamed(name);
  });

  /** Whether a call reaches a publisher directly, or through a function that only publishes. */
  isNearPublisher(use: CallUse): boolean {
    const isNear = ({ module, fn }: PublisherCallee): boolean => {
      if (this.publishers.has(module.file)) return true;
      const layer = this.#layerOf(module);
      return layer.#usesIn(fn).some((inner) => onlyPublishes(inner, layer.uses));
    };
    const callees = this.calleesOf(use);
    return callees.length > 0 ? callees.some(isNear) : this.importsPublisher;
  }

  #usesIn({ at }: IrFunction): CallUse[] {
    return this.uses.filter(({ call }) => encloses(at, call.at));
  }

  /** The uses in the functions that are written as arguments of a call. */
  callbackUsesOf({ call, fn }: CallUse): CallUse[] {
    return this.uses.filter((inner) => inner.fn.parent === fn && encloses(call.at, inner.call.at));
  }

  #layerOf(module: IrModule): CallerLayer {
    return module === this.module ? this : layersOf(this.publishers)(module);
  }

  /**
   * What a call leaves to the function that makes it.
   *
   * @param caller - The layer whose hazards are being computed. It caches the results.
   */
  obligationsOf(use: CallUse, caller: CallerLayer = this): number {
    // `withSpan(() => publish(record))` leaves what the calls in its callback leave.
    const inner = use.runs ? [] : this.callbackUsesOf(use);
    if (inner.length > 0) return combined(inner.map((other) => this.obligationsOf(other, caller)));

    const callees = use.passes ? [] : this.calleesOf(use); // `retry(publish)` may leave any obligation
    const ofCallee = ({ module, fn }: PublisherCallee): number => {
      if (this.publishers.has(module.file)) return this.publishers.obligationsOfFunction(fn, module);
      return module === this.module
        ? this.#leftBy(fn, caller)
        : this.#layerOf(module).#leftToImporters(fn, caller);
    };
    // A callee that catches its errors may report them in its result, so a caller that reads it may retry.
    const inResult = readsResult(use) ? this.allObligations & Obligation.HandleErrors : 0;
    return callees.length > 0 ? combined(callees.map(ofCallee)) | inResult : this.allObligations;
  }

  /** What a function of this module leaves to its callers. */
  #leftBy(fn: IrFunction, caller: CallerLayer): number {
    const known = caller.#known;
    if (!known.has(fn)) {
      known.set(fn, this.allObligations);
      const left = this.#usesIn(fn).map((use) => {
        const obligations = withCaughtErrors(use, this.obligationsOf(use, caller));
        const handled = hidesErrors(use, this.module) ? Obligation.HandleErrors : 0;
        const unconfirmed = onlyPublishes(use, this.uses) ? 0 : Obligation.DoubtReturn;
        return obligations & ~handled & ~unconfirmed;
      });
      if (left.length > 0) known.set(fn, combined(left));
    }
    return known.get(fn) ?? this.allObligations;
  }

  /**
   * What a function of this module leaves to callers in other files. If the module calls a publisher
   * directly, it may lock, recover or supply the sends itself, which only a run of the module shows.
   */
  #leftToImporters(fn: IrFunction, caller: CallerLayer): number {
    const inherited = this.#leftBy(fn, caller);
    const mayDischarge =
      (inherited & ~(Obligation.HandleErrors | Obligation.DoubtReturn)) !== 0 && // `#leftBy` has judged these two
      // In a cycle, each of two runs would wait for the other.
      this.publishers.isAbove(caller.module.file, this.module.file) &&
      this.uses.some((use) => this.calleesOf(use).some(({ module }) => this.publishers.has(module.file)));
    if (!mayDischarge) return inherited;
    const ofOwnRun = this.publishers.contracts.obligationsOf(this.module)?.get(fn.at.start);
    return inherited & (ofOwnRun ?? ALL_OBLIGATIONS);
  }

  #moduleAt(at: Location): IrModule | undefined {
    if (at.file === this.module.file) return this.module;
    return isModelCode(at) ? undefined : this.publishers.moduleOf(at.file);
  }

  /** The obligations that none of the functions on the way to an operation discharges. */
  readonly obligationsAlong = oncePer(({ chain }: Site): number =>
    chain.reduce((left, { at }) => {
      const module = this.#moduleAt(at);
      const layer = module && !this.publishers.has(at.file) ? this.#layerOf(module) : undefined;
      const use = layer?.uses.find(({ call }) => call.at.start === at.start && call.at.end === at.end);
      return layer && use ? left & layer.obligationsOf(use, this) : left;
    }, ALL_OBLIGATIONS),
  );

  /**
   * The publisher's function to which a call is known to lead. Each call on the way must be of the only
   * function of its name in the caller's file or direct imports.
   */
  publisherBehind(use: CallUse, visited = new Set<IrFunction>()): IrFunction | undefined {
    const { path } = use.call;
    // At most `service.publish()` or `this.service.publish()`.
    const maxNames = path[0] === 'this' ? 3 : 2;
    if (path.length > maxNames) return undefined;
    const [callee, namesake] = this.calleesOf(use);
    if (!callee || namesake || visited.has(callee.fn)) return undefined;

    const { module } = callee;
    const isNear =
      module === this.module || this.publishers.importsOf(this.module.file).includes(module.file);
    return isNear ? this.publisherOf(callee, visited) : undefined;
  }

  /** The publisher's function that a function is, or to which it is known to lead. */
  publisherOf(callee: PublisherCallee, visited = new Set<IrFunction>()): IrFunction | undefined {
    const { module, fn } = callee;
    if (this.publishers.has(module.file)) {
      return fn.kind !== 'constructor' && this.publishers.hasTransaction(callee) ? fn : undefined;
    }
    const layer = this.#layerOf(module);
    for (const inner of layer.#usesIn(fn)) {
      const found = layer.publisherBehind(inner, visited.add(fn));
      if (found) return found;
    }
    return undefined;
  }
}
