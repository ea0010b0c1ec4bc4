/*
 * Recognises a consumer with the Java client's API, whose code is unknown. It is what the program polls:
 *
 *   const records = await reader.poll(1000);
 */
import { profileOf } from '../../../clients/index.ts';
import { newMark } from '../../domain/state.ts';
import { stops } from '../../domain/stopping-methods.ts';
import { fieldNameOf, nameIn, ownersOf, untyped, type Value } from '../../domain/values.ts';
import { looksLikeRewind } from '../../name-guesses/recovery.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { runState } from '../../engine/run-state.ts';

const consumersOf = runState(() => new Set<Value>());

/** The consumer, if a call is a poll. With librdkafka, `producer.poll();` has no result and is none. */
export function consumerPolledBy(callee: Value, { code }: Invocation): Value | undefined {
  const [, receiver] = fieldNameOf(callee) === 'poll' && !code?.isDiscarded ? ownersOf(callee) : [];
  return receiver && untyped(receiver);
}

/**
 * The values from which a value is read: for `records.partitions`, the records, the poll and its consumer.
 */
function sourcesOf(interpreter: Interpreter, value: Value | undefined): Value[] {
  const owners = ownersOf(value);
  const last = owners.at(-1);
  return last ? [...owners, ...sourcesOf(interpreter, interpreter.awaited.get(last))] : [];
}

/** Whether a value is the result of a poll, or the `records(partition)` of one. */
export function isPolledBatch(interpreter: Interpreter, value: Value): boolean {
  if (nameIn(untyped(value), 'element') !== undefined) return false; // it is one of the records
  const [first, second] = sourcesOf(interpreter, value).flatMap((source) => fieldNameOf(source) ?? []);
  return first === 'poll' || (first === 'records' && second === 'poll');
}

export const polledConsumerCount = (interpreter: Interpreter): number => consumersOf(interpreter).size;

export const isConsumer = (interpreter: Interpreter, value: Value): boolean =>
  consumersOf(interpreter).has(untyped(value));

/**
 * Whether a call after an error concerns only a consumer, and so does nothing for the producer:
 * `consumer.seek(partition, offset)`, `consumer.close()` or `records.partitions()`.
 */
export function concernsOnlyConsumer(interpreter: Interpreter, callee: Value, call: Invocation): boolean {
  if (looksLikeRewind(call.code?.path ?? [])) return true;
  const consumer = sourcesOf(interpreter, callee).find((source) => isConsumer(interpreter, source));
  if (!consumer) return false;
  // One object may do both jobs. `client.reconnect()` may then renew `client.producer`.
  return call.state.errors.some(
    ({ table, producer }) =>
      table !== undefined &&
      profileOf(table.client).consumer?.isPolled &&
      !ownersOf(producer).includes(consumer),
  );
}

/** The consumers that some path has closed or woken after an error. */
const stoppedConsumersOf = runState(() => new Set<Value>());

/** This path has done so, and has not created that consumer again. */
const CONSUMER_STOPPED = newMark();

/** Notes a call of unknown code, if it polls, stops or creates a consumer. */
export function noteConsumerCall(interpreter: Interpreter, callee: Value, call: Invocation): void {
  const { state, receiver, site } = call;
  const polled = consumerPolledBy(callee, call);
  if (polled) consumersOf(interpreter).add(polled);
  if (state.errors.length === 0) return;

  const stopped = stoppedConsumersOf(interpreter);
  const isMadeHere = (source: Value): boolean => source.kind === 'term' && source.site === site;
  if (stops(fieldNameOf(callee) ?? '', 'polled-consumer') && isConsumer(interpreter, receiver)) {
    stopped.add(untyped(receiver));
    state.marks |= CONSUMER_STOPPED;
  } else if ([...stopped].some((consumer) => sourcesOf(interpreter, consumer).some(isMadeHere))) {
    state.marks &= ~CONSUMER_STOPPED;
  }
}

/**
 * A poll throws after `consumer.close()`, and after the `consumer.wakeup()` with which Java ends its loop.
 */
export function isRefusedPoll(interpreter: Interpreter, callee: Value, call: Invocation): boolean {
  const polled = call.state.marks & CONSUMER_STOPPED ? consumerPolledBy(callee, call) : undefined;
  return polled !== undefined && stoppedConsumersOf(interpreter).has(polled);
}
