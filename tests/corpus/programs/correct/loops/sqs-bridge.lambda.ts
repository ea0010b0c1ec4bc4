import type { SQSBatchItemFailure, SQSBatchResponse, SQSEvent, SQSRecord } from 'aws-lambda';
import { Kafka, type Producer } from 'kafkajs';

const kafka = new Kafka({ clientId: 'sqs-bridge', brokers: process.env.BROKERS!.split(',') });

let warm: Promise<Producer> | undefined;

async function open(): Promise<Producer> {
  const producer = kafka.producer({
    transactionalId: `sqs-bridge-${process.env.LANE}`,
    idempotent: true,
    maxInFlightRequests: 1,
  });
  await producer.connect();
  return producer;
}

async function forward(producer: Producer, record: SQSRecord): Promise<void> {
  const tx = await producer.transaction();
  try {
    const body = JSON.parse(record.body) as { topic: string; key: string; value: unknown };
    await tx.send({
      topic: body.topic,
      messages: [{ key: body.key, value: JSON.stringify(body.value), headers: { 'sqs-id': record.messageId } }],
    });
  } catch (err) {
    await tx.abort().catch((abortErr) => console.error('abort failed', abortErr));
    throw err;
  }
  await tx.commit();
}

/**
 * Partial batch response: SQS delivers again what is listed. A producer that has failed is never used for
 * the next record, whatever the failure was.
 */
export const handler = async (event: SQSEvent): Promise<SQSBatchResponse> => {
  const batchItemFailures: SQSBatchItemFailure[] = [];

  for (const record of event.Records) {
    warm ??= open();
    let producer: Producer | undefined;
    try {
      producer = await warm;
      await forward(producer, record);
    } catch (err) {
      console.error('not forwarded', record.messageId, err);
      batchItemFailures.push({ itemIdentifier: record.messageId });
      warm = undefined;
      await producer?.disconnect().catch((closeErr) => console.error('disconnect failed', closeErr));
    }
  }

  return { batchItemFailures };
};
