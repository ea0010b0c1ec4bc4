/*
 * Rule: no-consumer-auto-commit
 *
 * Reports a consumer that has auto-commit on although its offsets are sent in a transaction. Reports nothing
 * unless all of its settings are known.
 *
 * Reported:
 *   await consumer.run({ eachMessage: transactWithOffsets });
 * Accepted:
 *   await consumer.run({ eachMessage: transactWithOffsets, autoCommit: false });
 */
import { profileOf, type ClientId } from '../../../clients/index.js';
import { reachable } from '../../domain/reachability.js';
import type { Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { autoCommitIn } from '../../kafka/consumers.js';
import { firstSetting, settingIn } from '../../kafka/settings-reader.js';
import type { Check } from '../check.js';
import { useOfClientMember } from '../queries/client-members.js';

interface Consumer {
  readonly client: ClientId;
  /**
   * The auto-commit value in the settings that the consumer was created with. `site` is where they are
   * written.
   */
  readonly setting: ReturnType<typeof autoCommitIn>;
  readonly site?: Site;
  /** Whether the settings turn it on with librdkafka's key, `enable.auto.commit`. */
  readonly isNative: boolean;
  readonly group: Value | undefined;
  /** The settings or the call that leave auto-commit on. */
  enabledAt?: Site;
  /** Some path switches auto-commit off, or the consumer may store no offsets that it could commit. */
  isExempt?: boolean;
}

/** Records the setting that takes effect on one path. An unknown one may be off. */
function applySetting(consumer: Consumer, setting: Consumer['setting'], site: Site): void {
  if (setting === 'on' || setting === 'absent') consumer.enabledAt = site;
  else consumer.isExempt = true;
}

export const autoCommit: Check = ({ interpreter, report }) => {
  const consumers = new Map<Value, Consumer>();
  /** The `sendOffsets` call for each consumer, or for each group id. */
  const offsetCalls = new Map<Value, Site>();
  /** The consumer of each handler, such as `eachMessage`, if that consumer's creation was not seen. */
  const consumersByHandler = new Map<Value | undefined, Value>();
  return {
    createdConsumer({ client, state, site, created, settings, at }) {
      const { method, keys = [], store } = profileOf(client).consumer?.autoCommit ?? {};
      // The first entry is the consumer's own settings. The rest are shared by all clients of a `Kafka`
      // object, and are ignored if unknown.
      const known = settings.filter((part, index) => index === 0 || part.kind !== 'term');
      const setting = autoCommitIn(interpreter, state, known, keys);
      // Automatic offset storing may be off, and this file never calls the method that stores an offset.
      const mayStoreNothing =
        store &&
        !useOfClientMember(interpreter, [store.method], interpreter.project.linted.functions) &&
        !['on', 'absent'].includes(autoCommitIn(interpreter, state, known, [[store.key]]));
      const group = firstSetting(interpreter, state, settings, ['groupId']);
      const place = site.beside(at);
      const consumer: Consumer = {
        // Another path may have created it already.
        ...consumers.get(created),
        client,
        setting,
        site: place,
        isNative: autoCommitIn(interpreter, state, known, [['enable.auto.commit']]) === 'on',
        group: typeof group === 'object' ? group.value : undefined,
      };
      consumers.set(created, consumer);
      if (mayStoreNothing) consumer.isExempt = true;
      // If a method that starts the consumer has the setting, as `run()` does, its options decide instead.
      if (method === undefined) applySetting(consumer, setting, place);
    },
    called({ client, name, method, receiver, invocation: { state, site, args } }) {
      const where = profileOf(client).consumer?.autoCommit;
      // kafkajs reads `autoCommit` only in `run()`, so it does not matter how the consumer was created.
      if (!consumers.has(receiver) && where?.method === name && where.keys.length === 0 && args[0]) {
        consumers.set(receiver, { client, setting: 'absent', isNative: false, group: undefined });
        for (const handler of state.get(args[0])?.fields.values() ?? []) {
          consumersByHandler.set(handler, receiver);
        }
      }
      const consumer = consumers.get(receiver);
      if (consumer && where?.method === name) {
        const setting = autoCommitIn(interpreter, state, args.slice(0, 1), where.optionKeys);
        applySetting(
          consumer,
          setting === 'absent' ? consumer.setting : setting,
          setting === 'absent' && consumer.setting === 'on' ? (consumer.site ?? site) : site,
        );
      }
      if (method.operation !== 'sendOffsets') return;
      // The offsets belong to the consumer whose handler is running, or that the arguments name.
      const running = consumersByHandler.get(interpreter.entry?.callee);
      if (running) offsetCalls.set(running, site);
      const group = args[0] && settingIn(interpreter, state, args[0], ['consumerGroupId']);
      if (typeof group === 'object') offsetCalls.set(group.value, site);
      for (const value of reachable(
        interpreter.values,
        state,
        args.filter(({ kind }) => kind !== 'closure'),
        'data',
      )) {
        if (consumers.has(value)) offsetCalls.set(value, site);
      }
    },
    finish() {
      for (const [
        value,
        { client, group, isNative, site: settings, enabledAt: site, isExempt },
      ] of consumers) {
        const call = offsetCalls.get(value) ?? (group && offsetCalls.get(group));
        // Settings in another file are reported where the offsets are sent.
        if (call && site && !isExempt) {
          report({
            kind: 'auto-commit',
            detail: site.at !== settings?.at ? 'options' : isNative ? 'native' : 'settings',
            site: site.at.file === interpreter.project.linted.file ? site : call.beside(site.at),
            client,
            operation: 'sendOffsets',
            call,
            related: call,
          });
        }
      }
    },
  };
};
