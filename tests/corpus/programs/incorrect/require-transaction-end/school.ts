import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Message, type Producer, type Transaction } from 'kafkajs';

const kafka = new Kafka({ clientId: 'school', brokers: ['localhost:9092'] });
const settings = { idempotent: true, maxInFlightRequests: 1 };
const producer = kafka.producer({ ...settings, transactionalId: 'school-office' });
await producer.connect();

interface Pupil {
  id: string;
  form: string;
  mark: number;
}

const toMessage = (pupil: Pupil): Message => ({ key: pupil.id, value: JSON.stringify(pupil) });
const warn = (error: unknown) => console.warn('clean-up failed', error);

async function publish(topic: string, messages: Message[]): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic, messages });
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
}

async function openSpare(): Promise<Producer> {
  const spare = kafka.producer({ ...settings, transactionalId: 'school-spare' });
  await spare.connect();
  return spare;
}

// right
export async function enrol(pupils: Pupil[]): Promise<void> {
  let tx: Transaction | undefined;
  let count = 0;
  try {
    for (const pupil of pupils) {
      tx ??= await producer.transaction();
      await tx.send({ topic: 'pupils', messages: [toMessage(pupil)] });
      count += 1;
    }
  } catch (error) {
    console.error(`${count} of ${pupils.length} pupils are enrolled`);
    if (tx) await tx.abort().catch(warn);
    throw error;
  }
  await tx?.commit();
}

// expect: require-transaction-end
export async function expel(pupils: Pupil[]): Promise<void> {
  let tx: Transaction | undefined;
  let count = 0;
  try {
    for (const pupil of pupils) {
      tx ??= await producer.transaction();
      await tx.send({ topic: 'pupils', messages: [toMessage(pupil)] });
      count += 1;
    }
  } catch (error) {
    console.error(`${count} of ${pupils.length} pupils are expelled`);
    if (tx && count > 0) await tx.abort().catch(warn);
    throw error;
  }
  await tx?.commit();
}

// right
export async function publishMarks(pupils: Pupil[]): Promise<string[]> {
  const refused: string[] = [];
  let verdict: 'keep' | 'drop' = 'drop';
  const tx = await producer.transaction();
  try {
    for (const pupil of pupils) {
      if (pupil.mark > 0) await tx.send({ topic: 'marks', messages: [toMessage(pupil)] });
      else refused.push(pupil.id);
    }
    verdict = refused.length > 0 ? 'drop' : 'keep';
  } finally {
    if (verdict === 'drop') await tx.abort().catch(warn);
  }
  if (verdict === 'keep') await tx.commit();
  return refused;
}

// expect: require-transaction-end
export async function publishPrizes(pupils: Pupil[]): Promise<string[]> {
  const refused: string[] = [];
  let verdict: 'keep' | 'drop' = 'keep';
  const tx = await producer.transaction();
  try {
    for (const pupil of pupils) {
      if (pupil.mark > 0) await tx.send({ topic: 'prizes', messages: [toMessage(pupil)] });
      else refused.push(pupil.id);
    }
    verdict = refused.length > 0 ? 'drop' : 'keep';
  } finally {
    if (verdict === 'drop') await tx.abort().catch(warn);
  }
  if (verdict === 'keep') await tx.commit();
  return refused;
}

// right
export async function announceResults(pupils: Pupil[], ready: () => Promise<boolean>): Promise<void> {
  const messages = pupils.map(toMessage);
  let announced = false;
  for (let left = 5; left > 0; left -= 1) {
    if (await ready()) {
      await publish('results', messages);
      announced = true;
      break;
    }
    await sleep(1_000);
  }
  if (!announced) throw new Error('the results are not ready');
}

// expect: no-replay-after-commit
export async function announceHolidays(pupils: Pupil[], ready: () => Promise<boolean>): Promise<void> {
  const messages = pupils.map(toMessage);
  let announced = false;
  for (let left = 5; left > 0; left -= 1) {
    if (await ready()) {
      await publish('holidays', messages);
      announced = true;
    }
    await sleep(1_000);
  }
  if (!announced) throw new Error('the holidays are not ready');
}

