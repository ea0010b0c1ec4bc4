/*
 * Recognises two effects that look like a recovery, but that nothing in the project completes:
 *
 *   this.onError?.(error);        // no code sets `onError`
 *   this.lastAbortError = error;  // no code reads `lastAbortError`
 */
import type { Site } from '../../../domain/sites.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import type { IrModule } from '../../../ir/instructions.ts';
import { accessedName, calleeNameOf, instructionsOf } from '../../../ir/uses.ts';
import { constantKeyOf, find, nodesOf, type Node } from '../../../project/references.ts';

/** Whether a module assigns a field, or has it in an object literal or a class. */
const defines = (module: IrModule, name: string): boolean =>
  find(module, 'store', name).length > 0 ||
  instructionsOf(module.functions, 'object').some(({ properties }) =>
    properties.some(({ key }) => constantKeyOf(key) === name),
  );

/** Whether a store is to `this` or to an object of the module. A library reads `ctx.status` itself. */
function isOnOwnObject({ code, sources }: Node): boolean {
  const owner = code.op === 'store' ? sources.get(code.object)?.code : undefined;
  return owner?.op === 'read' && (owner.variable.name === 'this' || owner.variable.depth === 0);
}

export function isUnusedEffect({ project }: Interpreter, { at }: Site): boolean {
  const module = project.moduleOf(at.file);
  const node = module?.functions
    .flatMap((fn) => nodesOf(fn, module))
    .findLast(({ code }) => (code.op === 'call' || code.op === 'store') && code.at === at);
  if (!node) return false;
  const modulesWith = (name: string): IrModule[] =>
    [project.linted.file, at.file].flatMap((file) => project.modulesNear(file, name));

  const { code } = node;
  if (code.op === 'call') {
    // The hook of an argument, as in `options.onError?.(error)`, is left to the analysis of the callers.
    const isOwnHook = code.isOptional && code.path.length === 2 && code.path[0] === 'this';
    const name = calleeNameOf(code);
    return isOwnHook && !modulesWith(name).some((other) => defines(other, name));
  }
  const name = accessedName(code);
  if (typeof name !== 'string' || !isOnOwnObject(node)) return false;
  return modulesWith(name).every((other) => find(other, 'load', name).length === 0);
}
