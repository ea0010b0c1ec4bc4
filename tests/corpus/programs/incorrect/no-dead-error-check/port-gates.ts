import { Agenda, type Job } from 'agenda';
import { KafkaJSProtocolError, type Producer } from 'kafkajs';
import { createTransactionalProducer } from './kafka/producer-factory';
import { GateLog } from './gate-log';
import { FencedOff } from './errors';

const TYPES = { fenced: 'PRODUCER_FENCED', ids: 'INVALID_PRODUCER_ID_MAPPING' } as const;

function translated(error: unknown): unknown {
  if (error instanceof KafkaJSProtocolError) {
    // somebody else has our id: the supervisor has to give us another slot
    if (error.type === TYPES.fenced) return new FencedOff('port-gates', { cause: error });
  }
  return error;
}

async function flush(producer: Producer, log: GateLog): Promise<void> {
  const tx = await producer.transaction();
  try {
    for await (const { gate, trucks } of log.read()) {
      await tx.send({ topic: 'port.gates', messages: trucks.map((plate) => ({ key: gate, value: plate })) });
    }
  } catch (error) {
    await tx.abort().catch((abortError) => console.error('gates: abort', abortError));
    throw translated(error);
  }
  await tx.commit();
}

export function define(agenda: Agenda): void {
  agenda.define('flush gates', { concurrency: 1 }, async (job: Job<{ terminal: string }>) => {
    const { terminal } = job.attrs.data;
    const producer: Producer = await createTransactionalProducer(`gates-${terminal}`);
    try {
      await flush(producer, new GateLog(terminal));
    } finally {
      await producer.disconnect();
    }
  });
}
