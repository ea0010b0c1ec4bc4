/* Finds the project's functions by the names that other code mentions, without running any module. */
import type { Call, IrFunction, IrModule } from '../../ir/instructions.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { loadModule } from '../../project/parse.ts';
import { find, nodesOf, type Node } from '../../project/references.ts';
import { isOwnPath } from '../../project/resolution/packages.ts';
import { exportersOfImport } from '../../project/source-files.ts';
import type { AnalysisScope } from '../../selection/scope.ts';

/** A function of the project. */
export interface ProjectFunction {
  readonly module: IrModule;
  readonly fn: IrFunction;
}

/** The project's own modules from which a module imports a local name. */
export function modulesBehind(local: string, module: IrModule, { root, parser }: AnalysisScope): IrModule[] {
  const binding = module.imports.get(local);
  if (!binding || root === undefined) return [];
  return exportersOfImport(binding, module.file, root)
    .filter((file) => isOwnPath(file, root))
    .flatMap((file) => loadModule(file, parser) ?? []);
}

/**
 * Whether a function is `error` or `complete` in `subscribe({ next, error, complete })`. These get none of
 * the stream's values, and no other code calls them.
 */
export function isEndOfStream({ fn, module }: ProjectFunction): boolean {
  if (fn.name !== 'error' && fn.name !== 'complete') return false;
  return find(module, 'closure', fn)
    .flatMap(({ users }) => users.filter(({ code }) => code.op === 'object'))
    .flatMap(({ users }) => users)
    .some(({ code }) => code.op === 'call' && calleeNameOf(code) === 'subscribe');
}

const declaredIn = (module: IrModule, isWanted: (name: string) => boolean): ProjectFunction[] =>
  module.functions
    .flatMap((fn) => (fn.name !== undefined && isWanted(fn.name) ? { module, fn } : []))
    .filter((code) => !isEndOfStream(code));

/** The functions that a module declares or imports under some names. */
export function declaredFunctions(
  names: ReadonlySet<string>,
  module: IrModule,
  scope: AnalysisScope,
): ProjectFunction[] {
  const imported = [...module.imports]
    .filter(([local]) => names.has(local))
    .flatMap(([local, binding]) =>
      modulesBehind(local, module, scope).flatMap((owner) =>
        declaredIn(owner, (name) => name === (binding.name ?? local)),
      ),
    );
  return [...declaredIn(module, (name) => names.has(name)), ...imported];
}

/** The names of the types with which a module declares a field or a parameter. */
function typeNamesOf(name: string, module: IrModule): string[] {
  const ofFields = instructionsOf(module.functions, 'object').map(({ types }) => types?.get(name));
  const ofVariables = instructionsOf(module.functions, 'write')
    .filter(({ variable }) => variable.name === name)
    .map(({ variable }) => variable.type);
  return [...ofFields, ...ofVariables].flatMap((type) => (type?.is === 'name' ? type.path.slice(0, 1) : []));
}

/** The method that `holder.renew()` calls, if the module imports `holder` or its type. */
function importedMethodsOf(call: Call, module: IrModule, scope: AnalysisScope): ProjectFunction[] {
  const receiver = call.path.at(-2);
  if (receiver === undefined) return [];
  return [receiver, ...typeNamesOf(receiver, module)]
    .flatMap((local) => modulesBehind(local, module, scope))
    .flatMap((owner) => declaredIn(owner, (name) => name === calleeNameOf(call)));
}

/** The instructions of some functions, and of all that they contain or mention. */
export function nodesReachedFrom(start: readonly ProjectFunction[], scope: AnalysisScope): Node[] {
  const reached = new Map(start.map(({ fn, module }) => [fn, module]));
  for (const [fn, module] of reached) {
    const methods = instructionsOf([fn], 'call').flatMap((call) => importedMethodsOf(call, module, scope));
    const mentioned = [...declaredFunctions(fn.names, module, scope), ...methods];
    for (const inner of module.functions) if (inner.parent === fn) reached.set(inner, module);
    for (const other of mentioned) reached.set(other.fn, other.module);
  }
  return [...reached].flatMap(([fn, module]) => nodesOf(fn, module));
}
