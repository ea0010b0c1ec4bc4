// The facts in the clients' profiles and in the manual that the fault table does not show by itself.

import { promisify } from 'node:util';
import type * as Platformatic from '@platformatic/kafka';
import type kafkajs from 'kafkajs';
import type * as Rdkafka from 'node-rdkafka';
import { describe, expect, it } from 'vitest';
import { LIBRDKAFKA_CODES } from '../../../src/clients/codes/librdkafka.ts';
import { profileOf } from '../../../src/clients/index.ts';
import { rejectionOf, rowsOf } from '../../harness/clients/observed-error.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS, clientsOf } from './clients/index.ts';
import { FAULTS, inject, untilTransactionIs } from './harness/faults.ts';
import { publish, publishes, succeeds, warmProducer } from './harness/recovery.ts';
import { MAX_RECORD_BYTES, Scenario } from './harness/scenario.ts';
import { signal, waitUntil } from '../../harness/wait.ts';

const UNKNOWN_SERVER_ERROR = -1;
const INVALID_TXN_STATE = 48;

/** Answers the next EndTxn with a code. */
function refuseNextEndTxn(scenario: Scenario, code: number): void {
  scenario.intercept = (api) => {
    if (api !== 'EndTxn') return undefined;
    scenario.intercept = () => undefined;
    return { kind: 'inject-error', code };
  };
}

const kafkaOf = async (scenario: Scenario, client: TestClient): Promise<kafkajs.Kafka> => {
  const application = await scenario.startApplication();
  return new (client.moduleFor(application) as typeof kafkajs).Kafka({ brokers: [application.address] });
};

/** Closes a producer, and sets the same object up again. */
async function reconnect({ profile }: TestClient, native: unknown): Promise<void> {
  if (profile === 'rdkafka') {
    const producer = native as Rdkafka.Producer;
    await promisify(producer.disconnect.bind(producer))();
    await promisify(producer.connect.bind(producer))({});
    await promisify(producer.initTransactions.bind(producer))();
  } else if (profile === 'platformatic') {
    await (native as Platformatic.Producer).close();
    await (native as Platformatic.Producer).connectToBrokers();
  } else {
    await (native as kafkajs.Producer).disconnect();
    await (native as kafkajs.Producer).connect();
  }
}

