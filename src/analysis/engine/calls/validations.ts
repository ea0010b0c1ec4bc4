/*
 * Recognises the calls that reject bad input by throwing. Like an awaited unknown call, they can leave a
 * transaction open:
 *
 *   const transaction = await producer.transaction();
 *   const order = orderSchema.parse(input);
 *
 * They fail in an imported transaction too, because only its callers show whether the program goes on.
 */
import { isActive } from '../../domain/sessions.ts';
import type { Outcome } from '../../domain/state.ts';
import { libraryNameOf, type Value } from '../../domain/values.ts';
import type { Call } from '../../ir/instructions.ts';
import { calleeNameOf } from '../../ir/uses.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';
import { functionsIn, sourceValueOf } from './reached-code.ts';

const SCHEMA_LIBRARIES = /^(?:zod|valibot)\b/;

const isParse = (code: Call): boolean => calleeNameOf(code) === 'parse';

/** Whether a call is made without `await`, in a transaction that has not failed. */
function isInHealthyTransaction({ previous }: Interpreter, { state, code }: Invocation): boolean {
  if (previous || state.errors.length > 0) return false; // nothing fails in a second call
  return code?.isAwaited === false && state.sessions.some(isActive);
}

/** Whether a call in a transaction is a schema's `parse()`. `path.parse()` and `qs.parse()` do not throw. */
export function parsesWithSchema(interpreter: Interpreter, callee: Value, call: Invocation): boolean {
  const { code } = call;
  if (!code || !isParse(code) || !isInHealthyTransaction(interpreter, call)) return false;
  if (/schema$/i.test(code.path.at(-2) ?? '')) return true;
  return SCHEMA_LIBRARIES.test(libraryNameOf(sourceValueOf(interpreter, callee)) ?? '');
}

/**
 * The outcomes in which an imported helper throws in a transaction. Its result stays that of an unknown call,
 * because two attempts at `send(encode(order))` must be seen to have the same record.
 */
export function failuresOfHelper(interpreter: Interpreter, callee: Value, call: Invocation): Outcome[] {
  if (call.isNew || !interpreter.isLazy(callee) || !isInHealthyTransaction(interpreter, call)) return [];
  const helper = sourceValueOf(interpreter, callee);
  const mayThrow = functionsIn(helper)
    .flatMap(({ blocks }) => blocks.filter(({ handler }) => !handler)) // it may catch its own error
    .flatMap(({ instructions, terminator }) => [...instructions, terminator])
    .some((code) => code.op === 'throw' || (code.op === 'call' && isParse(code)));
  if (!mayThrow) return [];

  const state = call.state.fork();
  const receiver = interpreter.force(state, call.receiver);
  return interpreter.call(helper, { ...call, state, receiver }).filter(({ isThrow }) => isThrow);
}
