/* The functions that a client calls back: the handlers of a consumer, and the listeners of its events. */
import { profileOf, typeOf } from '../../../clients/index.ts';
import { newError, Status } from '../../domain/errors.ts';
import { heapObject, withField } from '../../domain/heap.ts';
import { newSession } from '../../domain/sessions.ts';
import { returning, type Outcome, type State } from '../../domain/state.ts';
import { isCallable, constantTextOf, type Value } from '../../domain/values.ts';
import { variantTable, type VariantTable } from '../../domain/variants.ts';
import { mark, onCatch } from '../../engine/errors/error-flow.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { observe } from '../../engine/promises.ts';
import { activationOf, callAndDiscard, register, SIDE_PATH } from '../../models/events.ts';
import { addsDataListener } from '../../models/listener-kinds.ts';
import { clientShape, kindOf, RECORD } from '../api.ts';
import { consumerKind } from '../consumers/consumers.ts';
import { noteHandler } from '../consumers/crashes.ts';
import type { ClientCall } from '../events.ts';

/** The field of a producer that holds its listener for `ready` until it connects. */
const ON_READY = '[on ready]';

const isListening = ({ name }: ClientCall): boolean =>
  name === 'on' || name === 'once' || name === 'addListener';

/** The listener that a call registers for an event of a librdkafka producer. */
export function listenerOf(event: ClientCall, name: string): Value | undefined {
  const [first, listener] = event.invocation.args;
  const isProducer = profileOf(event.client).hasProducerEvents && kindOf(event.receiver) === 'producer';
  if (!isProducer || !isListening(event)) return undefined;
  return constantTextOf(first) === name && isCallable(listener) ? listener : undefined;
}

/**
 * Calls a function at once on the client's behalf, and then returns `result`. A path on which it throws or
 * rejects ends the process.
 */
export function callBack(
  interpreter: Interpreter,
  callback: Value,
  call: Invocation,
  args: readonly Value[],
  result: Value,
): Outcome[] {
  return callAndDiscard(interpreter, callback, call, args).flatMap((after) => {
    const isRejected = after.value.kind === 'promise' && after.value.isRejected;
    observe(after.state, after.value);
    if (isRejected && interpreter.entry) {
      interpreter.host.exit({ ...after, kind: 'throw', entry: interpreter.entry, site: call.site });
    }
    return isRejected ? [] : [returning(after.state, result)];
  });
}

function takeReadyListener(state: State, producer: Value): Value | undefined {
  const patch = state.heap.get(producer);
  const listener = patch?.fields.get(ON_READY);
  if (patch && listener) {
    state.set(producer, {
      ...patch,
      fields: new Map([...patch.fields].filter(([name]) => name !== ON_READY)),
    });
  }
  return listener;
}

/** Runs the listener that waits for a producer to connect, in the same flow. */
export function emitReady(
  interpreter: Interpreter,
  { producer, receiver, invocation }: ClientCall,
): Outcome[] {
  const listener = takeReadyListener(invocation.state, producer);
  // The listener's two arguments, `info` and `metadata`, are unknown.
  const info = interpreter.values.term('unknown', [], { site: invocation.site });
  return listener
    ? callBack(interpreter, listener, invocation, [info, info], receiver)
    : [returning(invocation.state, receiver)];
}

/** The listeners of the producers that a path has not connected become entry points. */
export function exposeWaitingListeners(interpreter: Interpreter, state: State): void {
  // A side path runs a listener in the middle of another path, which may still connect the producers.
  if (state.marks & SIDE_PATH) return;
  for (const { producer } of state.sessions) {
    const listener = takeReadyListener(state, producer);
    if (listener) interpreter.expose(state, listener, { kind: 'fire-and-forget' });
  }
}

/**
 * Handles `producer.on('ready', listener)` on a new producer. The listener runs when `connect()` is called,
 * or at once if that is under way. Undefined for any other call.
 */
export function deferReadyListener(interpreter: Interpreter, event: ClientCall): Outcome[] | undefined {
  const {
    producer,
    receiver,
    invocation: { state },
  } = event;
  const listener = listenerOf(event, 'ready');
  if (!listener) return undefined;

  const isConnecting = state.unfinished?.producer === producer && state.unfinished.step === 'connect';
  if (!isConnecting && state.sessionOf(producer)?.setup !== 'new') return undefined;
  const patch = state.heap.get(producer) ?? heapObject('patch');
  // There is room for one listener. A second is registered like any other.
  if (patch.fields.has(ON_READY)) return undefined;

  state.set(producer, withField(patch, ON_READY, listener));
  return isConnecting ? emitReady(interpreter, event) : [returning(state, receiver)];
}

/**
 * Calls the listener of delivery reports with a failed send, on a side path. The client fails the commit too,
 * so the listener need not surface the error.
 */
export function reportFailedDelivery(
  interpreter: Interpreter,
  { client, producer, invocation }: ClientCall,
  listener: Value,
  bitOf: (table: VariantTable) => number,
): void {
  const { site } = invocation;
  const state = invocation.state.fork();
  const table = variantTable(client, 'send', 'callback');
  const bit = bitOf(table);
  const report = interpreter.values.term('result', [], { site });
  const error = interpreter.values.term('error', [], { taint: bit });

  // No path has made this send, so its transaction and its records are made up here.
  const call = { site, table, producer, begin: undefined };
  const payloads = [interpreter.values.term('payload', [report])];
  state.putSession({ ...newSession(client, producer, producer), phase: 'open' });
  state.putError(newError(bit, producer, { site, call, begin: undefined, mask: table.all, payloads }));
  onCatch(interpreter, state, error, activationOf(listener, site));
  mark(state, bit, Status.Surfaced);
  callAndDiscard(interpreter, listener, { ...invocation, state }, [error, report]);
}

/** Makes an entry point of each handler in the options of `consumer.run({ eachMessage })`. */
function registerConsumerHandlers(interpreter: Interpreter, event: ClientCall, options: Value): void {
  const { state, site } = event.invocation;
  for (const [key, handler] of state.get(options)?.fields ?? []) {
    const payload = event.method.handlers?.[key];
    const kind = consumerKind(interpreter, state, options, key);
    const resolved = interpreter.force(state, handler);
    noteHandler(interpreter, event, resolved);
    const shapes = payload === undefined ? [] : [clientShape(event.client, payload)];
    interpreter.expose(state, resolved, { kind, site, shapes });
  }
}

/**
 * The functions that a method gets become entry points, with the records or payloads that the client calls
 * them with.
 */
export function registerHandlers(interpreter: Interpreter, event: ClientCall): void {
  const { client, type, method, invocation } = event;
  const { state, args, site } = invocation;
  const [first, second] = args;
  if (method.handlers && first) {
    registerConsumerHandlers(interpreter, event, first);
  } else if (method.passes && isCallable(first)) {
    interpreter.expose(state, first, {
      kind: 'callback',
      site,
      shapes: [clientShape(client, method.passes)],
    });
  } else if (first?.kind === 'constant' && second && first.value === typeOf(client, type).recordEvent) {
    // `consumer.on('data', (record) => …)`
    const kind = addsDataListener(interpreter, invocation) ? 'data-listener' : 'listener';
    interpreter.expose(state, second, { kind, site, shapes: [RECORD] });
  } else if (method.record === 'counted' && args.length === 1 && isCallable(first)) {
    // `consumer.consume((error, record) => …)`
    interpreter.expose(state, first, { kind: 'listener', site, shapes: [undefined, RECORD] });
  } else if (isListening(event) && second) {
    register(interpreter, second, invocation, { kind: 'fire-and-forget' });
  }
}
