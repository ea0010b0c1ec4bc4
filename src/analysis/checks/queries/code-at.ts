/* Finds the lowered code at a site. */
import { encloses, type Site } from '../../domain/sites.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Call, IrFunction } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';

export const functionAt = ({ project }: Interpreter, { at }: Site): IrFunction | undefined =>
  project.moduleOf(at.file)?.functions.findLast((fn) => encloses(fn.at, at));

/** Whether a site is a call that passes a test. */
export function isCallThat(
  interpreter: Interpreter,
  site: Site,
  test: (call: Call, fn: IrFunction) => boolean,
): boolean {
  const fn = functionAt(interpreter, site);
  const call = fn && instructionsOf([fn], 'call').find(({ at }) => at === site.at);
  return call !== undefined && fn !== undefined && test(call, fn);
}
