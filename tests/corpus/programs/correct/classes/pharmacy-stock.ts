import 'reflect-metadata';
import { inject, injectable } from 'inversify';
import type { Logger } from 'winston';
import type { Producer, TopicMessages, Transaction } from 'kafkajs';
import { TYPES } from './types';
import { toFault, type Fault } from './errors';

export interface StockChange {
  branch: string;
  product: string;
  delta: number;
}

type Grouped = { [branch: string]: StockChange[] };

@injectable()
export class PharmacyStock {
  constructor(
    @inject(TYPES.Producer) private readonly producer: Producer,
    @inject(TYPES.Logger) private readonly logger: Logger,
  ) {}

  async apply(changes: StockChange[]): Promise<void> {
    const topicMessages = this.batchesOf(changes);
    await this.inTransaction((tx) => tx.sendBatch({ topicMessages }));
  }

  private batchesOf(changes: StockChange[]): TopicMessages[] {
    const grouped: Grouped = {};
    for (const change of changes) {
      const list = grouped[change.branch];
      if (list) list.push(change);
      else grouped[change.branch] = [change];
    }
    return Object.keys(grouped).map((branch) => ({
      topic: `stock.${branch}`,
      messages: grouped[branch].map(({ product, delta }) => ({ key: product, value: `${delta}` })),
    }));
  }

  private async inTransaction<T>(work: (tx: Transaction) => Promise<T>): Promise<T> {
    const tx = await this.producer.transaction();
    let fault: Fault | null = null;
    let outcome!: T;

    try {
      outcome = await work(tx);
    } catch (reason) {
      fault = toFault(reason);
      throw reason;
    } finally {
      if (fault) {
        const { id } = fault;
        await tx.abort().catch((problem) => this.logger.error(`fault ${id}: abort failed`, { problem }));
      }
    }

    await tx.commit();
    return outcome;
  }
}
