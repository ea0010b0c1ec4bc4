/*
 * Decides which functions of a caller are executed: those with a hazard, their callers and their callbacks.
 * The others are assumed to add no finding.
 */
import { NAMES_KAFKA_ERROR } from '../../name-guesses/errors.ts';
import { oncePer } from '../../../support/memoize.ts';
import { LIFECYCLE_METHODS, looksLikeClientCode } from '../../name-guesses/clients.ts';
import { encloses } from '../../domain/sites.ts';
import type { IrFunction, IrModule } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { readSource } from '../../project/file-system.ts';
import { mayCall, withoutCommentLines } from '../../project/scan.ts';
import { namesClient } from '../../project/source-files.ts';
import { spellingOf } from '../../project/spelling.ts';
import { callRolesOfNames } from '../../selection/access.ts';
import { relevanceOf } from '../../selection/relevance.ts';
import { isTransactionFile, reachesTransactionFile } from '../../selection/transaction-files.ts';
import type { Subject } from '../../selection/scope.ts';
import { surroundingsOf } from '../../selection/injection/surroundings.ts';
import { callRolesIn } from './call-roles.ts';
import { hazardsOf, isWorthNoting, type Hazard } from './hazards.ts';
import { CallerLayer } from './layers.ts';
import { Obligation, OPEN_ENDED } from './obligations.ts';
import type { Publishers } from './publishers.ts';
import { usesAmong } from './uses.ts';

/** Tests turn the filter off, to compare the reports. */
export const CALLER_FILTER = { isOn: true };

export interface Demand {
  readonly layer: CallerLayer;
  readonly hazards: readonly Hazard[];
  /** Whether to execute an entry point. Without this, all are executed. */
  readonly isNeeded?: (fn: IrFunction, isRegistered: boolean) => boolean;
}

/** Whether a module creates, configures, connects or closes a publisher that it imports. */
function managesPublisher(layer: CallerLayer): boolean {
  const { module, publishers, uses } = layer;
  if (!layer.importsPublisher) return false;
  return instructionsOf(module.functions, 'call').some((call) => {
    const [first = '', member] = call.path;
    const file = layer.exportersOf(first).find((exporter) => publishers.has(exporter));
    const publisher = file === undefined ? undefined : publishers.moduleOf(file);
    if (!publisher || call.isThrown) return false; // `throw new PublishError()` only makes an error
    // A call that publishes can configure the producer only if the publisher takes settings from its callers.
    if (uses.some((use) => use.call === call)) return publishers.contracts.hasUnknownSettings(publisher);
    const name = member ? call.path.at(-1) : module.imports.get(first)?.name;
    // `new Publisher()` creates one. A default or namespace import has no name to judge by, so it may too.
    return (
      call.form === 'new' ||
      name === undefined ||
      name === 'default' ||
      relevanceOf(publisher, LIFECYCLE_METHODS).names.has(name)
    );
  });
}

/** Whether an imported base class is a publisher, or may call a method of the module that publishes. */
function isCalledByBase(layer: CallerLayer, code: string): boolean {
  const callsOverride = (base: string): boolean =>
    layer.publishers.has(base) ||
    layer.uses.some(({ fn }) => fn.name !== undefined && mayCall(readSource(base) ?? '', fn.name));
  return [...code.matchAll(/\bextends\s+([\w$]+)/g)].some(([, name]) =>
    layer.exportersOf(name).some(callsOverride),
  );
}

/** Whether a module may do harm in a way that its calls do not show. */
function mayHaveOtherHazards(layer: CallerLayer, code: string): boolean {
  const { operates, hasBoundary, begins, isDatabaseLike } = spellingOf(code);
  const { uses, allObligations } = layer;
  // It may begin a transaction of its own.
  if (begins && !isDatabaseLike) return true;
  // Its publishers leave much to their callers, but none of its calls was recognised.
  if (uses.length === 0 && allObligations & OPEN_ENDED) return true;
  // It may do a part of a publisher's transaction.
  if ((operates || hasBoundary) && allObligations & Obligation.TakePart) return true;
  if (hasBoundary && !isDatabaseLike && layer.isUsedByPublisher()) return true;
  // It may use a client, or test for its errors.
  if (looksLikeClientCode(code)) return true;
  if (uses.length > 0 && NAMES_KAFKA_ERROR.test(code)) return true;

  return managesPublisher(layer) || isCalledByBase(layer, code);
}

const demandsOf = oncePer((publishers: Publishers) =>
  oncePer((module: IrModule, text: string): Demand => {
    const { file, functions } = module;
    const { scope } = publishers;
    const { imports, exporters, importers } = surroundingsOf(file, text, scope.root);
    const uses = usesAmong(functions, callRolesIn(module, importers, scope));
    const sources = [...exporters, ...importers].filter((other) => reachesTransactionFile(other, scope.root));
    const layer = new CallerLayer(module, uses, sources, publishers);
    const hazards = hazardsOf(layer);
    // In these cases any function may matter, so all are executed.
    if (
      hazards.some(({ kind }) => kind === 'recovery') ||
      namesClient(imports, file, scope.root) ||
      mayHaveOtherHazards(layer, withoutCommentLines(text))
    ) {
      return { layer, hazards };
    }

    const hazardous = hazards.map(({ use }) => use.fn);
    const callers = relevanceOf(module, [], hazardous).functions;
    // A hazard such as `setInterval(flush)` may register any function.
    const isNeeded = (fn: IrFunction, isRegistered: boolean): boolean =>
      callers.has(fn) ||
      hazards.some(({ use }) => use.passes && (isRegistered || encloses(use.call.at, fn.at)));
    return { layer, hazards, isNeeded };
  }),
);

/** Undefined if a file has a transaction itself, or may get one from the settings or the type checker. */
export function demandOf({ file, text, lower }: Subject, publishers: Publishers): Demand | undefined {
  const { settings, root } = publishers.scope;
  const isFiltered = CALLER_FILTER.isOn && !settings.types && settings.modules.length === 0;
  const isCaller =
    isFiltered && !isTransactionFile(file, root) && !spellingOf(withoutCommentLines(text)).identifiesClient;
  const module = isCaller ? lower() : undefined;
  return module && demandsOf(publishers)(module, text);
}

/** A call that was not traced, and the file of the function that it is spelled like. */
export interface UntracedCall {
  readonly name: string;
  readonly line: number;
  readonly target: string;
}

/** How an untraced call in a saved file could do harm: by itself, or through the function around it. */
export function hazardOfUntraced(
  { name, line, target }: UntracedCall,
  file: string,
  publishers: Publishers,
): Hazard | undefined {
  const module = publishers.moduleOf(file);
  if (!module) return undefined;
  const uses = usesAmong(module.functions, callRolesOfNames(module, [name], 'any-owner'));
  const untraced = uses.filter((use) => use.name === name && use.call.at.line === line);
  const enclosing = untraced.map(({ fn }) => fn);
  const callers = relevanceOf(module, [], enclosing).names;

  const layer = new CallerLayer(module, uses, [target, ...publishers.importsOf(file)], publishers);
  // If the callee leaves nothing to do, the hazards of the function around it are those of other calls.
  if (untraced.every((use) => (layer.obligationsOf(use) & ~Obligation.DoubtReturn) === 0)) return undefined;
  return hazardsOf(layer)
    .filter(isWorthNoting)
    .find(({ use }) => callers.has(use.name) || untraced.some(({ call }) => encloses(use.call.at, call.at)));
}
