import { promisify } from 'node:util';
import type * as Platformatic from '@platformatic/kafka';
import type { Application } from '../harness/scenario.ts';
import { REQUEST_TIMEOUT_MS, type TestClient } from './client.ts';
import { constructing, instrument } from './instrument.ts';

type Package = typeof Platformatic;
type Transaction = NonNullable<Platformatic.Producer['transaction']>;
type Close = (force: boolean, callback: (error: Error | null) => void) => void;

const RETRY_DELAY_MS = 300;

function instrumented(platformatic: Package, application: Application): Package {
  const { scenario } = application;
  return {
    ...platformatic,
    Producer: constructing(platformatic.Producer, (options) => {
      // `timeout` is the transaction time-out, among other things.
      const producer = new platformatic.Producer({
        ...options,
        requestTimeout: REQUEST_TIMEOUT_MS,
        retryDelay(...retry) {
          // The recipes learn of a repeated request from this call.
          if (typeof options.retryDelay === 'function') options.retryDelay(...retry);
          return RETRY_DELAY_MS;
        },
        timeout: scenario.transactionTimeoutMs,
      });
      if (options.transactionalId) scenario.transactionalIds.add(options.transactionalId);
      application.onExit(() => producer.close());
      return instrument(application, producer, { beginTransaction: 'begin' }, (transaction: Transaction) =>
        instrument(application, transaction, {
          send: 'send',
          addConsumer: 'sendOffsets',
          addOffset: 'sendOffsets',
          commit: 'commit',
          abort: 'abort',
        }),
      );
    }),
    Consumer: constructing(platformatic.Consumer, (options) => {
      const timing = { retryDelay: 300, maxWaitTime: 500, sessionTimeout: 10_000, rebalanceTimeout: 10_000 };
      const consumer = new platformatic.Consumer({ ...options, ...timing });
      application.onExit(() => promisify(consumer.close.bind(consumer) as Close)(true));
      // An `error` event without a listener ends a real process. A closed consumer can still emit one.
      consumer.on('error', () => {
        application.exit();
      });
      return consumer;
    }),
  };
}

export const platformaticClient = (name: string, platformatic: Package): TestClient => ({
  name,
  profile: 'platformatic',
  specifier: '@platformatic/kafka',
  moduleFor: (application) => instrumented(platformatic, application),
  connect(application) {
    const { scenario } = application;
    const { Producer } = instrumented(platformatic, application);
    const producer = new Producer({
      clientId: 'orders',
      bootstrapBrokers: [application.address],
      idempotent: true,
      transactionalId: scenario.name('orders-0'),
      retries: 5,
      // Version 1 otherwise claims the producer id 0, and is refused if the transactional id has been used
      // before.
      producerId: -1n,
      producerEpoch: -1,
    });
    // Offsets may be committed for an empty group without joining it; the client reads only these fields.
    const consumer = { groupId: scenario.name('payments'), generationId: -1, memberId: '', coordinatorId: 1 };
    const message = { topic: scenario.name('payments'), partition: 0, offset: 0n, metadata: { consumer } };
    return Promise.resolve({
      native: producer,
      async begin() {
        const transaction = await producer.beginTransaction();
        return {
          native: transaction,
          send: (value) =>
            transaction.send({ messages: [{ topic: scenario.name('orders'), value: Buffer.from(value) }] }),
          async sendOffsets() {
            await transaction.addConsumer(consumer as never);
            await transaction.addOffset(message as never);
          },
          commit: () => transaction.commit(),
          abort: () => transaction.abort(),
        };
      },
    });
  },
});
