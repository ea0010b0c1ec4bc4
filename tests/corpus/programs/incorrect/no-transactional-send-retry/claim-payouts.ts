import promiseRetry from 'promise-retry';
import type { OperationOptions } from 'retry';
import type { Kafka, Producer, ProducerRecord, Transaction } from 'kafkajs';
import { logger } from '../logging';

export interface Payout {
  claim: string;
  iban: string;
  cents: bigint;
}

const PATIENT: OperationOptions = { retries: 4, factor: 2, minTimeout: 200, randomize: true };

function deliver(tx: Transaction, record: ProducerRecord) {
  return promiseRetry((again, number) => {
    if (number > 1) {
      logger.info({ topic: record.topic, number }, 'delivering again');
    }
    return tx.send(record).catch(again);
  }, PATIENT);
}

export class PayoutService {
  private readonly producer: Producer;

  constructor(kafka: Kafka, region: string) {
    this.producer = kafka.producer({
      transactionalId: `payouts-${region}`,
      idempotent: true,
      maxInFlightRequests: 1,
    });
  }

  async start(): Promise<void> {
    await this.producer.connect();
  }

  async payOut({ claim, iban, cents }: Payout): Promise<void> {
    const value = JSON.stringify({ claim, iban, cents: cents.toString() });
    const tx = await this.producer.transaction();
    try {
      await deliver(tx, { topic: 'payouts.ordered', messages: [{ key: iban, value }] });
      await deliver(tx, { topic: 'claims.paid', messages: [{ key: claim, value }] });
      await tx.commit();
      logger.info({ claim }, 'paid out');
    } catch (err) {
      await tx.abort().catch((abortErr) => logger.error({ abortErr }, 'abort failed'));
      throw err;
    }
  }
}
