/*
 * An unhandled rejection ends the process, unless the program listens for it and goes on:
 *
 *   process.on('unhandledRejection', (error) => console.error(error));
 *
 * A listener that does more than log may exit, so it changes nothing.
 */
import { oncePer } from '../../../support/memoize.js';
import { listenersFor, mayAnyAct } from '../calls/added-listeners.js';
import type { Interpreter } from '../interpreter.js';

export const survivesRejections = oncePer((interpreter: Interpreter): boolean => {
  const own = listenersFor(interpreter, 'unhandledRejection');
  // Without a listener of its own, a rejection is raised as an uncaught exception.
  const listeners = own.length > 0 ? own : listenersFor(interpreter, 'uncaughtException');
  return listeners.length > 0 && !mayAnyAct(interpreter, listeners);
});
