'use strict';

const { KafkaJS } = require('@confluentinc/kafka-javascript');

const kafka = new KafkaJS.Kafka({ 'bootstrap.servers': 'kafka-1:9092,kafka-2:9092' });
const producer = kafka.producer({ 'transactional.id': 'quotes-1' });
const consumer = kafka.consumer({ 'group.id': 'quotes', 'enable.auto.commit': false });

const logRollback = (error) => console.error('rollback failed', error);
const toRecord = (quote) => ({ topic: 'quotes', messages: [{ key: quote.symbol, value: JSON.stringify(quote) }] });

exports.start = async () => {
  await producer.connect();
  await consumer.connect();
};

// expect: valid-transaction-call
exports.forwardQuote = async ({ topic, partition, message }) => {
  const offset = String(Number(message.offset) + 1);
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'forwarded', messages: [{ key: message.key, value: message.value }] });
    await tx.sendOffsets({ consumerGroupId: 'quotes', topics: [{ topic, partitions: [{ partition, offset }] }] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
};

// expect: valid-transaction-call
exports.storeQuote = async (quote) => {
  await producer.transaction();
  try {
    await producer.send(toRecord(quote));
  } catch (error) {
    await producer.abort().catch(logRollback);
    throw error;
  }
  await producer.commitTransaction();
};

// expect: require-next-offset
exports.copyQuote = async ({ topic, partition, message }) => {
  const position = (record) => ({ partition, offset: record.offset });
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'copied', messages: [{ key: message.key, value: message.value }] });
    await tx.sendOffsets({ consumer, topics: [{ topic, partitions: [position(message)] }] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
};

// expect: no-operation-outside-transaction
exports.convertQuote = async ({ topic, partition, message }) => {
  const offset = (BigInt(message.offset) + 1n).toString();
  await producer.transaction();
  try {
    await producer.send({ topic: 'converted', messages: [{ key: message.key, value: message.value }] });
    await consumer.commitOffsets([{ topic, partition, offset }]);
  } catch (error) {
    await producer.abort().catch(logRollback);
    throw error;
  }
  await producer.commit();
};

// expect: no-floating-transaction-call
exports.mirrorQuote = async ({ topic, partition, message }) => {
  const offset = (BigInt(message.offset) + 1n).toString();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'mirrored', messages: [{ key: message.key, value: message.value }] });
    void tx.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] });
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
};

// expect: no-floating-transaction-call
exports.burst = async (quotes) => {
  const tx = await producer.transaction();
  try {
    for (const quote of quotes) {
      if (quote.price > 0) tx.send(toRecord(quote));
      else await tx.send({ topic: 'quotes.odd', messages: [{ value: quote.symbol }] });
    }
  } catch (error) {
    await tx.abort().catch(logRollback);
    throw error;
  }
  await tx.commit();
};

// expect: no-dead-error-check
exports.publishQuote = async (quote) => {
  const tx = await producer.transaction();
  try {
    await tx.send(toRecord(quote));
  } catch (error) {
    await tx.abort().catch(logRollback);
    const slow = error.type === 'REQUEST_TIMED_OUT';
    throw new Error(slow ? 'brokers are slow' : 'quote not published', { cause: error });
  }
  await tx.commit();
};

// expect: no-commit-after-failed-send
exports.publishBook = async (bids, asks) => {
  let missing = 0;
  const tx = await producer.transaction();
  for (const side of [bids, asks]) {
    await tx.sendBatch({ topicMessages: side.map(toRecord) }).catch((error) => {
      missing += side.length;
      console.error('side of the book is missing', error);
    });
  }
  if (missing) console.warn(`${missing} quotes are missing`);
  return tx.commit();
};

// expect: valid-transactional-producer
exports.publishOnce = async (quote) => {
  const own = kafka.producer({ 'transactional.id': `quote-${Math.random().toString(16).slice(2)}` });
  await own.connect();
  try {
    await own.transaction();
    await own.send(toRecord(quote)).catch(async (error) => {
      await own.abort().catch(logRollback);
      throw error;
    });
    await own.commit();
  } finally {
    await own.disconnect().catch(logRollback);
  }
};

// expect: require-transaction-end
exports.publishDaily = async (quotes) => {
  const own = kafka.producer({ 'transactional.id': 'quotes-daily' });
  await own.connect();
  await own.transaction();
  for (const quote of quotes) {
    await own.send(toRecord(quote));
  }
  await own.commit();
  await own.disconnect();
};

// expect: no-replay-after-commit
exports.publishHourly = async function publishHourly(quote, attempt = 0) {
  const own = kafka.producer({ 'transactional.id': 'quotes-hourly' });
  await own.connect();
  try {
    await own.transaction();
    await own.send(toRecord(quote)).catch(async (error) => {
      await own.abort().catch(logRollback);
      throw error;
    });
    await own.commit();
  } catch (error) {
    await own.disconnect().catch(logRollback);
    if (attempt < 3) return publishHourly(quote, attempt + 1);
    throw error;
  }
  await own.disconnect();
};

// expect: no-futile-retry
exports.publishWeekly = async (quotes) => {
  const own = kafka.producer({ 'transactional.id': 'quotes-weekly' });
  let ready = false;
  while (!ready) {
    ready = await own.connect().then(() => true, () => false);
  }
  try {
    await own.transaction();
    for (const quote of quotes) await own.send(toRecord(quote));
  } catch (error) {
    await own.disconnect().catch(logRollback);
    throw error;
  }
  await own.commit();
  await own.disconnect();
};
