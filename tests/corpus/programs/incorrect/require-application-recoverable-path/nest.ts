import { Controller, Inject, Injectable, Module } from '@nestjs/common';
import { ClientKafka, ClientsModule, Ctx, EventPattern, KafkaContext, Payload, Transport } from '@nestjs/microservices';
import type { Producer, Transaction } from '@nestjs/microservices/external/kafka.interface';
import { catchError, defer, lastValueFrom, of, retry } from 'rxjs';

interface Booking {
  id: string;
  room: string;
}

const client = { clientId: 'bookings', brokers: ['kafka-1:9092'] };
const producer = { transactionalId: 'bookings-1', idempotent: true, maxInFlightRequests: 1 };

@Module({
  imports: [ClientsModule.register([{ name: 'BOOKINGS', transport: Transport.KAFKA, options: { client, producer } }])],
  exports: [ClientsModule],
})
export class KafkaModule {}

const abortFailed = (error: unknown) => console.error('abort failed', error);
const record = (topic: string, { id, room }: Booking) => ({ topic, messages: [{ key: id, value: room }] });

// expect: require-application-recoverable-path
@Controller()
export class BookingController {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  @EventPattern('bookings.requested')
  async book(@Payload() booking: Booking): Promise<void> {
    const tx = await this.client.producer.transaction();
    try {
      await tx.send(record('bookings.accepted', booking));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      console.error(`booking ${booking.id} was not accepted`, error);
      return;
    }
    await tx.commit();
  }
}

// expect: require-next-offset
@Controller()
export class CancellationController {
  @EventPattern('bookings.cancelled')
  async cancel(@Payload() booking: Booking, @Ctx() context: KafkaContext): Promise<void> {
    const { offset } = context.getMessage();
    const topics = [{ topic: context.getTopic(), partitions: [{ partition: context.getPartition(), offset }] }];
    const tx = await context.getProducer().transaction();
    try {
      await tx.send(record('rooms.released', booking));
      await tx.sendOffsets({ consumerGroupId: 'bookings-server', topics });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-operation-outside-transaction
@Controller()
export class PaymentController {
  @EventPattern('bookings.paid')
  async pay(@Payload() booking: Booking, @Ctx() context: KafkaContext): Promise<void> {
    const offset = String(BigInt(context.getMessage().offset) + 1n);
    const tx = await context.getProducer().transaction();
    try {
      await tx.send(record('bookings.confirmed', booking));
      const position = { topic: context.getTopic(), partition: context.getPartition(), offset };
      await context.getConsumer().commitOffsets([position]);
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-transactional-send-retry
@Injectable()
export class RoomService {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  async release(booking: Booking): Promise<void> {
    const tx = await this.client.producer.transaction();
    try {
      const release = defer(() => tx.send(record('rooms.released', booking)));
      await lastValueFrom(release.pipe(retry({ count: 3, delay: 200 })));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-abort-after-commit
@Injectable()
export class InvoiceService {
  private producer!: Producer;

  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  async onModuleInit(): Promise<void> {
    this.producer = await this.client.connect();
  }

  async invoice(bookings: Booking[]): Promise<void> {
    const tx = await this.producer.transaction();
    try {
      for (const booking of bookings) await tx.send(record('invoices', booking));
      await this.finish(tx, bookings.length);
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
  }

  private async finish(tx: Transaction, count: number): Promise<void> {
    await tx.commit();
    console.info(`${count} invoices written`);
  }
}

// expect: valid-transactional-producer
@Injectable()
export class HousekeepingService {
  private readonly client = new ClientKafka({ client, producer: { idempotent: true, maxInFlightRequests: 1 } });

  async onModuleInit(): Promise<void> {
    await this.client.connect();
  }

  async clean(booking: Booking): Promise<void> {
    const tx = await this.client.producer.transaction();
    try {
      await tx.send(record('rooms.cleaned', booking));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-floating-transaction-call
@Injectable()
export class LoyaltyService {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  async reward(bookings: Booking[]): Promise<void> {
    const tx = await this.client.producer.transaction();
    try {
      bookings.forEach(async (booking) => {
        await tx.send(record('points', booking));
      });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-futile-retry
@Injectable()
export class WaitingListService {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  promote(booking: Booking): Promise<void> {
    const attempt = async (): Promise<void> => {
      const tx = await this.client.producer.transaction();
      try {
        await tx.send(record('bookings.promoted', booking));
      } catch (error) {
        await tx.abort().catch(abortFailed);
        throw error;
      }
      await tx.commit();
    };
    return lastValueFrom(defer(attempt).pipe(retry(5)));
  }
}

// expect: no-commit-after-failed-send
@Injectable()
export class ReminderService {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  async remind(booking: Booking): Promise<void> {
    const tx = await this.client.producer.transaction();
    const mail = defer(() => tx.send(record('mails', booking))).pipe(catchError(() => of(null)));
    try {
      await tx.send(record('reminders', booking));
      await lastValueFrom(mail);
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  }
}

// expect: no-dead-error-check
@Injectable()
export class UpgradeService {
  constructor(@Inject('BOOKINGS') private readonly client: ClientKafka) {}

  async upgrade(booking: Booking): Promise<void> {
    const tx = await this.client.producer.transaction();
    try {
      await tx.send(record('rooms.upgraded', booking));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      const { cause } = error as { cause?: { type?: string } };
      if (cause?.type === 'NOT_LEADER_OR_FOLLOWER') console.warn('the partition is moving');
      throw error;
    }
    await tx.commit();
  }
}
