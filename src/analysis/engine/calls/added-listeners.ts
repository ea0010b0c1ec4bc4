/* Finds the listeners of an event in the code of a process, whether or not the engine runs that code. */
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import { constantKeyOf, nodesOf, type Node } from '../../project/references.ts';
import type { Interpreter } from '../interpreter.ts';
import { LISTENING } from './observers.ts';

export interface AddedListener {
  readonly emitter: Node | undefined;
  readonly listener: Node | undefined;
}

/** The listeners of an event, on any emitter. */
export function listenersFor({ project }: Interpreter, event: string): AddedListener[] {
  const modules = project.filesOfProcessMentioning(event).flatMap((file) => project.load(file) ?? []);
  return modules.flatMap((module) => {
    // `for (const name of ['error', 'close']) emitter.on(name, stop)`
    const isListed = instructionsOf(module.functions, 'list').some(({ items }) =>
      items.some(({ value }) => constantKeyOf(value) === event),
    );
    const nodes = module.functions.flatMap((fn) => nodesOf(fn, module));
    return nodes.flatMap(({ code, sources }) => {
      if (code.op !== 'call' || !LISTENING.test(calleeNameOf(code))) return [];
      const [name, listener] = code.args.map(({ value }) => value);
      const hears = constantKeyOf(name) === event || (isListed && constantKeyOf(name) === undefined);
      return hears ? { emitter: sources.get(code.receiver), listener: sources.get(listener) } : [];
    });
  });
}
