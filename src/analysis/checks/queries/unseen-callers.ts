/*
 * Tells whether the calls of a function that a check has seen are all of them. A retry helper may also serve
 * a database, and a method that its own class calls may have other callers in the files that import it.
 */
import { oncePer } from '../../../support/memoize.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { IrFunction, IrModule, Location } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';

/** The places that call a function of this name, or pass it on. */
const mentionsOf = oncePer(({ name }: IrFunction, { functions }: IrModule): Location[] =>
  [
    ...instructionsOf(functions, 'read').filter(({ variable }) => variable.name === name),
    ...instructionsOf(functions, 'call').filter(({ isMethod, path }) => isMethod && path.at(-1) === name),
  ].map(({ at }) => at),
);

export const namedFunctionAround = ({ project }: Interpreter, { at }: Site): IrFunction | undefined =>
  project.moduleOf(at.file)?.functions.findLast((fn) => fn.name !== undefined && encloses(fn.at, at));

/** Whether a function runs code that its caller supplies, as `retry(() => publish())` does. */
export const callsParameter = (fn: IrFunction): boolean =>
  instructionsOf([fn], 'call').some(({ path }) => path.length === 1 && fn.parameterNames.includes(path[0]));

/**
 * Whether a function may have a caller that is not in the call chain of any of the `seen` sites.
 *
 * @param seen - Sites in the function.
 */
export function hasUnseenCallers({ project }: Interpreter, fn: IrFunction, seen: Iterable<Site>): boolean {
  const { linted } = project;
  const { name = '', at, isPrivate } = fn;
  if (at.file !== linted.file || linted.exports.has(name)) return true; // other files may call it
  const calls = [...seen].flatMap(({ chain }) => chain.map((site) => site.at));
  const isSeen = (mention: Location): boolean =>
    encloses(at, mention) || calls.some((call) => encloses(call, mention)); // recursive, or in a seen chain
  return !mentionsOf(fn, linted).every(isSeen) || (!isPrivate && project.isCalledByImporter(name));
}
