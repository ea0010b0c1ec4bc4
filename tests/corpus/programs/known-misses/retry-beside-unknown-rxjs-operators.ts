import { bufferTime, concatMap, defer, filter, lastValueFrom, retry, type Observable } from 'rxjs';
import { Kafka } from 'kafkajs';
import { env } from './env';

export interface Sample {
  sensor: string;
  at: number;
  value: number;
}

const kafka = new Kafka({ clientId: 'fusion', brokers: env.brokers });
const producer = kafka.producer({
  transactionalId: env.transactionalId,
  idempotent: true,
  maxInFlightRequests: 1,
});

export async function drain(samples$: Observable<Sample>): Promise<void> {
  const tx = await producer.transaction();

  const written$ = samples$.pipe(
    bufferTime(500),
    filter((samples) => samples.length > 0),
    concatMap((samples) =>
      defer(() =>
        tx.send({
          topic: 'fusion.samples',
          messages: samples.map((s) => ({ key: s.sensor, value: JSON.stringify(s), timestamp: String(s.at) })),
        }),
      ).pipe(retry({ count: 3, delay: 1_000 })),
    ),
  );

  try {
    await lastValueFrom(written$, { defaultValue: [] });
  } catch (error) {
    try {
      await tx.abort();
    } catch (abortError) {
      console.error('fusion: abort failed', abortError);
    }
    throw error;
  }

  await tx.commit();
}

export const connect = () => producer.connect();
