import { KafkaJS } from '@confluentinc/kafka-javascript';
import type { Logger } from 'pino';

type Producer = KafkaJS.Producer;

export interface SagaStep<C> {
  readonly name: string;
  run(ctx: C, emit: (topic: string, value: object) => Promise<void>): Promise<void>;
  compensate?(ctx: C): Promise<void>;
}

export abstract class SagaError extends Error {
  abstract readonly retryable: boolean;
  constructor(readonly saga: string, message: string, options: ErrorOptions) {
    super(message, options);
    this.name = new.target.name;
  }
}
export class SagaRolledBack extends SagaError {
  readonly retryable = true;
}
export class SagaInDoubt extends SagaError {
  readonly retryable = false;
}

export class SagaRunner<C extends { id: string }> {
  constructor(
    private readonly kafka: KafkaJS.Kafka,
    private readonly steps: ReadonlyArray<SagaStep<C>>,
    private readonly log: Logger,
  ) {}

  private async session(role: 'run' | 'undo'): Promise<Producer> {
    const producer = this.kafka.producer({ kafkaJS: { transactionalId: `booking-saga-${role}` } });
    await producer.connect();
    return producer;
  }

  private async leave(producer: Producer): Promise<void> {
    await producer.disconnect().catch((err: unknown) => this.log.warn({ err }, 'disconnect failed'));
  }

  async execute(ctx: C): Promise<void> {
    const producer = await this.session('run');
    const done: SagaStep<C>[] = [];
    try {
      await producer.transaction();
      for (const step of this.steps) {
        await step.run(ctx, async (topic, value) => {
          await producer.send({ topic, messages: [{ key: ctx.id, value: JSON.stringify(value) }] });
        });
        done.push(step);
      }
    } catch (cause) {
      // Closing ends the transaction: the coordinator aborts it when the id comes back.
      await this.leave(producer);
      await this.compensate(ctx, done).catch((undoErr: unknown) => {
        throw new SagaInDoubt(ctx.id, 'not compensated', { cause: new AggregateError([cause, undoErr]) });
      });
      throw new SagaRolledBack(ctx.id, `stopped after ${done.at(-1)?.name ?? 'nothing'}`, { cause });
    }

    try {
      await producer.commit();
    } catch (cause) {
      throw new SagaInDoubt(ctx.id, 'events may have been published', { cause });
    } finally {
      await this.leave(producer);
    }
  }

  /** Tells everyone about the compensation, with a producer of its own. */
  private async compensate(ctx: C, done: SagaStep<C>[]): Promise<void> {
    for (const step of done.reverse()) {
      await step.compensate?.(ctx);
    }
    const producer = await this.session('undo');
    try {
      await producer.transaction();
      await producer.send({
        topic: 'booking.compensated',
        messages: done.map((step) => ({ key: ctx.id, value: step.name })),
      });
      await producer.commit();
    } finally {
      await this.leave(producer);
    }
  }
}
