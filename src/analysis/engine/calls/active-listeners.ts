/*
 * Records the listeners on a library's object that may do more than log. They are not executed, so an event
 * that the library emits for them may be the recovery:
 *
 *   queue.on('error', () => process.exit(1));
 *   channel.on('close', () => process.exit(1));
 */
import { constantTextOf, libraryNameOf, untyped, type Value } from '../../domain/values.ts';
import { nodesOf } from '../../project/references.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';
import { runState } from '../run-state.ts';
import { Observers } from './observers.ts';

const listeningCalls = runState(() => new Map<Value, Invocation[]>());

/** Records a call such as `emitter.on(event, listener)`. */
export function noteListener(interpreter: Interpreter, call: Invocation): void {
  const isOfLibrary = libraryNameOf(call.receiver) !== undefined;
  if (isOfLibrary) listeningCalls(interpreter).getOrInsert(untyped(call.receiver), []).push(call);
}

function mayAct(interpreter: Interpreter, { code, frame, site }: Invocation): boolean {
  const module = interpreter.project.moduleOf(site.at.file);
  const node = module && frame && nodesOf(frame.closure.fn, module).find((other) => other.code === code);
  return new Observers(interpreter, true).mayAct(node?.sources.get(code?.args[1]?.value));
}

export function hasActiveListener(interpreter: Interpreter, emitter: Value, event: string): boolean {
  const calls = listeningCalls(interpreter).get(untyped(emitter)) ?? [];
  return calls.some((call) => constantTextOf(call.args[0]) === event && mayAct(interpreter, call));
}