// A stall of the machine adds a time-out to the injected fault; a wrong claim fails every attempt.
describe.concurrent('on a real broker', { retry: 2 }, () => {
  describe.each(CLIENTS)('$name', (client) => {
    const { behaviour } = profileOf(client.profile);

    it('keeps a transaction ongoing after an injected refusal of its commit as the profile says', () =>
      Scenario.run({}, async (scenario) => {
        const producer = await warmProducer(scenario, client);
        const transaction = await producer.begin();
        await transaction.send('refused');
        refuseNextEndTxn(scenario, UNKNOWN_SERVER_ERROR);
        await rejectionOf(transaction.commit());

        expect(await succeeds(producer.begin())).toBe(false);
        expect(await succeeds(transaction.abort())).toBe(behaviour.abortsAfterFailedCommit);
        expect(await publishes(producer, 'next')).toBe(behaviour.ongoingAfterFailedCommit);
      }));

    it('is repaired by connecting the same producer again as the profile says', () =>
      Scenario.run({}, async (scenario) => {
        const producer = await warmProducer(scenario, client);
        const transaction = await producer.begin();
        await transaction.send('fenced');
        await untilTransactionIs(scenario, 'Ongoing');
        await scenario.fence();
        await rejectionOf(transaction.commit());
        await succeeds(reconnect(client, producer.native));

        expect(await publishes(producer, 'next')).toBe(behaviour.renewedByReconnect);
      }));

    it('recovers from an injected refusal of its abort by a second abort as the profile says', () =>
      Scenario.run({}, async (scenario) => {
        const producer = await warmProducer(scenario, client);
        const transaction = await producer.begin();
        await transaction.send('aborted');
        await untilTransactionIs(scenario, 'Ongoing');
        refuseNextEndTxn(scenario, UNKNOWN_SERVER_ERROR);
        const error = await rejectionOf(transaction.abort());

        if (client.profile === 'rdkafka') expect(error).toMatchObject({ isTxnRequiresAbort: true });
        expect(await succeeds(transaction.abort())).toBe(behaviour.secondAbortCuresRefusedAbort);
        expect(await publishes(producer, 'next')).toBe(behaviour.secondAbortCuresRefusedAbort);
      }));
  });

  describe.each(clientsOf('confluent', 'rdkafka'))('$name', (client) => {
    it.for(['send', 'sendOffsets', 'commit'] as const)(
      'refuses to abort once a fenced producer has failed in %s',
      (operation) =>
        Scenario.run({}, async (scenario) => {
          const producer = await client.connect(await scenario.startApplication());
          const transaction = await producer.begin();
          await transaction.send('fenced');
          await untilTransactionIs(scenario, 'Ongoing');
          await scenario.fence();
          // `produce` only queues a record, and throws once the client has learnt of the fencing.
          await waitUntil(
            `${operation} fails`,
            async () => !(await succeeds(transaction[operation]('late'))),
          );
          const error = await rejectionOf(transaction.abort());

          expect(error).toMatchObject({ code: LIBRDKAFKA_CODES.ERR__FENCED });
          expect(await succeeds(producer.begin())).toBe(false);
        }),
    );
  });

  describe.each(clientsOf('rdkafka'))('$name', (client) => {
    it.for([
      ['once if it goes on to the commit', []],
      ['twice if it is produced again', ['a']],
    ] as const)('commits a record whose flush has timed out %s', ([, resent]) =>
      Scenario.run({}, async (scenario) => {
        const producer = await client.connect(await scenario.startApplication());
        const native = producer.native as Rdkafka.Producer;
        const transaction = await producer.begin();
        const answer = signal();
        scenario.intercept = (api) =>
          api === 'Produce' ? { kind: 'delay-response', until: answer.done } : undefined;
        await transaction.send('a');
        const error = await rejectionOf(promisify(native.flush.bind(native))(200));
        answer.fire();
        for (const value of resent) await transaction.send(value);
        await transaction.commit();

        expect(error).toMatchObject({
          message: 'timed out',
          code: client.name === 'node-rdkafka' ? -1 : LIBRDKAFKA_CODES.ERR__TIMED_OUT,
        });
        expect(error).not.toHaveProperty('isRetriable');
        expect(await scenario.delivered()).toEqual(['a', ...resent]);
      }),
    );
  });

  describe.each(clientsOf('kafkajs', 'platformatic'))('$name', (client) => {
    it('gets the code that its request version knows for a send outside the transaction', () =>
      Scenario.run({}, async (scenario) => {
        const transaction = await (await warmProducer(scenario, client)).begin();
        // Another topic is added to the transaction in place of the right one.
        const decoy = scenario.name('decoys');
        await scenario.cluster.createTopics([{ topic: decoy, numPartitions: 1 }]);
        scenario.intercept = (api, request) => {
          if (api === 'AddPartitionsToTxn') request.write(decoy, request.lastIndexOf(scenario.outputTopic));
          return undefined;
        };
        const error = await rejectionOf(transaction.send('a'));

        expect(rowsOf(error, profileOf(client.profile).variantsOf('send', 'promise'))).toContain(
          'TransactionAbortableException',
        );
        if (client.profile === 'kafkajs') expect(error).toMatchObject({ code: INVALID_TXN_STATE });
      }));
  });

  describe.each(clientsOf('kafkajs'))('$name', (client) => {
    it('raises a metadata error from its first transaction()', () =>
      Scenario.run({}, async (scenario) => {
        const kafka = await kafkaOf(scenario, client);
        const producer = kafka.producer({ transactionalId: scenario.name('orders-0'), metadataMaxAge: 0 });
        await producer.connect();
        await producer.send({ topic: scenario.outputTopic, messages: [{ value: 'outside' }] });
        await scenario.cluster.deny('topic', scenario.outputTopic);
        const error = await rejectionOf(producer.transaction());

        expect(rowsOf(error, profileOf('kafkajs').variantsOf('begin', 'promise'))).toEqual([
          'TopicAuthorizationException',
        ]);
      }));

    it('commits a record without a key twice when it retries by itself', () =>
      Scenario.run({ partitions: 2 }, async (scenario) => {
        const producer = await client.connect(await scenario.startApplication());
        await inject(scenario, FAULTS.produceLostOnce);
        await publish(producer, 'a');

        expect(await scenario.delivered()).toEqual(['a', 'a']);
      }));

    it('loses the next record after a send of which only a part was refused', () =>
      Scenario.run({ partitions: 2 }, async (scenario) => {
        const producer = (await client.connect(await scenario.startApplication())).native as kafkajs.Producer;
        const topic = scenario.outputTopic;
        const refused = await producer.transaction();
        const messages = [
          { partition: 0, value: 'aborted' },
          { partition: 1, value: ''.padEnd(2 * MAX_RECORD_BYTES) },
        ];
        await rejectionOf(refused.send({ topic, messages }));
        await refused.abort();
        const next = await producer.transaction();
        await next.send({ topic, messages: [{ partition: 0, value: 'next' }] });
        await next.commit();

        expect(await scenario.delivered()).toEqual([]);
      }));

    it('commits offsets for a group in which another consumer owns the partition', () =>
      Scenario.run({}, async (scenario) => {
        const group = scenario.name('payments');
        const owner = (await kafkaOf(scenario, client)).consumer({ groupId: group });
        await owner.connect();
        await owner.subscribe({ topics: [group] });
        await owner.run({ autoCommit: false, eachMessage: () => Promise.resolve() });
        expect((await owner.describeGroup()).members).toHaveLength(1);

        const transaction = await (await warmProducer(scenario, client)).begin();
        await transaction.send('a');
        await transaction.sendOffsets();
        await transaction.commit();

        await waitUntil(
          'the offset is committed',
          async () => (await scenario.cluster.committedOffset(group, group)) === 0,
        );
      }));
  });

  describe.each(clientsOf('platformatic'))('$name', (client) => {
    async function start(scenario: Scenario) {
      const application = await scenario.startApplication();
      const options = { clientId: 'orders', bootstrapBrokers: [application.address] };
      return { options, ...(client.moduleFor(application) as typeof Platformatic) };
    }

    it('cannot take over a transactional id unless it is given the producer id -1', () =>
      Scenario.run({}, async (scenario) => {
        await warmProducer(scenario, client);
        const { Producer, options } = await start(scenario);
        const settings = {
          ...options,
          idempotent: true,
          transactionalId: scenario.name('orders-0'),
          retries: 5,
        };
        const error = await rejectionOf(new Producer(settings).beginTransaction());

        expect(rowsOf(error, profileOf('platformatic').variantsOf('begin', 'promise'))).toEqual([
          'ProducerFencedException',
        ]);
        expect(
          await succeeds(
            new Producer({ ...settings, producerId: -1n, producerEpoch: -1 }).beginTransaction(),
          ),
        ).toBe(true);
      }));

    it('skips the backlog in its default mode', () =>
      Scenario.run({}, async (scenario) => {
        const topic = scenario.outputTopic;
        await scenario.cluster.write(topic, ['backlog']);
        const { Consumer, options } = await start(scenario);
        const consumer = new Consumer({ ...options, groupId: scenario.name('payments') });
        const stream = await consumer.consume({ topics: [topic], autocommit: false });
        const values: string[] = [];
        stream.on('data', ({ value }) => values.push(String(value)));
        await waitUntil('a record is consumed', async () => {
          await scenario.cluster.write(topic, ['later']);
          return values.length > 0;
        });

        expect(values[0]).toBe('later');
      }));
  });
});
