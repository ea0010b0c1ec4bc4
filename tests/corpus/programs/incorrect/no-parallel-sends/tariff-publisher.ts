import { backOff } from 'exponential-backoff';
import kafkajs, { type Producer, type Transaction } from 'kafkajs';

export interface Tariff {
  readonly zone: string;
  readonly validFrom: string;
  readonly centsPerKwh: number;
}

namespace Coordinator {
  /** kafkajs' names of what a transaction coordinator says when it is not ready yet. */
  export const Busy = {
    Loading: 'GROUP_LOAD_IN_PROGRESS',
    Moved: 'NOT_COORDINATOR_FOR_GROUP',
    Unavailable: 'GROUP_COORDINATOR_NOT_AVAILABLE',
    Concurrent: 'CONCURRENT_TRANSACTIONS',
  } as const satisfies Record<string, string>;

  const busy: ReadonlySet<string> = new Set(Object.values(Busy));

  export function isBusy(err: { type?: string; cause?: { type?: string } }): boolean {
    return busy.has(err.cause?.type ?? err.type ?? '');
  }
}

export class TariffPublisher {
  private readonly producer: Producer;

  constructor(brokers: string[], grid: string) {
    this.producer = new kafkajs.Kafka({ clientId: 'tariffs', brokers, retry: { retries: 3 } }).producer({
      transactionalId: `tariffs-${grid}`,
      idempotent: true,
      maxInFlightRequests: 1,
    });
  }

  connect = (): Promise<void> => this.producer.connect();

  private begin(): Promise<Transaction> {
    return backOff(() => this.producer.transaction(), {
      numOfAttempts: 6,
      startingDelay: 250,
      jitter: 'full',
      retry: (err, attempt) => {
        console.warn(`begin failed (${attempt})`, err);
        return Coordinator.isBusy(err);
      },
    });
  }

  async publish(tariffs: readonly Tariff[]): Promise<void> {
    const tx = await this.begin();
    const sent: Array<Promise<unknown>> = [];
    try {
      for (const { zone, ...rest } of tariffs) {
        sent.push(tx.send({ topic: 'grid.tariffs', messages: [{ key: zone, value: JSON.stringify(rest) }] }));
      }
      await Promise.all(sent);
    } catch (err) {
      await Promise.allSettled(sent);
      await tx.abort().catch((abortErr) => console.error('abort failed', abortErr));
      throw err;
    }
    await tx.commit();
  }
}
