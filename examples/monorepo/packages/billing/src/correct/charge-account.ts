import type { KafkaService } from '@acme/kafka-client';
import type { Charge } from '../domain.js';
import { exit } from './exit.js';

export class ChargeAccount {
  constructor(private readonly kafka: KafkaService) {}

  async charge({ account, cents }: Charge): Promise<void> {
    try {
      const tx = await this.kafka.begin();
      await tx.send({ topic: 'billing.charges', messages: [{ key: account, value: String(cents) }] });
      await tx.commit();
    } catch (error) {
      exit(error);
    }
  }
}
