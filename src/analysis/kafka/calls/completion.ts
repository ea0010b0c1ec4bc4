/* How a call of a client's method completes: by returning, with a promise or through a callback. */
import { looksLikeCallback } from '../../name-guesses/clients.ts';
import { profileOf, typeOf, type CallStyle } from '../../../clients/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status } from '../../domain/errors.ts';
import type { Outcome } from '../../domain/state.ts';
import { isCallable, type Value } from '../../domain/values.ts';
import { doubt, errorsWhere, onCatch } from '../../engine/errors/error-flow.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { pathOfTerm } from '../../engine/calls/calls.ts';
import { activationOf } from '../../models/events.ts';
import { clientShape, kindOf, partOf, RECORD, RECORDS } from '../api.ts';
import { isBlocking } from './blocking-calls.ts';
import type { ClientCall } from '../events.ts';
import { callBack } from './listeners.ts';

/** Whether a lone argument is the method's input, as in `send(record)`, and so no callback. */
const takesData = ({ style, operation }: ClientCall['method']): boolean =>
  style === 'either' && operation !== 'commit' && operation !== 'abort' && operation !== 'close';

/** Whether an operation's last argument may be a callback of unknown origin, as in `commit(done)`. */
function mayBeCallback(last: Value, method: ClientCall['method'], argumentCount: number): boolean {
  if (last.kind !== 'term' || method.operation === undefined) return false;
  if (argumentCount <= (method.callbackIndex ?? 0)) return false; // only data stands at that position
  if (argumentCount === 1 && takesData(method)) return false;
  return last.shape?.is !== 'client' && last.shape?.is !== 'record';
}

/** The function to which a call reports its result, if it has one. */
export function callbackOf({ client, method, invocation: { args } }: ClientCall): Value | undefined {
  const last = args.at(-1);
  // A port of the Java API may take callbacks, as in `producer.commitTransaction(done);`.
  if (profileOf(client).behaviour.hasAnyCallStyle && method.operation !== 'send') {
    return isCallable(last) || looksLikeCallback(pathOfTerm(last).join()) ? last : undefined;
  }
  if (method.style === 'sync' || method.style === 'promise' || !last) return undefined;
  return isCallable(last) || mayBeCallback(last, method, args.length) ? last : undefined;
}

/** How a call completes. */
export function styleOf(interpreter: Interpreter, event: ClientCall): CallStyle {
  const {
    client,
    method,
    invocation: { code },
  } = event;
  if (profileOf(client).behaviour.hasAnyCallStyle && callbackOf(event)) return 'callback';
  if (profileOf(client).behaviour.hasAnyCallStyle && code?.isDiscarded && !code.isAwaited) {
    return isBlocking(interpreter, event) ? 'sync' : 'promise';
  }
  if (method.style !== 'either') return method.style;
  return callbackOf(event) ? 'callback' : 'promise';
}

/**
 * Whether a call passes a callback where the client takes none. A check reports the call, and its path ends
 * there, so that the consequences are not reported too.
 */
export function hasIgnoredCallback({ client, method, invocation: { args } }: ClientCall): boolean {
  if (method.style === 'promise' && args.some(isCallable) && !profileOf(client).behaviour.hasAnyCallStyle) {
    return true;
  }
  // The callback stands where the client expects options.
  return method.takes?.[0]?.is === 'options' && isCallable(args[0]);
}

/** The value that a call returns if it succeeds. */
export function resultOf(
  { values }: Interpreter,
  { client, method, receiver, producer, invocation: { site } }: ClientCall,
): Value {
  if (method.returns === 'this') return receiver;
  if (method.role === 'pause') return values.library('resumeConsumer');
  if (method.record === 'given' || method.record === 'counted') {
    return values.term('consumed', [], {
      site,
      shape: method.record === 'given' ? RECORD : RECORDS,
      isFresh: true,
    });
  }

  const shape = clientShape(client, method.returns ?? 'other');
  if (method.operation === 'begin' && shape.is === 'client') {
    return values.term('resource', [producer], { site, shape });
  }
  if (kindOf(receiver) === 'context') return partOf(values, receiver, shape);
  if (shape.is === 'client') {
    // Each call that returns a source of items, such as a stream of records, gives other items.
    const hasItems = typeOf(shape.client, shape.type).items !== undefined;
    return values.term('resource', [], { site, shape, isFresh: hasItems });
  }

  // Among the other operations, only a send has a result.
  if (method.operation === 'send') return values.term('resource', [], { site, shape });
  if (method.operation !== undefined) return values.undefined;
  // The result of a method such as `isConnected()` depends on the producer.
  return values.term('result', receiver === producer ? [producer] : [], { site, shape });
}

/** Calls an error-first callback at once with each result. */
export function completeByCallback(
  interpreter: Interpreter,
  callback: Value,
  outcomes: readonly Outcome[],
  { invocation, method, receiver }: ClientCall,
): Outcome[] {
  const result = method.returns === 'this' ? receiver : interpreter.values.undefined;
  return outcomes.flatMap(({ state, value, isThrow }) => {
    if (isThrow) onCatch(interpreter, state, value, activationOf(callback, invocation.site));
    const args = isThrow ? [value] : [interpreter.values.constant(null), value];
    const after = callBack(interpreter, callback, { ...invocation, state }, args, result);
    // An unknown last argument of `produce()` may be its headers, and no callback that gets the error.
    const mayBeHeaders = callback.kind === 'term' && method.callbackIndex;
    if (!isThrow || !mayBeHeaders) return after;
    for (const { state: path } of after) {
      const surfaced = errorsWhere(path, (error) => has(error, Status.Surfaced));
      doubt(path, surfaced & value.taint, invocation.site, DoubtReason.UnknownHandler);
    }
    return after;
  });
}
