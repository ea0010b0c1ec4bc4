import { Injectable, Logger, OnModuleDestroy, OnModuleInit } from '@nestjs/common';
import { Client, ClientKafka, Transport } from '@nestjs/microservices';

export interface Membership {
  id: string;
  gym: string;
  plan: 'day' | 'month' | 'year';
}

@Injectable()
export class GymMembershipsService implements OnModuleInit, OnModuleDestroy {
  private readonly logger = new Logger(GymMembershipsService.name);

  @Client({
    transport: Transport.KAFKA,
    options: {
      client: { clientId: 'gym-memberships', brokers: ['kafka:9092'] },
      producerOnlyMode: true,
      producer: { idempotent: true, maxInFlightRequests: 1 },
    },
  })
  private readonly kafka!: ClientKafka;

  async onModuleInit(): Promise<void> {
    await this.kafka.connect();
  }

  async onModuleDestroy(): Promise<void> {
    await this.kafka.close();
  }

  async change(membership: Membership, plan: Membership['plan']): Promise<Membership> {
    const changed = { ...membership, plan };
    const tx = await this.kafka.producer.transaction();
    try {
      await tx.send({ topic: 'gym.plans', messages: [{ key: membership.id, value: plan }] });
      await tx.send({ topic: 'gym.invoices', messages: [{ key: membership.gym, value: JSON.stringify(changed) }] });
    } catch (error) {
      await tx.abort().catch((abortError) => this.logger.warn(`plan not rolled back: ${abortError}`));
      throw error;
    }
    await tx.commit();
    return changed;
  }
}
