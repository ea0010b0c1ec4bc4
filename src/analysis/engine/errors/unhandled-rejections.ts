/*
 * An unhandled rejection ends the process, unless the program listens for it and goes on:
 *
 *   process.on('unhandledRejection', (error) => console.error(error));
 *
 * A listener that does more than log may exit, so it changes nothing.
 */
import { oncePer } from '../../../support/memoize.ts';
import { successorsOf } from '../../ir/liveness.ts';
import { readSource } from '../../project/file-system.ts';
import { listenersFor, mayAnyAct, type AddedListener } from '../calls/added-listeners.ts';
import type { Interpreter } from '../interpreter.ts';

/** The package, and the options of winston, that add a listener which exits. */
const EXITING_LISTENERS = ['close-with-grace', 'rejectionHandlers', 'handleRejections'];

/** Whether a listener is added to `process` at a top level, where no branch leads around it. */
function isAlwaysAdded({ call: { code, fn } }: AddedListener): boolean {
  if (fn.kind !== 'module' || code.op !== 'call' || code.path[0] !== 'process') return false;
  const own = fn.blocks.findIndex(({ instructions }) => instructions.includes(code));
  return fn.blocks
    .slice(0, own)
    .flatMap(successorsOf)
    .every(({ index }) => index <= own);
}

const isMentionedInProcess = ({ project }: Interpreter, name: string): boolean =>
  project.filesOfProcessMentioning(name).some((file) => readSource(file)?.includes(name));

export const survivesRejections = oncePer((interpreter: Interpreter): boolean => {
  const own = listenersFor(interpreter, 'unhandledRejection');
  // Without a listener of its own, a rejection is raised as an uncaught exception.
  const listeners = own.length > 0 ? own : listenersFor(interpreter, 'uncaughtException');
  if (!listeners.some(isAlwaysAdded) || mayAnyAct(interpreter, listeners)) return false;
  return !EXITING_LISTENERS.some((name) => isMentionedInProcess(interpreter, name));
});
