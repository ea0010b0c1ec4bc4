import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { Kafka, type EachMessagePayload, type Message, type Producer, type Transaction } from 'kafkajs';

const kafka = new Kafka({ clientId: 'collector', brokers: ['kafka-1:9092'] });
export const collector = kafka.producer({ transactionalId: 'collector-1', idempotent: true, maxInFlightRequests: 1 });

const abortFailed = (error: unknown) => console.error('abort failed', error);

// expect: no-floating-transaction-call
export class SizeBatcher {
  private batch: Message[] = [];

  constructor(private readonly producer: Producer, private readonly topic: string) {}

  async add(message: Message): Promise<void> {
    if (this.batch.push(message) < 500) return;
    const batch = this.batch.splice(0);
    const tx = await this.producer.transaction();
    try {
      await this.push(tx, batch);
      if (batch.some(({ headers }) => headers?.audit)) this.push(tx, batch, 'audit');
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }

  private push(tx: Transaction, messages: Message[], topic = this.topic) {
    return tx.send({ topic, messages });
  }
}

// expect: no-floating-transaction-call
export class TimeBatcher {
  private batch: Message[] = [];
  private timer?: NodeJS.Timeout;

  constructor(private readonly producer: Producer, private readonly topic: string) {}

  add(message: Message): void {
    this.batch.push(message);
    this.timer ??= setTimeout(async () => {
      this.timer = undefined;
      const messages = this.batch.splice(0);
      const tx = await this.producer.transaction();
      try {
        await tx.send({ topic: this.topic, messages });
      } catch (error) {
        await tx.abort().catch(abortFailed);
        throw error;
      }
      await tx.commit();
    }, 250);
  }
}

// expect: no-abort-after-commit
export class UnitOfWork {
  readonly #producer: Producer;

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  async run<Result>(work: (tx: Transaction) => Promise<Result>): Promise<Result> {
    const tx = await this.#producer.transaction();
    try {
      const result = await work(tx);
      await tx.commit();
      return result;
    } catch (error) {
      await this.#rollBack(tx);
      throw error;
    }
  }

  async #rollBack(tx: Transaction): Promise<void> {
    await tx.abort().catch(abortFailed);
  }
}

// expect: require-application-recoverable-path
export class CountingBatcher {
  delivered = 0;

  constructor(private readonly producer: Producer) {}

  async flush(messages: Message[]): Promise<void> {
    await this.deliver(messages);
    this.delivered += messages.length;
  }

  private async deliver(messages: Message[]): Promise<unknown> {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'counted', messages });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      return error;
    }
    return tx.commit();
  }
}

// expect: require-next-offset
export class PartitionBatcher {
  private messages: Message[] = [];
  private readonly seen = new Map<number, bigint>();

  constructor(private readonly producer: Producer, private readonly consumerGroupId: string) {}

  add({ partition, message }: EachMessagePayload): void {
    this.messages.push({ key: message.key, value: message.value });
    this.seen.set(partition, BigInt(message.offset));
  }

  async flush(): Promise<void> {
    const messages = this.messages.splice(0);
    const partitions = [...this.seen].map(([partition, offset]) => ({ partition, offset: `${offset}` }));
    this.seen.clear();
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'grouped', messages });
      await tx.sendOffsets({ consumerGroupId: this.consumerGroupId, topics: [{ topic: 'raw', partitions }] });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-dead-error-check
export class ReportingBatcher extends EventEmitter {
  constructor(private readonly producer: Producer) {
    super();
  }

  async flush(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'reported', messages });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      if (this.isSuperseded(error)) this.emit('superseded');
      throw error;
    }
    await tx.commit();
  }

  private isSuperseded(error: unknown): boolean {
    return (error as { code?: number }).code === 90;
  }
}

// expect: no-transactional-send-retry
export class PersistentBatcher {
  constructor(private readonly producer: Producer) {}

  async flush(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      await this.insist(() => tx.send({ topic: 'persistent', messages }));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }

  private async insist<Result>(call: () => Promise<Result>, left = 3): Promise<Result> {
    try {
      return await call();
    } catch (error) {
      if (left === 0) throw error;
      await delay(100);
      return this.insist(call, left - 1);
    }
  }
}

// expect: no-futile-retry
export class StubbornBatcher {
  constructor(private readonly producer: Producer) {}

  async flush(messages: Message[]): Promise<void> {
    const errors: unknown[] = [];
    while (errors.length < 5) {
      try {
        return await this.attempt(messages);
      } catch (error) {
        errors.push(error);
      }
    }
    throw new AggregateError(errors, 'batch given up');
  }

  private async attempt(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'stubborn', messages });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// Correct: kafkajs sends a transaction's requests to a broker one at a time, whatever this setting is.
export class ThroughputBatcher {
  private readonly producer: Producer;

  constructor(client: Kafka, name: string) {
    const tuning = { maxInFlightRequests: 5, allowAutoTopicCreation: false };
    this.producer = client.producer({ ...tuning, transactionalId: `throughput-${name}` });
  }

  connect = () => this.producer.connect();
  close = () => this.producer.disconnect();

  async flush(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'throughput', messages });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-commit-after-failed-send
export class FanOutBatcher {
  private skipped = 0;

  constructor(private readonly producer: Producer, private readonly topics: string[]) {}

  async flush(messages: Message[]): Promise<number> {
    const tx = await this.producer.transaction();
    try {
      await Promise.all(this.topics.map((topic) => this.forward(tx, topic, messages)));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
    return this.skipped;
  }

  private async forward(tx: Transaction, topic: string, messages: Message[]): Promise<void> {
    try {
      await tx.send({ topic, messages });
    } catch {
      this.skipped += messages.length;
    }
  }
}

// expect: require-transaction-end
export class CheckedBatcher {
  constructor(private readonly producer: Producer, private readonly maxBytes: number) {}

  async flush(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    const bytes = messages.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    if (bytes > this.maxBytes) throw new RangeError(`batch of ${bytes} bytes`);
    try {
      await tx.send({ topic: 'checked', messages });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-abortable-handling-around-abort
export class TidyBatcher {
  constructor(private readonly producer: Producer) {}

  async flush(messages: Message[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      await tx.send({ topic: 'tidy', messages });
    } catch (error) {
      await this.undo(tx);
      throw error;
    }
    await tx.commit();
  }

  private undo(tx: Transaction, left = 5): Promise<void> {
    return tx.abort().catch((error: unknown) => {
      if (left > 0) return this.undo(tx, left - 1);
      abortFailed(error);
    });
  }
}
