/* Runs a function that the settings declare to begin a transaction, or to pass on a client's value. */
import { profileOf } from '../../../clients/index.ts';
import type { Outcome } from '../../domain/state.ts';
import { fieldNameOf, isCallable, shapeOf, type Shape, type Term, type Value } from '../../domain/values.ts';
import { callUnknown } from '../../engine/calls/unknown-calls.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { awaitedShape } from '../../engine/objects/shapes.ts';
import { clientShape } from '../api.ts';
import { impliedCall, type ClientCalls } from './client-calls.ts';

const isProducerShape = (shape: Shape | undefined): boolean =>
  shape?.is === 'client' && shape.type === 'producer' && !shape.isInTransaction;

/** The name of the only producer that a wrapper's module or object declares. */
function onlyProducerOf(owner: Value): string | undefined {
  const shape = shapeOf(owner);
  if (shape?.is !== 'object') return undefined;
  const producers = [...shape.fields].filter(([, field]) => isProducerShape(field()));
  return producers.length === 1 ? producers[0]?.[0] : undefined;
}

/** In `withTransaction(callback)`, the callback becomes an entry point. The rest is an unknown call. */
function passToCallback(interpreter: Interpreter, given: Shape, call: Invocation): Outcome[] {
  const callback = call.args.find(isCallable);
  if (callback) interpreter.expose(call.state, callback, { kind: 'callback', shapes: [given] });
  const wrapper = interpreter.values.term('unknown', [], { name: 'wrapper' });
  const args = call.args.filter((arg) => arg !== callback);
  return callUnknown(interpreter, wrapper, { ...call, args }, true); // `isOpaque`: it may do anything
}

export function callWrapper(
  interpreter: Interpreter,
  calls: ClientCalls,
  callee: Term,
  shape: Extract<Shape, { is: 'function' }>,
  call: Invocation,
): Outcome[] | undefined {
  const result = shape.returns();
  const given = awaitedShape(result);
  if (given?.is !== 'client') return undefined;
  if (shape.role === 'passes') return passToCallback(interpreter, given, call);

  // The transaction begins on the wrapper's only producer. If there is none, the field `''` stands for it.
  const { client } = given;
  const [owner = callee] = callee.args;
  const name = onlyProducerOf(owner) ?? '';
  const producer = interpreter.values.field(owner, name, { shape: clientShape(client, 'producer') });
  const returns = profileOf(client).behaviour.operationsOn === 'handle' ? given.type : 'this';
  const style = result?.is === 'promise' ? 'promise' : 'sync';
  const begin = impliedCall(client, producer, { operation: 'begin', style, returns }, { ...call, args: [] });
  return calls.call({ ...begin, name: fieldNameOf(callee) ?? '' });
}
