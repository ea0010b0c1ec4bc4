/*
 * An abort never raises an abortable error, so the engine never executes the second abort here:
 *
 *   await tx.abort().catch((error) => (isAbortable(error) ? tx.abort() : process.exit(1)));
 *
 * This file reads the instructions of such a handler instead, to tell what its branch would do.
 */
import { JAVA_ABORT } from '../../../clients/java-methods.ts';
import type { ErrorOrigin } from '../../domain/errors.ts';
import { encloses, type Site } from '../../domain/sites.ts';
import { isLogCall } from '../../engine/calls/escalation.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import type { Block, Location } from '../../ir/instructions.ts';
import { allInstructionsOf } from '../../ir/uses.ts';
import { functionAround, userSite } from '../queries/report-sites.ts';

const ABORTS: readonly string[] = ['abort', JAVA_ABORT];

/**
 * Whether the handler of an abort's error may abort again: it or a function on the way to `test` has an abort
 * call, or it is in a loop that repeats the abort but not the begin.
 */
export function hasSecondAbort(
  { project }: Interpreter,
  { site: abort, handler, begin }: ErrorOrigin,
  test: Site,
): boolean {
  const functions = handler && project.moduleOf(handler.at.file)?.functions;
  if (!handler || !functions) return false;
  const code = functions
    .filter(({ at }) => encloses(at, handler.at) || encloses(handler.at, at))
    .flatMap(allInstructionsOf);

  // The handler calls `tx.abort()`, or the `rollBack()` through which the first abort was made.
  const calls = code.filter((instruction) => instruction.op === 'call');
  const callsToAbort = calls.filter((call) => abort.chain.some(({ at }) => at === call.at));
  const names = [...ABORTS, ...callsToAbort.flatMap(({ path }) => path.slice(-1))];
  if (calls.some(({ at, path }) => encloses(handler.at, at) && names.includes(path.at(-1) ?? ''))) {
    return true;
  }

  // The handler calls `decide(error)`, which has the test and mentions an abort.
  const helpers = test.chain
    .slice(handler.chain.length)
    .map(({ at }) => project.moduleOf(at.file)?.functions.findLast((fn) => encloses(fn.at, at)));
  if (helpers.some((fn) => ABORTS.some((name) => fn?.names.has(name)))) return true;

  // `for (;;) try { return await tx.abort(); } catch (error) { if (!isAbortable(error)) throw error; }`
  const leadsTo = (site: Site | undefined, place: Location): boolean =>
    site?.chain.some(({ at }) => at !== place && encloses(place, at)) === true;
  const loops = code.filter((instruction) => instruction.op === 'repeat');
  return loops.some(({ at }) => encloses(at, handler.at) && leadsTo(abort, at) && !leadsTo(begin, at));
}

/**
 * If the handler is the result of a factory, as in `.catch(ignoring(name))`, the call that installs it. The
 * mistake is in that call, since the factory may serve other errors too.
 */
export function useOfCurriedHandler(interpreter: Interpreter, { handler }: ErrorOrigin): Site | undefined {
  const functions = handler && interpreter.project.moduleOf(handler.at.file)?.functions;
  // The handler must be a function that something calls, and not a `catch` block.
  if (!handler?.caller || !functions?.some(({ at }) => at === handler.at)) return undefined;
  const use = userSite(handler.caller);
  const factory = functionAround(interpreter, handler.at);
  // An inline callback is installed while the function around it runs. A factory has returned by then.
  return factory && !use.chain.some(({ at }) => encloses(factory, at)) ? use : undefined;
}

/** Whether a branch throws, and at most logs or creates an error before. */
export function onlyThrows(interpreter: Interpreter, { instructions, terminator }: Block): boolean {
  const isQuiet = instructions.every(
    (code) => code.op !== 'call' || code.isThrown === true || isLogCall(interpreter, code),
  );
  if (!isQuiet) return false;
  if (terminator.op === 'jump') return onlyThrows(interpreter, terminator.target);
  return terminator.op === 'throw';
}
