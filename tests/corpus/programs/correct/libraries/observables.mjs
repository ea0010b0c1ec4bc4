import { bufferCount, catchError, concatMap, from, lastValueFrom, throwError } from 'rxjs';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
export async function publish(records) {
  const transaction = await producer.transaction();
  const sent = from(records).pipe(
    bufferCount(200),
    concatMap((messages) => from(transaction.send({ topic: 't', messages }))),
    catchError((reason) => from(transaction.abort()).pipe(concatMap(() => throwError(() => reason)))),
  );
  await lastValueFrom(sent);
  await transaction.commit();
}
