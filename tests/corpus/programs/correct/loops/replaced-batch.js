// Correct: A failed batch is replaced by a marker that only says how many lines may be missing.
// The publisher runs one transaction at a time, and discards its producer after any Kafka error.
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ clientId: 'log-gaps', brokers: ['localhost:9092'] });

let producer;
let tail = Promise.resolve();

function append(rows) {
  const turn = tail.then(async () => {
    const encoded = rows.map((row) => ({ value: JSON.stringify(row) }));
    try {
      if (!producer) {
        producer = kafka.producer({ transactionalId: 'log-gaps', idempotent: true, maxInFlightRequests: 1 });
        await producer.connect();
      }
      const txn = await producer.transaction();
      try {
        for (let at = 0; at < encoded.length; at += 200) {
          await txn.send({ topic: 'log.gaps', messages: encoded.slice(at, at + 200) });
        }
      } catch (error) {
        await txn.abort().catch(console.warn);
        throw error;
      }
      await txn.commit();
    } catch (error) {
      const broken = producer;
      producer = undefined;
      await broken?.disconnect().catch(console.warn);
      throw error;
    }
  });
  tail = turn.catch(() => {});
  return turn;
}

export async function shipLines(lines) {
  let batch = lines;
  for (let round = 0; round < 2; round++) {
    try {
      await append(batch);
      return;
    } catch (error) {
      if (round === 1) throw error;
      batch = [{ type: 'possible-gap', lines: lines.length }];
    }
  }
}
