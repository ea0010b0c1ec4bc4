import { once } from 'node:events';
import type { Server } from 'node:http';
import { Kafka, type Consumer, type EachMessagePayload, type Message, type Transaction } from 'kafkajs';

const kafka = new Kafka({ clientId: 'meters', brokers: ['localhost:9092'] });
export const producer = kafka.producer({
  transactionalId: `meters-${process.env.POD_NAME}`,
  idempotent: true,
  maxInFlightRequests: 1,
  transactionTimeout: 60_000,
});

const logAbort = (cause: unknown) => console.warn('abort failed', cause);
const die = (error: unknown) => {
  console.error('giving up', error);
  process.exit(1);
};

async function publish(messages: Message[]) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'readings', messages });
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw error;
  }
  await tx.commit();
}

// Readings go back into the buffer only after a failed send; those of a failed commit never do.
export class ReadingBuffer {
  #buffer: Message[] = [];

  add(message: Message) {
    this.#buffer.push(message);
  }

  async flush() {
    const tx = await producer.transaction();
    const batch = this.#buffer.splice(0, 500);
    try {
      await tx.send({ topic: 'readings', messages: batch });
    } catch (error) {
      this.#buffer.unshift(...batch);
      await tx.abort().catch(logAbort);
      throw error;
    }
    await tx.commit();
    return batch.length;
  }
}

// The first event opens the transaction, `seal` ends it; the field is emptied before either end, so nothing ends it twice.
export class AuditTrail {
  private tx: Transaction | undefined;
  private written = 0;

  async write(event: { actor: string; action: string }) {
    this.tx ??= await producer.transaction();
    try {
      await this.tx.send({ topic: 'audit', messages: [{ key: event.actor, value: event.action }] });
    } catch (error) {
      const failed = this.tx;
      this.tx = undefined;
      await failed.abort().catch(logAbort);
      throw error;
    }
    if (++this.written % 500 === 0) await this.seal();
  }

  async seal() {
    const tx = this.tx;
    this.tx = undefined;
    await tx?.commit();
  }
}

// One loop owns the transaction: `tx` is cleared before every commit, hence the catch aborts only what was never committed.
export async function pump(source: AsyncIterable<{ meter: string; kwh: number }>) {
  let tx: Transaction | null = null;
  let size = 0;
  try {
    for await (const { meter, kwh } of source) {
      tx ??= await producer.transaction();
      await tx.send({ topic: 'readings', messages: [{ key: meter, value: String(kwh) }] });
      if (++size < 200) continue;
      const full = tx;
      tx = null;
      size = 0;
      await full.commit();
    }
  } catch (error) {
    if (tx) await tx.abort().catch(logAbort);
    throw error;
  }
  if (tx) await tx.commit();
}

// A window closes by age or size, whichever is first; its commit stands behind the try.
export async function pumpByAge(next: () => Promise<Message | undefined>, maxAge = 5000) {
  let message = await next();
  while (message) {
    const deadline = Date.now() + maxAge;
    let count = 0;
    const tx = await producer.transaction();
    try {
      do {
        await tx.send({ topic: 'readings', messages: [message] });
        message = await next();
      } while (message && ++count < 1000 && Date.now() < deadline);
    } catch (error) {
      await tx.abort().catch(logAbort);
      throw error;
    }
    await tx.commit();
  }
}

function* chunksOf(messages: Message[], maxBytes: number) {
  let chunk: Message[] = [];
  let bytes = 0;
  for (const message of messages) {
    const size = message.value?.length ?? 0;
    if (chunk.length > 0 && bytes + size > maxBytes) {
      yield chunk;
      chunk = [];
      bytes = 0;
    }
    chunk.push(message);
    bytes += size;
  }
  if (chunk.length > 0) yield chunk;
}

// Chunks by bytes are all in one transaction: either the whole import is visible or nothing of it.
export async function importFile(messages: Message[]) {
  const tx = await producer.transaction();
  try {
    for (const chunk of chunksOf(messages, 900_000)) {
      await tx.send({ topic: 'imports', messages: chunk });
    }
  } catch (error) {
    await tx.abort().catch(logAbort);
    throw new Error(`import of ${messages.length} messages failed`, { cause: error });
  }
  await tx.commit();
}

