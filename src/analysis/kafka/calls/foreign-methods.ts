/* Runs a call of a method that a client's value lacks: that of another client, or an invented one. */
import { foreignOperationOf, profiles } from '../../../clients/index.ts';
import type { Operation } from '../../../taxonomy/index.ts';
import type { Outcome } from '../../domain/state.ts';
import { fieldNameOf, nameIn, shapeOf, type Shape, type Term } from '../../domain/values.ts';
import { endPath } from '../../engine/limits/abandoned-paths.ts';
import { callUnknown } from '../../engine/calls/unknown-calls.ts';
import type { Invocation, Interpreter } from '../../engine/interpreter.ts';
import { kindOf, producerOf } from '../api.ts';
import type { Observer } from '../events.ts';

/** The operation that a missing method is meant to perform: an abort for `transaction.rollback()`. */
function intendedOperationOf(
  receiver: Term,
  { client, type }: Extract<Shape, { is: 'client' }>,
  name: string,
): Operation | undefined {
  const operation = foreignOperationOf(client, type, name);
  if (operation) return operation;
  // `consumer.commitTransaction()`: no consumer has such a method, so a producer's is meant.
  if (kindOf(receiver) !== 'consumer' || !name.includes('Transaction')) return undefined;
  return profiles.map(({ id }) => foreignOperationOf(id, 'producer', name)).find(Boolean);
}

/** Undefined if the receiver is no client's value, or may well have the method. */
export function callForeignMethod(
  interpreter: Interpreter,
  observer: Required<Observer>,
  callee: Term,
  call: Invocation,
): Outcome[] | undefined {
  const name = fieldNameOf(callee) ?? call.code?.path.at(-1) ?? '';
  const receiver = callee.op === 'field' ? callee.args[0] : call.receiver;
  const shape = shapeOf(receiver);
  if (receiver?.kind !== 'term' || shape?.is !== 'client') return undefined;

  const operation = intendedOperationOf(receiver, shape, name);
  const producer = producerOf(interpreter.values, receiver);
  const session = call.state.sessionOf(producer);
  // All methods of a transaction are known if the client itself has made its producer (a `resource`), and no
  // unknown code has received it. A wrapper may add methods.
  const areMethodsKnown =
    kindOf(receiver) === 'transaction' &&
    nameIn(producer, 'resource') !== undefined &&
    session?.isEscaped === false;
  // The key must be a plain name: not a computed one, nor one that every object has, such as `toString`.
  const isInvented =
    areMethodsKnown && /^\w+$/.test(fieldNameOf(callee) ?? '') && !(name in Object.prototype);
  if (operation === undefined && !isInvented) return undefined;

  interpreter.host.resolved(call.site, callee, 'library');
  observer.calledForeign(
    { client: shape.client, type: shape.type, name, receiver, invocation: call },
    operation,
  );
  // The state of the transaction is unknown after such a call.
  if (session) call.state.putSession({ ...session, isEscaped: true });
  // Without the begin there is no transaction, so further reports would only be consequences of this one.
  if (operation === 'begin') return endPath(interpreter, call, 'refused');
  return callUnknown(interpreter, callee, call, true); // `isOpaque`: the method may do anything
}
