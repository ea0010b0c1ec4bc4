/*
 * An unhandled rejection ends the process, unless the program listens for it and goes on:
 *
 *   process.on('unhandledRejection', (error) => console.error(error));
 *
 * A listener that does more than log may exit, so it changes nothing.
 */
import { oncePer } from '../../../support/memoize.js';
import { calleeNameOf, instructionsOf } from '../../ir/uses.js';
import { constantKeyOf, nodesOf, type Node } from '../../project/references.js';
import { LISTENING, Observers } from '../calls/observers.js';
import type { Interpreter } from '../interpreter.js';

/** For each listener of an event of the process, the instruction that gives it, if that is known. */
function listenersOf(interpreter: Interpreter, event: string): (Node | undefined)[] {
  const { project } = interpreter;
  const modules = project.filesOfProcessMentioning(event).flatMap((file) => project.load(file) ?? []);
  return modules.flatMap((module) => {
    // `for (const name of ['unhandledRejection', 'SIGTERM']) process.on(name, stop)`
    const isListed = instructionsOf(module.functions, 'list').some(({ items }) =>
      items.some(({ value }) => constantKeyOf(value) === event),
    );
    const nodes = module.functions.flatMap((fn) => nodesOf(fn, module));
    return nodes.flatMap(({ code, sources }) => {
      if (code.op !== 'call' || !LISTENING.test(calleeNameOf(code))) return [];
      const [name, listener] = code.args.map(({ value }) => value);
      const hears = constantKeyOf(name) === event || (isListed && constantKeyOf(name) === undefined);
      return hears ? [sources.get(listener)] : [];
    });
  });
}

export const survivesRejections = oncePer((interpreter: Interpreter): boolean => {
  const own = listenersOf(interpreter, 'unhandledRejection');
  // Without a listener of its own, a rejection is raised as an uncaught exception.
  const listeners = own.length > 0 ? own : listenersOf(interpreter, 'uncaughtException');
  return listeners.length > 0 && !listeners.some((node) => new Observers(interpreter, true).mayAct(node));
});
