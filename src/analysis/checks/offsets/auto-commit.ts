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
import { profileOf, type ClientId } from '../../../clients/index.ts';
import { AUTO_COMMIT_KEY } from '../../../clients/java-methods.ts';
import { reachable } from '../../domain/reachability.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { constantTextOf, type Value } from '../../domain/values.ts';
import { consumerPolledBy } from '../../kafka/consumers/polled-consumers.ts';
import { sourceValueOf } from '../../engine/calls/reached-code.ts';
import { sourcesIn } from '../../kafka/consumers/batches.ts';
import { autoCommitIn } from '../../kafka/consumers/consumers.ts';
import type { ClientCall } from '../../kafka/events.ts';
import { firstSetting, settingIn } from '../../kafka/settings-reader.ts';
import type { Check } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import { useOfClientMember } from '../queries/client-members.ts';

interface Consumer {
  readonly client: ClientId;
  /**
   * The auto-commit value in the settings that the consumer was created with. `site` is where they are
   * written.
   */
  readonly setting: ReturnType<typeof autoCommitIn>;
  readonly site?: Site;
  /** Whether `enable.auto.commit` turns it off: the settings have that key, or no `kafkaJS` block. */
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

/** Where auto-commit is left on: in the options of a call such as `run()`, or in the consumer's settings. */
function detailOf({ site, isNative }: Consumer, enabledAt: Site): DetailOf<'auto-commit'> {
  if (enabledAt.at !== site?.at) return 'options';
  return isNative ? 'native' : 'settings';
}

export const autoCommit: Check = ({ interpreter, report }) => {
  const consumers = new Map<Value, Consumer>();
  /** The `sendOffsets` call for each consumer, or for each group id. */
  const offsetCalls = new Map<Value, Site>();
  /** The consumer of each handler, such as `eachMessage`, if that consumer's creation was not seen. */
  const consumersByHandler = new Map<Value | undefined, Value>();
  /** The consumers with the Java client's API that each entry point polls. */
  const polledByEntry = new Map<Site, Set<Value>>();

  /** Applies the options of the method that starts a consumer, such as `run()`. */
  function noteStart({ client, name, receiver, invocation: { state, site, args } }: ClientCall): void {
    const placement = profileOf(client).consumer?.autoCommit;
    if (placement?.method !== name) return;

    // kafkajs reads `autoCommit` only in `run()`, so it does not matter how the consumer was created.
    if (!consumers.has(receiver) && placement.keys.length === 0 && args[0]) {
      consumers.set(receiver, { client, setting: 'absent', isNative: false, group: undefined });
      for (const handler of state.get(args[0])?.fields.values() ?? []) {
        consumersByHandler.set(handler, receiver);
      }
    }
    const consumer = consumers.get(receiver);
    if (!consumer) return;

    const option = autoCommitIn(interpreter, state, args.slice(0, 1), placement.optionKeys);
    // The call's option overrides the settings. If only the settings turn it on, the report goes to them.
    if (option !== 'absent') applySetting(consumer, option, site);
    else if (consumer.setting === 'on') applySetting(consumer, 'on', consumer.site ?? site);
    else applySetting(consumer, consumer.setting, site);
  }

  /** The offsets belong to the consumer whose handler is running, or that the arguments name. */
  function noteSentOffsets({ invocation: { state, site, args } }: ClientCall): void {
    const running = consumersByHandler.get(interpreter.entry?.callee);
    if (running) offsetCalls.set(running, site);

    // A setting is an object if it is given, and otherwise 'absent' or 'unknown'.
    const group = args[0] && settingIn(interpreter, state, args[0], ['consumerGroupId']);
    if (typeof group === 'object') offsetCalls.set(group.value, site);

    const data = args.filter(({ kind }) => kind !== 'closure');
    for (const value of reachable(interpreter.values, state, data, 'data')) {
      if (consumers.has(value)) offsetCalls.set(value, site);
    }

    // Java's consumer is not passed itself. If the code polls two, it is not known whose offsets these are.
    const [polled, other] = polledByEntry.get(entrySiteOf(site)) ?? [];
    if (!polled || other) return;
    for (const value of sourcesIn(interpreter, { state, args: [sourceValueOf(interpreter, polled)] })) {
      if (consumers.has(value)) offsetCalls.set(value, site);
    }
  }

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
      const lacksBlock =
        keys.some(([key]) => key === AUTO_COMMIT_KEY) &&
        firstSetting(interpreter, state, settings.slice(0, 1), ['kafkaJS']) === 'absent';
      const place = site.beside(at);
      const consumer: Consumer = {
        // Another path may have created it already.
        ...consumers.get(created),
        client,
        setting,
        site: place,
        isNative: lacksBlock || autoCommitIn(interpreter, state, known, [[AUTO_COMMIT_KEY]]) === 'on',
        group: typeof group === 'object' ? group.value : undefined,
      };
      consumers.set(created, consumer);
      if (mayStoreNothing) consumer.isExempt = true;
      // If a method that starts the consumer has the setting, as `run()` does, its options decide instead.
      if (method === undefined) applySetting(consumer, setting, place);
    },
    calledUnknown(callee, call) {
      // What was taken for a consumer may hold its settings: `properties.put('enable.auto.commit', false)`.
      const isChanged = constantTextOf(call.args[0]) === AUTO_COMMIT_KEY;
      for (const consumer of isChanged ? consumers.values() : []) consumer.isExempt = true;

      const polled = consumerPolledBy(callee, call);
      if (polled) polledByEntry.getOrInsert(entrySiteOf(call.site), new Set()).add(polled);
    },
    called(call) {
      noteStart(call);
      if (call.method.operation === 'sendOffsets') noteSentOffsets(call);
    },
    finish() {
      for (const [value, consumer] of consumers) {
        const { client, group, enabledAt, isExempt } = consumer;
        const call = offsetCalls.get(value) ?? (group && offsetCalls.get(group));
        if (!call || !enabledAt || isExempt) continue;

        // Settings in another file are reported where the offsets are sent.
        const isInLintedFile = enabledAt.at.file === interpreter.project.linted.file;
        report({
          kind: 'auto-commit',
          detail: detailOf(consumer, enabledAt),
          site: isInLintedFile ? enabledAt : call.beside(enabledAt.at),
          client,
          operation: 'sendOffsets',
          call,
          related: call,
        });
      }
    },
  };
};
