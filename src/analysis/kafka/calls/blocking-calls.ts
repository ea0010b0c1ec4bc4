/*
 * Tells whether a call without `await` blocks, with the Java client's API. Java's own methods do, and so do
 * those of some bindings. A port may return promises instead, and the `await` is then missing.
 */
import { JAVA_METHODS } from '../../../clients/java-methods.ts';
import { nameIn, shapeOf, untyped } from '../../domain/values.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { calleeNameOf, instructionsOf } from '../../ir/uses.ts';
import type { ClientCall } from '../events.ts';
import { methodOf } from '../recognition/own-methods.ts';

/** Whether the declaration of a method says that it returns a promise. Undefined if there is none. */
function declaresPromise({ name, receiver, invocation }: ClientCall): boolean | undefined {
  if (methodOf(invocation.state, untyped(receiver), name)?.fn?.isAsync) return true;
  const declared = shapeOf(receiver.args[0]);
  const type = declared?.is === 'object' ? declared.fields.get(name)?.() : undefined;
  return type?.is === 'function' ? type.returns()?.is === 'promise' : undefined;
}

/** The methods that the same file awaits on the receiver of a call. */
function awaitedMethodsOf({ project }: Interpreter, { receiver, invocation }: ClientCall): string[] {
  const { code, frame, site } = invocation;
  // The parameter of another function may be another kind of producer, unless it is kept as `this.producer`.
  const isParameter = nameIn(untyped(receiver), 'parameter') !== undefined && code?.path[0] !== 'this';
  const functions = isParameter && frame ? [frame.closure.fn] : project.moduleOf(site.at.file)?.functions;

  const owner = code?.path.slice(0, -1).join();
  return instructionsOf(functions ?? [], 'call')
    .filter(({ isAwaited, path }) => isAwaited && path.slice(0, -1).join() === owner)
    .map(calleeNameOf);
}

/**
 * Whether the code awaits enough of the producer's calls to show that they return promises. One stray `await`
 * is harmless on a blocking client, so an abort alone is not enough. A send returns a future in Java too.
 */
function awaitsBlockingCalls(interpreter: Interpreter, call: ClientCall): boolean {
  const awaited = awaitedMethodsOf(interpreter, call);
  const awaits = (names: readonly string[]): boolean => names.some((name) => awaited.includes(name));
  const { commit, abort, init, begin, sendOffsets } = JAVA_METHODS;
  return awaits(commit) || (awaits(abort) && awaits([...init, ...begin, ...sendOffsets]));
}

/**
 * Whether a call whose result is discarded, such as `producer.commitTransaction();`, blocks and may throw.
 */
export function isBlocking(interpreter: Interpreter, call: ClientCall): boolean {
  const { operation } = call.method;
  if (operation !== 'commit' && operation !== 'abort') return true;
  return !(declaresPromise(call) ?? awaitsBlockingCalls(interpreter, call));
}