// right
export async function promote(forms: Pupil[][]): Promise<void> {
  const errors: unknown[] = [];
  let current = await openSpare();
  for (const pupils of forms) {
    try {
      const tx = await current.transaction();
      await tx.send({ topic: 'promotions', messages: pupils.map(toMessage) });
      await tx.commit();
    } catch (error) {
      errors.push(error);
      await current.disconnect().catch(warn);
      current = await openSpare();
    }
  }
  await current.disconnect().catch(warn);
  if (errors.length > 0) throw new AggregateError(errors, 'some forms are not done');
}

// expect: no-defunct-producer-reuse
export async function regroup(forms: Pupil[][]): Promise<void> {
  const errors: unknown[] = [];
  let current = await openSpare();
  for (const pupils of forms) {
    try {
      const tx = await current.transaction();
      await tx.send({ topic: 'groups', messages: pupils.map(toMessage) });
      await tx.commit();
    } catch (error) {
      errors.push(error);
      await current.disconnect().catch(warn);
      if (errors.length > 1) current = await openSpare();
    }
  }
  await current.disconnect().catch(warn);
  if (errors.length > 0) throw new AggregateError(errors, 'some forms are not done');
}

// right
export async function excuse(pupil: Pupil): Promise<void> {
  const messages = [toMessage(pupil)];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'absences', messages });
  } catch (error) {
    await tx.abort().then(undefined, warn);
    throw error;
  }
  await tx.commit();
}

// expect: no-unguarded-abort
export async function summon(pupil: Pupil): Promise<void> {
  const messages = [toMessage(pupil)];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'absences', messages });
  } catch (error) {
    await tx.abort().then(warn);
    throw error;
  }
  await tx.commit();
}

// right
export async function certify(pupil: Pupil): Promise<void> {
  let ending: unknown;
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'certificates', messages: [toMessage(pupil)] });
    ending = tx.commit();
    await ending;
  } catch (error) {
    if (ending === undefined) await tx.abort().catch(warn);
    throw error;
  }
}

// expect: no-abort-after-commit
export async function graduate(pupil: Pupil): Promise<void> {
  let ending: unknown;
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'certificates', messages: [toMessage(pupil)] });
    ending = await tx.commit();
  } catch (error) {
    if (ending === undefined) await tx.abort().catch(warn);
    throw error;
  }
}

// right
export async function callRegister(pupils: Pupil[]): Promise<void> {
  const messages = pupils.map(toMessage);
  const tx = await producer.transaction();
  const callFrom = async (index: number): Promise<void> => {
    if (index === messages.length) return;
    const step = await tx.send({ topic: 'register', messages: [messages[index]] }).then(() => 1);
    await callFrom(index + step);
  };
  try {
    await callFrom(0);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
}

// expect: no-transactional-send-retry
export async function callParents(pupils: Pupil[]): Promise<void> {
  const messages = pupils.map(toMessage);
  const tx = await producer.transaction();
  const callFrom = async (index: number): Promise<void> => {
    if (index === messages.length) return;
    const step = await tx.send({ topic: 'parents', messages: [messages[index]] }).then(() => 1, () => 0);
    await callFrom(index + step);
  };
  try {
    await callFrom(0);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
}

// right
export async function seat(pupils: Pupil[]): Promise<void> {
  const pending: Promise<unknown>[] = [];
  const messages = pupils.map(toMessage);
  const tx = await producer.transaction();
  try {
    for (const message of messages) {
      pending.push(tx.send({ topic: 'seats', messages: [message] }));
      if (pending.length === 20) await Promise.all(pending.splice(0));
    }
    if (pending.length > 0) await Promise.all(pending);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
}

// expect: no-floating-transaction-call
export async function reseat(pupils: Pupil[]): Promise<void> {
  const pending: Promise<unknown>[] = [];
  const messages = pupils.map(toMessage);
  const tx = await producer.transaction();
  try {
    for (const message of messages) {
      pending.push(tx.send({ topic: 'seats', messages: [message] }));
      if (pending.length === 20) await Promise.all(pending.splice(0));
    }
    if (pending.length === 20) await Promise.all(pending);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
}
