/*
 * Recognises the handlers that a job queue or a serverless platform calls again after they have failed. A
 * queue also reports the failure to its listeners. Those are not executed, so if one may do more than log, it
 * is not known that the next job runs on the same producer:
 *
 *   new Worker('orders', publish).on('failed', () => process.exit(1));
 */
import { oncePer } from '../../../support/memoize.js';
import { looksLikePlatformHandler } from '../../domain/name-guesses.js';
import { State } from '../../domain/state.js';
import type { Value } from '../../domain/values.js';
import type { IrFunction, Location } from '../../ir/instructions.js';
import { keyOf, nodesOf, type Node } from '../../project/references.js';
import { LISTENING, Observers } from '../calls/observers.js';
import { functionsIn } from '../calls/reached-code.js';
import { exportedValue } from '../imports.js';
import type { Machine } from '../machine.js';

/** How a job queue gets its handler, and reports that the handler has failed. */
export interface JobQueue {
  /** The option that holds the handler, if it is no argument of its own. */
  readonly option?: string;
  /** The names of the events, and of the decorators that listen to them. */
  readonly failures: RegExp;
  /** The packages whose objects emit those events. */
  readonly emitters: RegExp;
}

/** Whether an instruction adds a listener that may get a queue's failures, and may do more than log. */
function addsActiveListener(m: Machine, node: Node, { failures, emitters }: JobQueue): boolean {
  const { code, sources } = node;
  if (code.op === 'closure') {
    return (
      code.fn.decorators.some(({ name = '' }) => failures.test(name)) && new Observers(m, true).mayAct(node)
    );
  }
  if (code.op !== 'call' || !LISTENING.test(code.path.at(-1) ?? '')) return false;
  const [event, listener] = code.args.map(({ value }) => value);
  // Any code can follow `await once(worker, 'failed')`.
  if (failures.test(keyOf(listener) ?? '')) return true;
  const name = keyOf(event);
  if (name !== undefined && !failures.test(name)) return false;
  const observers = new Observers(m, true);
  const library = observers.libraryOf(node);
  return (library === '' || emitters.test(library)) && observers.mayAct(sources.get(listener));
}

const activeListenerOf = oncePer(
  (m: Machine, queue: JobQueue): Location | undefined =>
    m.project
      .errorHandlerFiles()
      .flatMap((file) => m.project.load(file) ?? [])
      .flatMap((module) => module.functions.flatMap((fn) => nodesOf(fn, module)))
      .flatMap((node) => ('at' in node.code && addsActiveListener(m, node, queue) ? node.code.at : []))[0],
);

/** For each worker that is not assumed to run again, the listener that may exit or recover. */
export const failureListenersOf = oncePer<Machine, [], Map<IrFunction, Location>>(() => new Map());

/** Whether a listener may exit or recover when a worker fails. If so, records it in `failureListenersOf`. */
export function isSupervised(m: Machine, worker: Value, queue: JobQueue | undefined): boolean {
  const listener = queue && activeListenerOf(m, queue);
  if (!listener) return false;
  for (const fn of functionsIn(worker)) failureListenersOf(m).set(fn, listener);
  return true;
}

/** Whether a function is exported under a name such as `handler`, for a platform and not for the project. */
export function isPlatformHandler(m: Machine, callee: Value): boolean {
  const { exports, file } = m.project.linted;
  if (m.entry?.kind !== 'module' || functionsIn(callee).some((fn) => m.entered.has(fn))) return false;
  const valueOf = (name?: string): Value =>
    exportedValue(m, new State(m.shared), file, name) ?? m.values.undefined;
  const names = [...((exports.size > 0 ? exports : m.shared.get(valueOf())?.fields)?.keys() ?? [])];
  return (
    names.some((name) => looksLikePlatformHandler(name, names) && valueOf(name) === callee) &&
    !m.project.allImportersOf(file)
  );
}
