// What services put between the runner and kafkajs.

import type { Message, Producer, ProducerRecord, Transaction } from 'kafkajs';

export type Wrapper = (record: ProducerRecord, send: Transaction['send']) => ReturnType<Transaction['send']>;

const traced = (message: Message): Message => ({ ...message, headers: { ...message.headers, trace: '1' } });

export const WRAPPERS = {
  'passes the record on': (record, send) => send(record),
  'maps the messages': (record, send) => send({ ...record, messages: record.messages.map(traced) }),
  'copies the messages': (record, send) => send({ ...record, messages: Array.from(record.messages, traced) }),
  'copies the messages and prefixes the topic': ({ topic, messages }, send) =>
    send({ topic: `tenant.${topic}`, messages: [...messages] }),
  'prefixes the topic': (record, send) => send({ ...record, topic: `tenant.${record.topic}` }),
  'renames the topic': (record, send) => send({ ...record, topic: `${record.topic}.v2` }),
  'calls reduce': (record, send) =>
    send({ ...record, timeout: record.messages.reduce((sum) => sum + 1, 30_000) }),
  'drops the results': (record, send) => send(record).then(() => undefined as never),
} satisfies Readonly<Record<string, Wrapper>>;

export const wrapped = (producer: Producer, wrapper: Wrapper): Producer => ({
  ...producer,
  async transaction() {
    const transaction = await producer.transaction();
    return {
      ...transaction,
      send: (record) => wrapper(record, (next) => transaction.send(next)),
      // The wrapper sees each entry as a send, and all are passed on in one batch.
      async sendBatch({ topicMessages: entries = [] }) {
        const topicMessages: ProducerRecord[] = [];
        const sent = Promise.resolve().then(() => transaction.sendBatch({ topicMessages }));
        const collect = (record: ProducerRecord) => {
          topicMessages.push(record);
          return sent;
        };
        const [results] = await Promise.all([...entries.map((entry) => wrapper(entry, collect)), sent]);
        return results;
      },
    };
  },
});
