/* Recognises a method that stands for an abstract one, as `read() { throw new Error('Override'); }` does. */
import { contains, isWithin, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import type { IrFunction } from '../ir/instructions.js';
import { instructionsOf } from '../ir/uses.js';
import type { Project } from '../selection/project.js';

/** Whether a function does nothing but throw a new error. `onError(error) { throw error; }` really runs. */
const onlyThrows = (fn: IrFunction): boolean =>
  fn.blocks.find(({ terminator }) => terminator.op !== 'jump')?.terminator.op === 'throw' &&
  instructionsOf([fn], 'call').every(({ isDiscarded }) => !isDiscarded) &&
  instructionsOf([fn], 'read').every(({ variable }) => !fn.parameterNames.includes(variable.name));

/** Whether a function only throws, and another class that has a base class has a method of its name. */
export function isPlaceholder(fn: IrFunction, project: Project): boolean {
  const functions = fn.name && onlyThrows(fn) ? project.functionsNear(fn.at.file, fn.name) : [];
  const overrides = functions.filter((other) => other.name === fn.name && !onlyThrows(other));
  return instructionsOf(functions, 'object').some(
    ({ prototype, at }) => prototype !== undefined && overrides.some((other) => contains(at, other.at)),
  );
}

/** In a handler, an override may exit or throw, so a placeholder is not assumed to return there. */
export const isInHandler = ({ errors }: State, site: Site): boolean =>
  errors.some(({ origins }) => origins.some(({ handler }) => handler && isWithin(site, handler)));
