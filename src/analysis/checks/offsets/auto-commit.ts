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
import type { ClientId } from '../../../clients/index.js';
import { reachable } from '../../domain/reachability.js';
import type { Site } from '../../domain/sites.js';
import type { Value } from '../../domain/values.js';
import { AUTO_COMMIT, autoCommitIn } from '../../kafka/consumers.js';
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
}

export const autoCommit: Check = ({ interpreter, report }) => {
  const consumers = new Map<Value, Consumer>();
  /** The settings that leave auto-commit on for a consumer; undefined once some path switches it off. */
  const enabled = new Map<Value, Site | undefined>();
  /** The call that sends the offsets of each consumer or group. */
  const sent = new Map<Value, Site>();
  /**
   * The consumers that may have nothing to auto-commit: automatic offset storing may be off, and this file
   * never calls the method that stores one.
   */
  const withoutOffsets = new Set<Value>();
  /** For each handler, its consumer, if only the type of that consumer is known. */
  const typedConsumers = new Map<Value | undefined, Value>();
  const note = (consumer: Value, setting: Consumer['setting'], site: Site): void => {
    const isOn =
      (setting === 'on' || setting === 'absent') && !(enabled.has(consumer) && !enabled.get(consumer));
    enabled.set(consumer, isOn ? site : undefined);
  };
  return {
    createdConsumer({ client, state, site, created, settings, at }) {
      const { method, keys = [], store } = AUTO_COMMIT[client] ?? {};
      // The first entry is the consumer's own settings. The rest are shared by all clients of a `Kafka`
      // object, and are ignored if unknown.
      const known = settings.filter((part, index) => index === 0 || part.kind !== 'term');
      const setting = autoCommitIn(interpreter, state, known, keys);
      if (
        store &&
        !useOfClientMember(interpreter, [store.method], interpreter.project.linted.functions) &&
        !['on', 'absent'].includes(autoCommitIn(interpreter, state, known, [[store.key]]))
      ) {
        withoutOffsets.add(created);
      }
      const group = firstSetting(interpreter, state, settings, ['groupId']);
      const place = site.beside(at);
      consumers.set(created, {
        client,
        setting,
        site: place,
        isNative: autoCommitIn(interpreter, state, known, [['enable.auto.commit']]) === 'on',
        group: typeof group === 'object' ? group.value : undefined,
      });
      if (method === undefined) note(created, setting, place);
    },
    called({ client, name, method, receiver, invocation: { state, site, args } }) {
      const where = AUTO_COMMIT[client];
      // kafkajs reads `autoCommit` only in `run()`, so it does not matter how the consumer was created.
      if (!consumers.has(receiver) && where?.method === name && where.keys.length === 0 && args[0]) {
        consumers.set(receiver, { client, setting: 'absent', isNative: false, group: undefined });
        for (const handler of state.get(args[0])?.fields.values() ?? []) {
          typedConsumers.set(handler, receiver);
        }
      }
      const consumer = consumers.get(receiver);
      if (consumer && where?.method === name) {
        const setting = autoCommitIn(interpreter, state, args.slice(0, 1), where.optionKeys);
        note(
          receiver,
          setting === 'absent' ? consumer.setting : setting,
          setting === 'absent' && consumer.setting === 'on' ? (consumer.site ?? site) : site,
        );
      }
      if (method.operation !== 'sendOffsets') return;
      const running = typedConsumers.get(interpreter.entry?.callee);
      if (running) sent.set(running, site);
      const group = args[0] && settingIn(interpreter, state, args[0], ['consumerGroupId']);
      if (typeof group === 'object') sent.set(group.value, site);
      for (const value of reachable(
        interpreter.values,
        state,
        args.filter(({ kind }) => kind !== 'closure'),
        'data',
      )) {
        if (consumers.has(value)) sent.set(value, site);
      }
    },
    finish() {
      for (const [value, { client, group, isNative, site: settings }] of consumers) {
        const call = sent.get(value) ?? (group && sent.get(group));
        const site = enabled.get(value);
        // Settings in another file are reported where the offsets are sent.
        if (call && site && !withoutOffsets.has(value)) {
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
