import { randomUUID } from 'node:crypto';
import { Inject, Injectable, Logger, Module, type OnApplicationShutdown } from '@nestjs/common';
import { ClientKafka } from '@nestjs/microservices';
import { ConfigModule, ConfigService } from '@nestjs/config';

const STATEMENTS_KAFKA = Symbol('STATEMENTS_KAFKA');

const instanceId = (): string => randomUUID().slice(0, 8);

const clientProvider = {
  provide: STATEMENTS_KAFKA,
  inject: [ConfigService],
  useFactory: (config: ConfigService) =>
    new ClientKafka({
      producerOnlyMode: true,
      client: {
        clientId: 'statements',
        brokers: config.getOrThrow<string>('KAFKA_BROKERS').split(','),
      },
      producer: {
        transactionalId: `statements-${instanceId()}`,
        idempotent: true,
        maxInFlightRequests: 1,
      },
    }),
};

export interface Statement {
  account: string;
  month: string;
  lines: string[];
}

@Injectable()
export class StatementPublisher implements OnApplicationShutdown {
  private readonly logger = new Logger(StatementPublisher.name);

  constructor(@Inject(STATEMENTS_KAFKA) private readonly kafka: ClientKafka) {}

  /** Resolves with the number of lines. */
  async publish(statement: Statement): Promise<number> {
    const producer = await this.kafka.connect();
    const tx = await producer.transaction();
    const { length } = statement.lines;
    if (length === 0) {
      this.logger.debug(`nothing happened on ${statement.account} in ${statement.month}`);
      return length;
    }
    try {
      await tx.send({
        topic: 'statements.lines',
        messages: statement.lines.map((value) => ({ key: statement.account, value })),
      });
      await tx.send({ topic: 'statements.ready', messages: [{ key: statement.account, value: statement.month }] });
    } catch (error) {
      await tx.abort().catch((abortError) => this.logger.error('abort failed', abortError));
      throw error;
    }
    await tx.commit();
    return length;
  }

  async onApplicationShutdown(): Promise<void> {
    await this.kafka.close();
  }
}

@Module({
  imports: [ConfigModule],
  providers: [clientProvider, StatementPublisher],
  exports: [StatementPublisher],
})
export class StatementsModule {}
