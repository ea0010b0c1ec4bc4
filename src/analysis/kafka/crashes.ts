/*
 * A kafkajs consumer with `retry: { retries: 0 }` does not redeliver a failed record from memory. It crashes,
 * and may then restart from the committed offsets (src/consumer/index.js, `onCrash`). It still runs the
 * fetched batches of its other partitions first (src/consumer/worker.js), so an exit in a CRASH listener does
 * not keep them from a broken producer.
 */
import { oncePer } from '../../support/memoize.js';
import type { Site } from '../domain/sites.js';
import { untyped, type Value } from '../domain/values.js';
import type { Entry, Machine } from '../engine/machine.js';
import type { ClientCall, Creation } from './events.js';
import { firstSetting, settingIn } from './settings-reader.js';

interface Consumer {
  readonly site: Site;
  readonly hasRetries: boolean;
}

/** The consumers by their values, and by their handlers. */
const consumersOf = oncePer<Machine, [], Map<Value, Consumer>>(() => new Map());

export function noteRetries(m: Machine, { state, settings, created, site }: Creation): void {
  const own = settingIn(m, state, settings[0] ?? m.values.undefined, ['retry']);
  // Without a `retry` of its own, a consumer has five retries, whatever the `Kafka` object has.
  const retries = own === 'absent' ? undefined : firstSetting(m, state, settings, ['retry', 'retries']);
  consumersOf(m).set(created, {
    site,
    hasRetries: typeof retries !== 'object' || m.force(state, retries.value) !== m.values.constant(0),
  });
}

export function noteHandler(m: Machine, { receiver }: ClientCall, handler: Value): void {
  const consumer = consumersOf(m).get(untyped(receiver));
  if (consumer) consumersOf(m).set(handler, consumer);
}

/** Where a handler's consumer is created, if it has no retries. If it is not known, any one may be it. */
export function consumerWithoutRetries(m: Machine, { callee }: Entry): Site | undefined {
  const own = consumersOf(m).get(callee);
  return (own ? [own] : [...consumersOf(m).values()]).find(({ hasRetries }) => !hasRetries)?.site;
}
