/* A queue passes its worker's error to the code that has added the task. That path is not executed, so this reads it from the code. */
import { oncePer } from '../../support/memoize.js';
import { contains } from '../domain/sites.js';
import type { Call, IrFunction, IrModule } from '../ir/instructions.js';
import { codeOf, instructionsOf } from '../ir/uses.js';
import { relevanceOf } from '../selection/relevance.js';

const ADDING: readonly string[] = ['push', 'pushAsync', 'unshift', 'unshiftAsync'];

/** The names with which code ends the process or the queue, or closes or makes a producer. */
const RECOVERING: readonly string[] = [
  'exit',
  'kill',
  'disconnect',
  'close',
  'producer',
  'Producer',
  'HighLevelProducer',
];

const nameOf = ({ path }: Call): string => path.at(-1) ?? '';

/** Whether a function of the module may get the error of a task, and give up a producer or the process. */
export const mayRecoverFromTask = oncePer((module: IrModule): boolean => {
  const withCallers = (names: readonly string[]): Set<string> =>
    new Set([...names, ...relevanceOf(module, names).names]);
  const [adding, recovering] = [withCallers(ADDING), withCallers(RECOVERING)];
  const calls = instructionsOf(module.functions, 'call');
  const additions = calls.filter((call) => adding.has(nameOf(call)));
  // The calls whose callbacks get the error: an addition, a promise chain on one, and `queue.error()`.
  const listening = calls.filter(
    (call) => nameOf(call) === 'error' || additions.some(({ at }) => at.start === call.at.start),
  );
  const getsError = (fn: IrFunction): boolean =>
    listening.some(({ at }) => contains(at, fn.at)) ||
    additions.some((call) => call.isAwaited && codeOf(fn).includes(call));
  const recovers = (fn: IrFunction): boolean =>
    instructionsOf([fn], 'call')
      .map(nameOf)
      .some((name) => recovering.has(name) && !adding.has(name));
  return module.functions.some((fn) => getsError(fn) && recovers(fn));
});
