import { KafkaJS } from '@confluentinc/kafka-javascript';

const { ErrorCodes, Kafka } = KafkaJS;

const kafka = new Kafka({ kafkaJS: { clientId: 'hotel', brokers: ['localhost:9092'] } });
export const producer = kafka.producer({ kafkaJS: { transactionalId: 'hotel-bookings', idempotent: true } });
export const consumer = kafka.consumer({ kafkaJS: { groupId: 'hotel', autoCommit: false } });

interface Booking {
  id: string;
  room: string;
  nights: number;
}

const toMessage = (booking: Booking) => ({ key: booking.room, value: JSON.stringify(booking) });
const warn = (error: unknown) => console.warn('clean-up failed', error);

async function patiently(work: () => Promise<unknown>): Promise<void> {
  const slow: number[] = [ErrorCodes.ERR__TIMED_OUT, ErrorCodes.ERR__MSG_TIMED_OUT];
  for (let left = 3; ; left -= 1) {
    try {
      await work();
      return;
    } catch (error) {
      if (left === 0 || !slow.includes((error as KafkaJS.KafkaJSError).code)) throw error;
    }
  }
}

// right
export async function forwardBooking({ topic, partition, message }: KafkaJS.EachMessagePayload): Promise<void> {
  const offset = (BigInt(message.offset) + 1n).toString();
  const topics = [{ topic, partitions: [{ partition, offset }] }];
  const messages = [{ key: message.key, value: message.value }];
  await producer.transaction();
  try {
    await producer.send({ topic: 'bookings', messages });
    await patiently(() => producer.sendOffsets({ consumer, topics }));
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  await producer.commit();
}

// expect: no-transactional-send-retry
export async function forwardInvoice({ topic, partition, message }: KafkaJS.EachMessagePayload): Promise<void> {
  const offset = (BigInt(message.offset) + 1n).toString();
  const topics = [{ topic, partitions: [{ partition, offset }] }];
  const messages = [{ key: message.key, value: message.value }];
  await producer.transaction();
  try {
    await patiently(() => producer.send({ topic: 'invoices', messages }));
    await producer.sendOffsets({ consumer, topics });
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  await producer.commit();
}

// right
export async function checkIn(bookings: Booking[]): Promise<void> {
  const messages = bookings.map(toMessage);
  await producer.transaction();
  const results = await Promise.allSettled(
    messages.map((message) => producer.send({ topic: 'arrivals', messages: [message] })),
  );
  const complete = results.reduce((before, { status }) => before && status === 'fulfilled', true);
  if (!complete) {
    await producer.abort().catch(warn);
    throw new AggregateError(results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : [])));
  }
  await producer.commit();
}

// expect: no-commit-after-failed-send
export async function checkOut(bookings: Booking[]): Promise<void> {
  const messages = bookings.map(toMessage);
  await producer.transaction();
  const results = await Promise.allSettled(
    messages.map((message) => producer.send({ topic: 'departures', messages: [message] })),
  );
  const complete = results.reduce((before, { status }) => status === 'fulfilled', true);
  if (!complete) {
    await producer.abort().catch(warn);
    throw new AggregateError(results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : [])));
  }
  await producer.commit();
}

// right
export async function bill(bookings: Booking[]): Promise<void> {
  await producer.transaction();
  try {
    await producer.send({ topic: 'bills', messages: bookings.map(toMessage) });
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  let problem: KafkaJS.KafkaJSError | null = null;
  let left = 5;
  do {
    problem = await producer.commit().then(() => null, (error) => error);
    left -= 1;
  } while (problem?.code === ErrorCodes.ERR__TIMED_OUT && left > 0);
  if (problem) throw problem;
}

// expect: no-futile-retry
export async function credit(bookings: Booking[]): Promise<void> {
  await producer.transaction();
  try {
    await producer.send({ topic: 'credits', messages: bookings.map(toMessage) });
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  let problem: KafkaJS.KafkaJSError | null = null;
  let left = 5;
  do {
    problem = await producer.commit().then(() => null, (error) => error);
    left -= 1;
  } while (problem !== null && left > 0);
  if (problem) throw problem;
}

// right
export async function upgrade(booking: Booking): Promise<void> {
  const messages = [toMessage(booking)];
  await producer.transaction();
  try {
    await producer.send({ topic: 'upgrades', messages });
  } catch (error) {
    await producer.abort().catch((second) => {
      throw new Error(`upgrade of ${booking.id}`, { cause: new AggregateError([error, second]) });
    });
    throw error;
  }
  await producer.commit();
}

// expect: no-unguarded-abort
export async function downgrade(booking: Booking): Promise<void> {
  const messages = [toMessage(booking)];
  await producer.transaction();
  try {
    await producer.send({ topic: 'downgrades', messages });
  } catch (error) {
    await producer.abort().catch((second) => {
      throw new Error(`downgrade of ${booking.id}`, { cause: second });
    });
    throw error;
  }
  await producer.commit();
}

// right
export async function cleanRooms(bookings: Booking[]): Promise<void> {
  const messages = bookings.map(toMessage);
  const jobs = new Map<unknown, Promise<unknown>>();
  await producer.transaction();
  try {
    for (const [index, message] of messages.entries()) {
      jobs.set(index, producer.send({ topic: 'cleaning', messages: [message] }));
    }
    await Promise.all(jobs.values());
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  await producer.commit();
}

// expect: no-floating-transaction-call
export async function paintRooms(bookings: Booking[]): Promise<void> {
  const messages = bookings.map(toMessage);
  const jobs = new Map<unknown, Promise<unknown>>();
  await producer.transaction();
  try {
    for (const message of messages) {
      jobs.set(message.key, producer.send({ topic: 'painting', messages: [message] }));
    }
    await Promise.all(jobs.values());
  } catch (error) {
    await producer.abort().catch(warn);
    throw error;
  }
  await producer.commit();
}

// right
export async function closeSeason(hotels: Booking[][]): Promise<void> {
  const skipped: Booking[][] = [];
  let broken: unknown = null;
  for (const bookings of hotels) {
    if (broken !== null) {
      skipped.push(bookings);
      continue;
    }
    await producer.transaction();
    try {
      await producer.send({ topic: 'seasons', messages: bookings.map(toMessage) });
    } catch (error) {
      broken = error;
      await producer.abort().catch(warn);
      continue;
    }
    await producer.commit();
  }
  if (broken !== null) throw new Error(`${skipped.length} hotels are skipped`, { cause: broken });
}

// expect: no-defunct-producer-reuse
export async function openSeason(hotels: Booking[][]): Promise<void> {
  const skipped: Booking[][] = [];
  let broken: unknown = null;
  for (const bookings of hotels) {
    if (skipped.length > 0) {
      skipped.push(bookings);
      continue;
    }
    await producer.transaction();
    try {
      await producer.send({ topic: 'seasons', messages: bookings.map(toMessage) });
    } catch (error) {
      broken = error;
      await producer.abort().catch(warn);
      continue;
    }
    await producer.commit();
  }
  if (broken !== null) throw new Error(`${skipped.length} hotels are skipped`, { cause: broken });
}
