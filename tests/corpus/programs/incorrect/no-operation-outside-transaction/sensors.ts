import { setTimeout as delay } from 'node:timers/promises';
import {
  Consumer,
  GenericError,
  type Message,
  Producer,
  stringDeserializers,
  stringSerializers,
} from '@platformatic/kafka';

type Reading = Message<string, string, string, string>;

const bootstrapBrokers = ['kafka-1:9092', 'kafka-2:9092'];
const producer = new Producer({
  clientId: 'sensors',
  bootstrapBrokers,
  idempotent: true,
  producerId: -1n, producerEpoch: -1, transactionalId: 'sensors-1',
  serializers: stringSerializers,
});
const consumer = new Consumer({
  clientId: 'sensors',
  groupId: 'sensors',
  bootstrapBrokers,
  deserializers: stringDeserializers,
  autocommit: false,
});

const abortFailed = (error: unknown) => console.error('abort failed', error);
const to = (topic: string, { key, value }: Pick<Reading, 'key' | 'value'>) => ({ messages: [{ topic, key, value }] });

// expect: no-operation-outside-transaction
export async function smooth(): Promise<void> {
  for await (const reading of await consumer.consume({ topics: ['raw'] })) {
    const tx = await producer.beginTransaction();
    try {
      await tx.send(to('smoothed', reading));
      await reading.commit();
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: valid-transaction-call
export async function calibrate(reading: Reading): Promise<void> {
  const { topic, partition, offset } = reading;
  const tx = await producer.beginTransaction();
  try {
    await tx.send(to('calibrated', reading));
    await tx.sendOffsets({
      consumerGroupId: 'sensors',
      topics: [{ topic, partitions: [{ partition, offset: String(offset + 1n) }] }],
    });
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: no-dead-error-check
export async function classify(reading: Reading): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.addConsumer(consumer);
    await tx.send(to('classified', reading));
    await tx.addOffset(reading);
  } catch (error) {
    await tx.abort().catch(abortFailed);
    if ((error as GenericError).code === 'PLT_KFK_TIMEOUT') console.warn('the brokers are slow');
    throw error;
  }
  await tx.commit();
}

// expect: no-dead-error-check
export async function validate(reading: Reading): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send(to('validated', reading));
  } catch (error) {
    await tx.abort().catch(abortFailed);
    const { apiId } = error as { apiId?: string };
    throw new Error(apiId === 'PRODUCER_FENCED' ? 'another validator is active' : 'not validated', { cause: error });
  }
  await tx.commit();
}

// expect: no-floating-transaction-call
export async function store(readings: Reading[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.addConsumer(consumer);
    for (const reading of readings) {
      await tx.send(to('stored', reading));
      tx.addOffset(reading);
    }
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: valid-transactional-producer
export async function backfill(readings: Reading[]): Promise<void> {
  const options = { clientId: 'backfill', bootstrapBrokers, serializers: stringSerializers };
  const writer = new Producer({ ...options, idempotent: true });
  try {
    const tx = await writer.beginTransaction();
    try {
      await tx.send({ messages: readings.map(({ key, value }) => ({ topic: 'backfill', key, value })) });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  } finally {
    await writer.close().catch(console.error);
  }
}

// expect: no-abort-after-commit
export async function aggregate(readings: Reading[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    for (const reading of readings) await tx.send(to('aggregated', reading));
    await tx.commit();
  } finally {
    if (!tx.completed) await tx.abort().catch(abortFailed);
  }
}

// expect: require-application-recoverable-path
export async function sample(reading: Reading): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send(to('sampled', reading));
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await new Promise<void>((resolve) => {
    tx.commit((error) => {
      if (error) console.error('sample lost', error);
      resolve();
    });
  });
}

// expect: no-commit-after-failed-send
export async function enrich(reading: Reading, stations: string[]): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    for (const station of stations) {
      try {
        await tx.send(to(`station.${station}`, reading));
      } catch (error) {
        if (!GenericError.isGenericError(error as GenericError)) throw error;
        console.warn(`${station} does not get the reading`, error);
      }
    }
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: no-abortable-handling-around-abort
export async function alarm(reading: Reading): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send(to('alarms', reading));
  } catch (error) {
    await tx.abort().catch(async (reason) => {
      if (reason.findBy?.('apiId', 'TRANSACTION_ABORTABLE')) await tx.abort().catch(abortFailed);
      else abortFailed(reason);
    });
    throw error;
  }
  await tx.commit();
}

// expect: no-futile-retry
export async function forecast(readings: Reading[]): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const tx = await producer.beginTransaction();
    const messages = readings.map(({ key, value }) => ({ topic: 'forecasts', key, value }));
    const failure = await tx.send({ messages }).then(
      () => null,
      (error) => ({ error }),
    );
    if (!failure) return tx.commit();
    await tx.abort().catch(abortFailed);
    if (attempt === 6) throw failure.error;
    await delay(attempt * 1_000);
  }
}

// expect: require-transaction-end
export async function compress(readings: Reading[]): Promise<number> {
  const tx = await producer.beginTransaction();
  try {
    const changed = readings.filter(({ value }, index) => value !== readings[index - 1]?.value);
    if (changed.length === 0) return 0;
    await tx.send({ messages: changed.map(({ key, value }) => ({ topic: 'compressed', key, value })) });
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
  return readings.length;
}

// expect: no-transactional-send-retry
export async function publish(reading: Reading): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send(to('published', reading)).catch(async (error) => {
      if (!error.findBy?.('canRetry', true)) throw error;
      await delay(1_000);
      await tx.send(to('published', reading));
    });
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: no-unguarded-abort
export async function retire(sensor: string): Promise<void> {
  const tx = await producer.beginTransaction();
  try {
    await tx.send({ messages: [{ topic: 'retired', key: sensor, value: new Date().toISOString() }] });
  } catch (error) {
    if (!tx.completed) await tx.abort();
    throw error;
  }
  await tx.commit();
}
