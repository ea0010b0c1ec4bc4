import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka';
import { codesFor } from './icd.mjs';

const GROUP = 'clinic-visits';
const common = { clientId: GROUP, bootstrapBrokers: ['kafka.clinic:9092'] };

const consumer = new Consumer({ ...common, groupId: GROUP, deserializers: stringDeserializers });
const producer = new Producer({
  ...common,
  serializers: stringSerializers,
  idempotent: true,
  producerId: -1n, producerEpoch: -1, transactionalId: `${GROUP}-${process.env.WARD}`,
});

async function encode({ topic, partition, offset, key, value }) {
  const codes = await codesFor(value);
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({
      messages: codes.map((code) => ({ topic: 'clinic.codes', key, value: code })),
    });
    await transaction.sendOffsets({
      consumerGroupId: GROUP,
      topics: [{ topic, partitions: [{ partition, offset: String(offset + 1n) }] }],
    });
  } catch (err) {
    await transaction.abort().catch((abortErr) => console.error('codes not rolled back', abortErr));
    throw err;
  }
  await transaction.commit();
}

const visits = await consumer.consume({ topics: ['clinic.visits'], autocommit: false });
try {
  for await (const visit of visits) {
    await encode(visit);
  }
} finally {
  await consumer.close(true);
  await producer.close(true);
}
