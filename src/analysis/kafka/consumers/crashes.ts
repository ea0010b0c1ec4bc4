/*
 * A kafkajs consumer with `retry: { retries: 0 }` does not redeliver a failed record from memory. It crashes,
 * and may then restart from the committed offsets (src/consumer/index.js, `onCrash`). It still runs the
 * fetched batches of its other partitions first (src/consumer/worker.js), so an exit in a CRASH listener does
 * not keep them from a broken producer.
 */
import type { Site } from '../../domain/sites.ts';
import { untyped, type Value } from '../../domain/values.ts';
import type { Entry, Interpreter } from '../../engine/interpreter.ts';
import type { ClientCall, Creation } from '../events.ts';
import { firstSetting, settingIn } from '../settings-reader.ts';
import { runState } from '../../engine/run-state.ts';

interface Consumer {
  readonly site: Site;
  readonly hasRetries: boolean;
}

/** The consumers by their values, and by their handlers. */
const consumersOf = runState(() => new Map<Value, Consumer>());

export function noteRetries(interpreter: Interpreter, { state, settings, created, site }: Creation): void {
  const retry = settingIn(interpreter, state, settings[0] ?? interpreter.values.undefined, ['retry']);
  // Without a `retry` of its own, a consumer has five retries, whatever the `Kafka` object has.
  const retries =
    retry === 'absent' ? undefined : firstSetting(interpreter, state, settings, ['retry', 'retries']);
  const isZero =
    typeof retries === 'object' && interpreter.force(state, retries.value) === interpreter.values.constant(0);
  consumersOf(interpreter).set(created, { site, hasRetries: !isZero });
}

export function noteHandler(interpreter: Interpreter, { receiver }: ClientCall, handler: Value): void {
  const consumer = consumersOf(interpreter).get(untyped(receiver));
  if (consumer) consumersOf(interpreter).set(handler, consumer);
}

/** Where a handler's consumer is created, if it has no retries. An unknown consumer may be any of them. */
export function consumerWithoutRetries(interpreter: Interpreter, { callee }: Entry): Site | undefined {
  const consumer = consumersOf(interpreter).get(callee);
  const candidates = consumer ? [consumer] : [...consumersOf(interpreter).values()];
  return candidates.find(({ hasRetries }) => !hasRetries)?.site;
}
