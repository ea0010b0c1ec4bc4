/*
 * Recognises an effect that looks like a recovery, but that nothing in the project completes:
 *
 *   this.lastAbortError = error;  // no code reads `lastAbortError`
 */
import type { Site } from '../../../domain/sites.ts';
import type { Interpreter } from '../../../engine/interpreter.ts';
import { accessedName } from '../../../ir/uses.ts';
import { find, nodesOf, type Node } from '../../../project/references.ts';

/** Whether a store is to `this` or to an object of the module. A library reads `ctx.status` itself. */
function isOnOwnObject({ code, sources }: Node): boolean {
  const owner = code.op === 'store' ? sources.get(code.object)?.code : undefined;
  return owner?.op === 'read' && (owner.variable.name === 'this' || owner.variable.depth === 0);
}

export function isUnusedEffect({ project }: Interpreter, { at }: Site): boolean {
  const module = project.moduleOf(at.file);
  const node = module?.functions
    .flatMap((fn) => nodesOf(fn, module))
    .findLast(({ code }) => code.op === 'store' && code.at === at);
  if (!node) return false;
  const name = accessedName(node.code);
  if (typeof name !== 'string' || !isOnOwnObject(node)) return false;
  return [project.linted.file, at.file]
    .flatMap((file) => project.modulesNear(file, name))
    .every((other) => find(other, 'load', name).length === 0);
}
