/*
 * Finds code that may recover from the error of a queued task. A queue passes its worker's error to the code
 * that added the task. The engine does not follow that path, so this file searches the IR by name for
 * fates.ts:
 *
 *   const tasks = queue(transact, 1);
 *   tasks.error(() => renew());
 */
import { oncePer } from '../../../../support/memoize.ts';
import { encloses } from '../../../domain/sites.ts';
import type { IrFunction, IrModule } from '../../../ir/instructions.ts';
import { allInstructionsOf, calleeNameOf, instructionsOf } from '../../../ir/uses.ts';
import { relevanceOf } from '../../../selection/relevance.ts';
import { STOPPING_METHODS } from '../../../domain/stopping-methods.ts';

/** The names of the calls that add a task to a queue. */
const ADDING: readonly string[] = ['push', 'pushAsync', 'unshift', 'unshiftAsync'];

/** The names of the calls that end the process or the queue, or that close or create a producer. */
const RECOVERING: readonly string[] = [
  ...STOPPING_METHODS,
  'exit',
  'kill',
  'disconnect',
  'producer',
  'Producer',
  'HighLevelProducer',
];

/** A function that may get the error of a task, and that closes or replaces a producer, or exits. */
export const recoveringTaskCallerIn = oncePer((module: IrModule): IrFunction | undefined => {
  const withCallers = (names: readonly string[]): Set<string> =>
    new Set([...names, ...relevanceOf(module, names).names]);
  const adding = withCallers(ADDING);
  const recovering = withCallers(RECOVERING);

  const calls = instructionsOf(module.functions, 'call');
  const additions = calls.filter((call) => adding.has(calleeNameOf(call)));
  // The calls whose callbacks receive the error: `queue.push(task, callback)`,
  // `queue.push(task).catch(callback)` and `queue.error(callback)`. Chained calls start at the same offset.
  const listening = calls.filter(
    (call) => calleeNameOf(call) === 'error' || additions.some(({ at }) => at.start === call.at.start),
  );
  const getsError = (fn: IrFunction): boolean =>
    listening.some(({ at }) => encloses(at, fn.at)) ||
    additions.some((call) => call.isAwaited && allInstructionsOf(fn).includes(call));
  // A function that adds a task is no recovery, even if its name is in both sets.
  const recovers = (fn: IrFunction): boolean =>
    instructionsOf([fn], 'call')
      .map(calleeNameOf)
      .some((name) => recovering.has(name) && !adding.has(name));
  return module.functions.find((fn) => getsError(fn) && recovers(fn));
});
