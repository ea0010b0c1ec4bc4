// What Confluent's KafkaJS API has changed in 1.11, on the oldest supported release and on the latest.

import type { KafkaJS } from '@confluentinc/kafka-javascript';
import { describe, expect, it } from 'vitest';
import { profileOf } from '../../../src/clients/index.ts';
import { classesOf, rejectionOf, rowsOf } from '../../harness/clients/observed-error.ts';
import { confluentClient } from './clients/confluent.ts';
import { requireExtra } from './clients/index.ts';
import { succeeds } from './harness/recovery.ts';
import { Scenario } from './harness/scenario.ts';
import { signal } from '../../harness/wait.ts';

describe.concurrent('on a real broker', { retry: 2 }, () => {
  describe.each([
    ['confluent-oldest', false],
    ['@confluentinc/kafka-javascript', true],
  ])('%s', (name, hasSerializers) => {
    const { KafkaJS: api } = requireExtra()(name) as { KafkaJS: typeof KafkaJS };
    const client = confluentClient(name, api);

    it('Confluent rejects connect() for a denied transactional id as the profile says', () =>
      Scenario.run({}, async (scenario) => {
        await scenario.cluster.deny('transactionalId', scenario.name('orders-0'));
        const error = await rejectionOf(client.connect(await scenario.startApplication()));

        expect(classesOf(error as object)[0]).toBe(
          hasSerializers ? 'KafkaJSProtocolError' : 'LibrdKafkaError',
        );
        expect(rowsOf(error, profileOf('confluent').variantsOf('init', 'promise'))).toEqual([
          'TransactionalIdAuthorizationException',
        ]);
      }));

    /** Starts a send and the commit together. */
    function commitBesideSend(settingsFor: (committed: Promise<void>) => object) {
      return Scenario.run({}, async (scenario) => {
        const application = await scenario.startApplication();
        const { Kafka } = (client.moduleFor(application) as { KafkaJS: typeof KafkaJS }).KafkaJS;
        const committed = signal();
        const producer = new Kafka({ kafkaJS: { brokers: [application.address] } }).producer({
          ...settingsFor(committed.done),
          kafkaJS: { transactionalId: scenario.name('orders-0') },
        });
        await producer.connect();
        await producer.transaction();
        const sent = succeeds(producer.send({ topic: scenario.outputTopic, messages: [{ value: 'a' }] }));
        await producer.commit();
        committed.fire();
        return { isSent: await sent, delivered: await scenario.delivered() };
      });
    }

    it('Confluent commits the record of a pending send', async () => {
      expect(await commitBesideSend(() => ({}))).toEqual({ isSent: true, delivered: ['a'] });
    });

    it.runIf(hasSerializers)(
      'Confluent commits without a record that is still being serialized',
      async () => {
        const outcome = await commitBesideSend((committed) => {
          const serialize = (_topic: string, value: string) => committed.then(() => Buffer.from(value));
          return { 'js.value.serializer.builder': { build: (config: object) => [{ serialize }, config] } };
        });

        expect(outcome).toEqual({ isSent: false, delivered: [] });
      },
    );
  });
});
