import { setTimeout as delay } from 'node:timers/promises';
import { KafkaJS } from '@confluentinc/kafka-javascript';

interface Employee {
  id: string;
  salary: number;
}

const { ErrorCodes } = KafkaJS;
const kafka = new KafkaJS.Kafka({ kafkaJS: { clientId: 'payroll', brokers: ['kafka-1:9092', 'kafka-2:9092'] } });
const producer = kafka.producer({ kafkaJS: { transactionalId: 'payroll-1' } });
const consumer = kafka.consumer({ kafkaJS: { groupId: 'payroll', autoCommit: false } });

const abortFailed = (error: unknown) => console.error('abort failed', error);
const after = (offset: string) => String(BigInt(offset) + 1n);
const toMessage = ({ id, salary }: Employee) => ({ key: id, value: String(salary) });

export async function connect(): Promise<void> {
  await producer.connect();
  await consumer.connect();
}

// expect: no-dead-error-check
export async function paySalary(employee: Employee): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'salaries', messages: [toMessage(employee)] });
  } catch (error) {
    await tx.abort().catch(abortFailed);
    if ((error as KafkaJS.KafkaJSError).fatal) await producer.disconnect().catch(console.error);
    throw error;
  }
  await tx.commit();
}

// expect: valid-transaction-call
export async function openWriter(department: string) {
  const transactionalId = `payroll-${department}`;
  const writer = kafka.producer({ kafkaJS: { transactionalId } });
  await writer.connect();
  await writer.initTransactions();
  console.info(`${transactionalId} is ready`);
  return writer;
}

// expect: no-abort-after-commit
export async function payOvertime(employees: Employee[]): Promise<void> {
  await producer.transaction();
  try {
    for (const employee of employees) {
      await producer.send({ topic: 'overtime', messages: [toMessage(employee)] });
    }
    await producer.commit();
  } finally {
    if (producer.isActive()) await producer.abort().catch(abortFailed);
  }
}

// expect: no-replay-after-commit
export async function payEveryone(employees: Employee[]): Promise<void> {
  const pay = async (transactionalId: string) => {
    const writer = kafka.producer({ kafkaJS: { transactionalId } });
    await writer.connect();
    try {
      const tx = await writer.transaction();
      try {
        await tx.send({ topic: 'salaries', messages: employees.map(toMessage) });
      } catch (error) {
        await tx.abort().catch(abortFailed);
        throw error;
      }
      await tx.commit();
    } finally {
      await writer.disconnect().catch(console.error);
    }
  };
  await pay('payroll-primary').catch((error) => {
    console.warn('the secondary takes over', error);
    return pay('payroll-secondary');
  });
}

// expect: require-transaction-end
export async function payBonus(employees: Employee[]): Promise<void> {
  const writer = kafka.producer({ kafkaJS: { transactionalId: 'payroll-bonus' } });
  await writer.connect();
  await writer.transaction();
  await writer.send({ topic: 'bonuses', messages: employees.map(toMessage) });
  await writer.commit();
  await writer.disconnect();
}

// expect: no-transactional-send-retry
export async function payExpenses(employees: Employee[]): Promise<void> {
  const record = { topic: 'expenses', messages: employees.map(toMessage) };
  const tx = await producer.transaction();
  try {
    let open = true;
    do {
      try {
        await tx.send(record);
        open = false;
      } catch (error) {
        if ((error as KafkaJS.KafkaJSError).code !== ErrorCodes.ERR__MSG_TIMED_OUT) throw error;
      }
    } while (open);
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: no-commit-after-failed-send
export async function recordHours({ topic, partition, message }: KafkaJS.EachMessagePayload): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'hours', messages: [{ key: message.key, value: message.value }] });
    const topics = [{ topic, partitions: [{ partition, offset: after(message.offset) }] }];
    await tx.sendOffsets({ consumer, topics }).catch((error) => console.warn('offset not stored', error));
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: require-next-offset
export const recordAbsences = () =>
  consumer.run({
    eachBatch: async ({ batch }) => {
      const { topic, partition, messages } = batch;
      const { offset } = messages[messages.length - 1];
      const tx = await producer.transaction();
      try {
        await tx.send({ topic: 'absences', messages: messages.map(({ key, value }) => ({ key, value })) });
        await tx.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] });
      } catch (error) {
        await tx.abort().catch(abortFailed);
        throw error;
      }
      await tx.commit();
    },
  });

// expect: require-application-recoverable-path
export const recordShifts = () => {
  const record = async ({ topic, partition, message }: KafkaJS.EachMessagePayload) => {
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'shifts', messages: [{ key: message.key, value: message.value }] });
      const topics = [{ topic, partitions: [{ partition, offset: after(message.offset) }] }];
      await tx.sendOffsets({ consumer, topics });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  };
  return consumer.run({ eachMessage: (payload) => record(payload).catch(console.error) });
};

// expect: no-futile-retry
export async function recordTraining({ topic, partition, message }: KafkaJS.EachMessagePayload): Promise<void> {
  const topics = [{ topic, partitions: [{ partition, offset: after(message.offset) }] }];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'training', messages: [{ key: message.key, value: message.value }] });
    for (let left = 5; ; left--) {
      try {
        await tx.sendOffsets({ consumer, topics });
        break;
      } catch (error) {
        if (left === 0) throw error;
        await delay(200);
      }
    }
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}

// expect: no-abortable-handling-around-abort
export async function payPensions(employees: Employee[]): Promise<void> {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'pensions', messages: employees.map(toMessage) });
  } catch (error) {
    while (producer.isActive()) {
      await tx.abort().catch(abortFailed);
      await delay(500);
    }
    throw error;
  }
  await tx.commit();
}

// expect: no-floating-transaction-call
export async function payAdvances(employees: Employee[]): Promise<void> {
  const tx = await producer.transaction();
  try {
    await Promise.all(
      employees.map((employee) => {
        tx.send({ topic: 'advances', messages: [toMessage(employee)] });
      }),
    );
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
}