// Each caller waits for the shared commit; after a failure `last` stays rejected, and every later caller gets that error without a send.
export class GroupCommit {
  private waiting: { message: Message; resolve: () => void; reject: (reason: unknown) => void }[] = [];
  private last = Promise.resolve();

  add(message: Message) {
    return new Promise<void>((resolve, reject) => {
      this.waiting.push({ message, resolve, reject });
      if (this.waiting.length === 1) setTimeout(() => this.flush(), 20);
    });
  }

  private flush() {
    const group = this.waiting;
    this.waiting = [];
    this.last = this.last.then(() => publish(group.map(({ message }) => message)));
    this.last.then(
      () => group.forEach(({ resolve }) => resolve()),
      (error) => group.forEach(({ reject }) => reject(error)),
    );
  }
}

// Steps take turns; a failed one skips all later ones, and the timer's handler then ends the process with the open transaction.
export class TimedWindow {
  private tail = Promise.resolve();
  private tx: Transaction | undefined;

  private inTurn(step: () => Promise<void>) {
    this.tail = this.tail.then(step);
    return this.tail;
  }

  record(message: Message) {
    return this.inTurn(async () => {
      if (!this.tx) {
        this.tx = await producer.transaction();
        setTimeout(() => {
          this.inTurn(() => this.close()).catch(die);
        }, 1000);
      }
      await this.tx.send({ topic: 'readings', messages: [message] });
    });
  }

  private async close() {
    const tx = this.tx;
    this.tx = undefined;
    await tx?.commit();
  }
}

// At shutdown the open transaction is committed once, and the producer is closed whether that worked or not.
export async function shutdown(consumer: Consumer, trail: AuditTrail) {
  try {
    await consumer.stop();
    await trail.seal();
  } finally {
    await producer.disconnect().catch((error) => console.warn('disconnect failed', error));
  }
}

// Signals get a synchronous listener; both outcomes of the drain end the process with a code of their own.
export function drainOnSigterm(server: Server, buffer: ReadingBuffer) {
  const drain = async () => {
    server.close();
    await once(server, 'close');
    while ((await buffer.flush()) > 0);
    await producer.disconnect();
  };
  process.once('SIGTERM', () => {
    drain().then(
      () => process.exit(0),
      (error) => {
        console.error('drain failed', error);
        process.exit(1);
      },
    );
  });
}

// One relay a partition: it rests while a thousand readings wait, and only a committed batch lets it go on.
export class PressuredRelay {
  private backlog: EachMessagePayload[] = [];

  constructor(private readonly consumer: Consumer, private readonly groupId: string) {}

  accept(payload: EachMessagePayload) {
    const { topic, partition } = payload;
    if (this.backlog.push(payload) >= 1000) this.consumer.pause([{ topic, partitions: [partition] }]);
  }

  async relieve() {
    const last = this.backlog.at(-1);
    if (!last) return;
    const { topic, partition, message } = last;
    const messages = this.backlog.splice(0).map(({ message: { key, value } }) => ({ key, value }));
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'readings', messages });
      const partitions = [{ partition, offset: `${BigInt(message.offset) + 1n}` }];
      await tx.sendOffsets({ consumerGroupId: this.groupId, topics: [{ topic, partitions }] });
    } catch (error) {
      await tx.abort().catch(logAbort);
      throw error;
    }
    await tx.commit();
    this.consumer.resume([{ topic, partitions: [partition] }]);
  }
}

export const health = { ready: true, reason: undefined as unknown };

// A failure is kept in the health state, the producer is closed, and the interval that would use it is gone.
export function flushEvery(ms: number, take: () => Message[]) {
  let busy = false;
  const timer = setInterval(() => {
    if (busy || !health.ready) return;
    busy = true;
    publish(take())
      .catch(async (error) => {
        clearInterval(timer);
        health.ready = false;
        health.reason = error;
        await producer.disconnect().catch(die);
      })
      .finally(() => {
        busy = false;
      });
  }, ms);
  return () => clearInterval(timer);
}
