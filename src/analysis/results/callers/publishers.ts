/* The files with a transaction, and what their functions leave to callers. */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import { encloses } from '../../domain/sites.ts';
import type { IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { loadModule } from '../../project/parse.ts';
import { isOwnPath } from '../../project/resolution/packages.ts';
import { importedAccess, reachOf } from '../../selection/reach.ts';
import { BEGIN_METHODS, relevanceOf } from '../../selection/relevance.ts';
import { dependenciesOf, reachesTransactionFile } from '../../selection/transaction-files.ts';
import type { ProjectScope } from '../../selection/scope.ts';
import { ALL_OBLIGATIONS, combined, type Obligations } from './obligations.ts';

/** What only executing a module can tell. */
export interface Contracts {
  readonly hasTransaction: (file: string) => boolean;
  /** Whether a module creates a producer from settings that its callers may decide. */
  readonly hasUnknownSettings: (module: IrModule) => boolean;
  /** `isSkipped` runs the module again without some entry points. Undefined if it cannot be analysed. */
  readonly obligationsOf: (
    module: IrModule,
    isSkipped?: (at: Location) => boolean,
  ) => Obligations | undefined;
}

export interface PublisherCallee {
  readonly module: IrModule;
  readonly fn: IrFunction;
}

export class Publishers {
  readonly scope: ProjectScope;
  readonly contracts: Contracts;

  constructor(scope: ProjectScope, contracts: Contracts) {
    this.scope = scope;
    this.contracts = contracts;
  }

  /** Whether a file is a publisher. */
  readonly has = onceByKey((file: string): boolean => this.contracts.hasTransaction(file));

  /** The imports of a file that may lead to a publisher. */
  readonly importsOf = onceByKey((file: string): string[] =>
    dependenciesOf(file, this.scope.root).filter((other) => reachesTransactionFile(other, this.scope.root)),
  );

  readonly #allImportsOf = onceByKey((file: string) => reachableFrom([file], this.importsOf));

  /** Whether a file imports another, directly or not, and the two are in no cycle. */
  isAbove(file: string, other: string): boolean {
    return this.#allImportsOf(file).has(other) && !this.#allImportsOf(other).has(file);
  }

  /** The publishers among some files and all that they import. */
  behind(files: readonly string[]): string[] {
    return [...reachableFrom(files, this.importsOf)].filter((file) => this.has(file));
  }

  /** Undefined for an installed package, which has no contract. */
  moduleOf(file: string): IrModule | undefined {
    return isOwnPath(file, this.scope.root) ? loadModule(file, this.scope.parser) : undefined;
  }

  /** The functions of a file that may run a transaction. */
  readonly functionsOf = onceByKey((file: string): PublisherCallee[] => {
    const module = reachOf(file, this.scope).transacts ? this.moduleOf(file) : undefined;
    return module ? importedAccess(this.scope)(module).functions.map((fn) => ({ module, fn })) : [];
  });

  /** The obligations that any function of some publishers leaves. */
  obligationsOfFiles(files: readonly string[]): number {
    const ofFile = (file: string): number => {
      const module = this.moduleOf(file);
      const byEntry = module && this.contracts.obligationsOf(module);
      return byEntry?.size ? combined(byEntry.values()) : ALL_OBLIGATIONS;
    };
    // If no publisher is known, assume the worst.
    return files.length === 0 ? ALL_OBLIGATIONS : combined(files.map(ofFile));
  }

  /**
   * The obligations of a function that was seen to work on a transaction. A method that only ran through
   * another one is run alone, since that other one may lock or recover.
   */
  readonly #seenObligationsOf = oncePer((fn: IrFunction, module: IrModule): number | undefined => {
    const byEntry = this.contracts.obligationsOf(module);
    if (!byEntry) return ALL_OBLIGATIONS;
    const isOtherEntry = (at: Location): boolean => byEntry.has(at.start) && !encloses(at, fn.at);
    return byEntry.get(fn.at.start) ?? this.contracts.obligationsOf(module, isOtherEntry)?.get(fn.at.start);
  });

  obligationsOfFunction(fn: IrFunction, module: IrModule): number {
    return this.#seenObligationsOf(fn, module) ?? this.obligationsOfFiles([module.file]);
  }

  /** Whether a function leads to a transaction, and does not just have its words, as `timer.abort()` has. */
  hasTransaction({ fn, module }: PublisherCallee): boolean {
    return (
      relevanceOf(module, BEGIN_METHODS).functions.has(fn) ||
      this.#seenObligationsOf(fn, module) !== undefined
    );
  }
}
