/* Finds the listeners of an event in the code of a process, whether or not the engine runs that code. */
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { constantKeyOf, nodesOf, type Node } from '../../project/references.ts';
import type { Interpreter } from '../interpreter.ts';
import { LISTENING, Observers } from './observers.ts';

export interface AddedListener {
  /** The call such as `emitter.on(event, listener)`. */
  readonly call: Node;
  readonly emitter: Node | undefined;
  readonly listener: Node | undefined;
}

/** The listeners of an event, on any emitter. */
export function listenersFor({ project }: Interpreter, event: string): AddedListener[] {
  const modules = project.filesOfProcessMentioning(event).flatMap((file) => project.load(file) ?? []);
  return modules.flatMap((module) => {
    // `for (const name of ['unhandledRejection', 'SIGTERM']) process.on(name, stop)`
    const isListed = instructionsOf(module.functions, 'list').some(({ items }) =>
      items.some(({ value }) => constantKeyOf(value) === event),
    );
    const nodes = module.functions.flatMap((fn) => nodesOf(fn, module));
    return nodes.flatMap((call) => {
      const { code, sources } = call;
      if (code.op !== 'call' || !LISTENING.test(calleeNameOf(code))) return [];
      const [name, listener] = code.args.map(({ value }) => value);
      const hears = constantKeyOf(name) === event || (isListed && constantKeyOf(name) === undefined);
      return hears ? { call, emitter: sources.get(code.receiver), listener: sources.get(listener) } : [];
    });
  });
}

/** Whether one of some listeners may do more than log or count. */
export const mayAnyAct = (interpreter: Interpreter, listeners: readonly AddedListener[]): boolean =>
  listeners.some(({ listener }) => new Observers(interpreter, true).mayAct(listener));
