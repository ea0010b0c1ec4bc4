// An abort makes librdkafka drop the records that still await a retry. If the broker has written one of them,
// the producer's next transaction commits without its own record.

import type { KafkaJS } from '@confluentinc/kafka-javascript';
import { describe, expect, it } from 'vitest';
import { rejectionOf } from '../../harness/clients/observed-error.ts';
import { signal, waitUntil } from '../../harness/wait.ts';
import type { TestClient, TestProducer, TestTransaction } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { holdRequests } from './harness/faults.ts';
import { publish, succeeds, warmProducer } from './harness/recovery.ts';
import { Scenario } from './harness/scenario.ts';

const UNACKNOWLEDGED = 'unacknowledged';

/** The producer of the transaction after the abort. */
type Next = 'kept' | 'new';

/** Works in a transaction until it fails. `written` resolves once the unacknowledged record has left. */
type Work = (transaction: TestTransaction, written: Promise<void>, scenario: Scenario) => Promise<unknown>;

/** The broker writes the record, but its response is lost. So are all of its retries. */
function startOutage(scenario: Scenario): Promise<void> {
  const written = signal();
  let isWritten = false;
  scenario.intercept = (api, request) => {
    if (api !== 'Produce' || !request.includes(UNACKNOWLEDGED)) return undefined;
    if (isWritten) return { kind: 'lose-request' };
    isWritten = true;
    written.fire();
    return { kind: 'lose-response' };
  };
  return written.done;
}

/** librdkafka may need longer than one call to reconnect. */
const abort = (transaction: TestTransaction): Promise<unknown> =>
  transaction.abort().catch(transaction.abort).catch(transaction.abort);

const nextProducer = async (
  scenario: Scenario,
  client: TestClient,
  next: Next,
  kept: TestProducer,
): Promise<TestProducer> => (next === 'kept' ? kept : client.connect(await scenario.startApplication()));

/** Aborts after the work, and commits `next` once the outage has ended. Returns what was delivered. */
const deliveredAfter = (client: TestClient, work: Work, next: Next): Promise<string[]> =>
  Scenario.run({}, async (scenario) => {
    const producer = await warmProducer(scenario, client);
    const transaction = await producer.begin();
    await rejectionOf(work(transaction, startOutage(scenario), scenario));
    await abort(transaction);
    scenario.intercept = () => undefined;
    await publish(await nextProducer(scenario, client, next, producer), 'next');
    return (await scenario.delivered()).filter((value) => value !== 'warm-up');
  });

const failedSendOffsets: Work = async (transaction, written, scenario) => {
  await scenario.cluster.deny('group', scenario.name('payments'));
  void succeeds(transaction.send(UNACKNOWLEDGED));
  await written;
  await transaction.sendOffsets();
};

const ownError: Work = async (transaction, written) => {
  void succeeds(transaction.send(UNACKNOWLEDGED));
  await written;
  throw new Error('The deadline has passed');
};

/** The client itself refuses the second record, so the send rejects while the first is under way. */
const refusedSecondRecord: Work = async ({ native }, written, { outputTopic }) => {
  const messages = [{ value: UNACKNOWLEDGED }, { value: ''.padEnd(2_000_000) }];
  await (native as KafkaJS.Producer).send({ topic: outputTopic, messages }).finally(() => written);
};

// A stall of the machine lets the record expire before the abort; a wrong claim fails every attempt.
describe.concurrent('after a successful abort', { retry: 2 }, () => {
  describe.each(clientsOf('confluent', 'rdkafka'))('$name', (client) => {
    describe.each([
      ['sendOffsets has failed', failedSendOffsets],
      ['the application has failed', ownError],
    ])('if %s before a record was acknowledged', (_, work) => {
      it('loses the next record of the same producer', async () => {
        expect(await deliveredAfter(client, work, 'kept')).toEqual([]);
      });

      it('delivers the next record of a new producer', async () => {
        expect(await deliveredAfter(client, work, 'new')).toEqual(['next']);
      });
    });
  });

  describe.each(clientsOf('confluent'))('$name', (client) => {
    it('loses the next record if the failed send had two records, although it was awaited', async () => {
      expect(await deliveredAfter(client, refusedSecondRecord, 'kept')).toEqual([]);
    });

    it('delivers the next record if the failed send had one record, and was awaited', async () => {
      const work: Work = (transaction) => transaction.send(UNACKNOWLEDGED);

      expect(await deliveredAfter(client, work, 'kept')).toEqual(['next']);
    });

    it('delivers the next record if the client itself has timed out a send of two records', async () => {
      const work: Work = ({ native }, _written, { outputTopic }) =>
        (native as KafkaJS.Producer).send({
          topic: outputTopic,
          messages: [{ value: UNACKNOWLEDGED }, { value: UNACKNOWLEDGED }],
        });

      expect(await deliveredAfter(client, work, 'kept')).toEqual(['next']);
    });

    it.for([
      ['kept', 10],
      ['new', 1],
    ] as const)(
      'lets a late request for offset 10 reach a %s producer, which commits offset %i',
      ([next, offset]) =>
        Scenario.run({}, async (scenario) => {
          const group = scenario.name('payments');
          const application = await scenario.startApplication();
          const { Kafka } = (client.moduleFor(application) as { KafkaJS: typeof KafkaJS }).KafkaJS;
          const consumer = new Kafka({ kafkaJS: { brokers: [application.address] } }).consumer({
            kafkaJS: { groupId: group },
          });
          await consumer.connect();
          const sendOffset = ({ native }: TestTransaction, value: string): Promise<void> =>
            (native as KafkaJS.Producer).sendOffsets({
              consumer,
              topics: [{ topic: group, partitions: [{ partition: 0, offset: value }] }],
            });
          const producer = await warmProducer(scenario, client);

          const aborted = await producer.begin();
          const deliverLate = holdRequests(scenario, 'TxnOffsetCommit');
          await rejectionOf(sendOffset(aborted, '10'));
          scenario.intercept = () => undefined;
          await abort(aborted);
          const transaction = await (await nextProducer(scenario, client, next, producer)).begin();
          await sendOffset(transaction, '1');
          await deliverLate();
          await transaction.commit();

          const committed = (): Promise<number> => scenario.cluster.committedOffset(group, group);
          await waitUntil('an offset is committed', async () => (await committed()) > 0);
          expect(await committed()).toBe(offset);
        }),
    );
  });
});
