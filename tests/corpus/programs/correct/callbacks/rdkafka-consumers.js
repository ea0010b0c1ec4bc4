'use strict';

const { once } = require('node:events');
const { Transform, Writable, pipeline } = require('node:stream');
const { promisify } = require('node:util');
const Kafka = require('node-rdkafka');

const brokers = { 'metadata.broker.list': 'localhost:9092' };
const group = { ...brokers, 'group.id': 'tills', 'enable.auto.commit': false, 'enable.partition.eof': true, rebalance_cb: true };
const producer = new Kafka.Producer({ ...brokers, 'transactional.id': 'tills-copier', 'enable.idempotence': true });
const consumer = new Kafka.KafkaConsumer(group, { 'auto.offset.reset': 'earliest' });
exports.producer = producer;
exports.consumer = consumer;

const seekTo = promisify(consumer.seek).bind(consumer);

// The offsets after the last messages travel with the copies; each failure reaches `done`, an abortable commit after its abort.
exports.copy = function copy(messages, done, source = consumer) {
  const next = {};
  for (const { topic, partition, offset } of messages) next[`${topic}:${partition}`] = { topic, partition, offset: offset + 1 };
  const abortThen = (error) => producer.abortTransaction(10_000, () => done(error));
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      for (const { key, value } of messages) producer.produce('sales', null, value, key);
    } catch (error) {
      return abortThen(error);
    }
    return producer.sendOffsetsToTransaction(Object.values(next), source, 10_000, (offsetsError) => {
      if (offsetsError) return abortThen(offsetsError);
      return producer.commitTransaction(10_000, (commitError) => {
        if (commitError && commitError.isTxnRequiresAbort) return abortThen(commitError);
        return done(commitError, messages.length);
      });
    });
  });
};

// The listener only fills the buffer; one hundred at a time are copied while the partitions rest, and a failure ends the copying.
exports.follow = function follow(onFailure) {
  const buffer = [];
  let busy = false;
  consumer.on('data', (message) => {
    if (buffer.push(message) < 100 || busy) return;
    busy = true;
    const resting = consumer.assignments();
    consumer.pause(resting);
    exports.copy(buffer.splice(0), (error) => {
      if (error) return onFailure(error);
      busy = false;
      return consumer.resume(resting);
    });
  });
  consumer.subscribe(['tills']);
  consumer.consume();
};

// The next fifty are asked for after the commit of the last fifty; an error of either side stops the asking.
exports.poll = function poll(onFailure) {
  consumer.consume(50, function onMessages(error, messages) {
    if (error) return onFailure(error);
    if (messages.length === 0) return setTimeout(() => consumer.consume(50, onMessages), 250);
    return exports.copy(messages, (copyError) => {
      if (copyError) return onFailure(copyError);
      return consumer.consume(50, onMessages);
    });
  });
};

// Batches of a read stream are copied in turn; whatever rejects leaves the loop, which destroys the stream.
exports.copyStream = async function copyStream(topics) {
  const stream = Kafka.createReadStream(group, {}, { topics, fetchSize: 200, streamAsBatch: true });
  const copyBatch = (messages) =>
    new Promise((resolve, reject) => {
      exports.copy(messages, (error, count) => (error ? reject(error) : resolve(count)), stream.consumer);
    });
  let total = 0;
  for await (const messages of stream) total += await copyBatch(messages);
  return total;
};

// The sink takes one message a transaction, its callback gets the error, and `pipeline` gives it to `done`.
exports.sink = function sink(done) {
  const source = Kafka.createReadStream(group, {}, { topics: ['tills'] });
  const parse = new Transform({
    objectMode: true,
    transform(message, _, callback) {
      callback(null, { ...message, value: Buffer.from(String(message.value).trim()) });
    },
  });
  const copier = new Writable({
    objectMode: true,
    highWaterMark: 1,
    write(message, _, callback) {
      exports.copy([message], (error) => callback(error), source.consumer);
    },
  });
  pipeline(source, parse, copier, done);
};

const begin = promisify(producer.beginTransaction).bind(producer);
const sendOffsets = promisify(producer.sendOffsetsToTransaction).bind(producer);
const commit = promisify(producer.commitTransaction).bind(producer);
const abort = promisify(producer.abortTransaction).bind(producer);

// The messages are of one partition; a receipt that cannot be parsed is moved, not dropped, and counts for the offset like the others.
exports.bookReceipts = async function bookReceipts(messages) {
  const last = messages.at(-1);
  await begin();
  try {
    for (const { key, value } of messages) {
      let amount;
      try {
        ({ amount } = JSON.parse(value));
      } catch (reason) {
        producer.produce('receipts-unreadable', null, value, key, Date.now(), null, [{ reason: reason.message }]);
        continue;
      }
      producer.produce('receipts', null, Buffer.from(String(amount)), key);
    }
    await sendOffsets([{ topic: last.topic, partition: last.partition, offset: last.offset + 1 }], consumer);
  } catch (error) {
    await abort(5000).catch((cause) => console.warn('abort failed', cause));
    throw error;
  }
  await commit(5000);
};

// Only errors that ask for an abort are swallowed, once it worked: the consumer goes back and the next round reads the same messages.
exports.bookOrRewind = async function bookOrRewind(messages) {
  const [{ topic, partition, offset }] = messages;
  try {
    await begin();
    messages.forEach(({ key, value }) => producer.produce('bookings', null, value, key));
    await sendOffsets([{ topic, partition, offset: messages[messages.length - 1].offset + 1 }], consumer);
    await commit(10_000);
    return true;
  } catch (error) {
    if (!error.isTxnRequiresAbort) {
      await promisify(producer.disconnect).call(producer).catch((cause) => console.warn('disconnect failed', cause));
      throw error;
    }
    await abort(10_000).catch((abortError) => {
      throw new AggregateError([error, abortError], 'neither booked nor aborted');
    });
    await seekTo({ topic, partition, offset }, 5000);
    return false;
  }
};

// At the end of a partition what is left over is copied too; the event's listener hands the error to the emitter's own 'error'.
exports.copyRest = function copyRest(buffer) {
  consumer.on('partition.eof', ({ topic, partition }) => {
    const rest = buffer.filter((message) => message.topic === topic && message.partition === partition);
    if (rest.length === 0) return;
    buffer.splice(0, buffer.length, ...buffer.filter((message) => !rest.includes(message)));
    exports.copy(rest, (error, count) => {
      if (error) consumer.emit('error', error);
      else console.info(`${count} left-overs of ${topic}/${partition} copied`);
    });
  });
};

// What was read from a partition that is taken away is forgotten before anything of it is sent: its next owner reads it again.
exports.Till = class Till {
  #unsent = [];

  constructor() {
    consumer.on('rebalance', ({ code }, partitions) => {
      if (code !== Kafka.CODES.ERRORS.ERR__REVOKE_PARTITIONS) return;
      const lost = new Set(partitions.map(({ topic, partition }) => `${topic}:${partition}`));
      this.#unsent = this.#unsent.filter(({ topic, partition }) => !lost.has(`${topic}:${partition}`));
    });
  }

  take(messages) {
    this.#unsent.push(...messages);
  }

  settle(done) {
    const messages = this.#unsent;
    this.#unsent = [];
    if (messages.length === 0) return done(null, 0);
    return exports.copy(messages, done);
  }
};

// The highest offset of each partition is found first and one is added to it; the sums are in the same transaction.
exports.sumUp = async function sumUp(messages) {
  const highest = messages.reduce((seen, { partition, offset }) => seen.set(partition, Math.max(seen.get(partition) ?? -1, offset)), new Map());
  const offsets = Array.from(highest, ([partition, offset]) => ({ topic: 'tills', partition, offset: offset + 1 }));
  const total = messages.reduce((sum, { value }) => sum + Number(value), 0);
  await begin();
  try {
    producer.produce('totals', null, Buffer.from(total.toFixed(2)));
    await sendOffsets(offsets, consumer);
  } catch (error) {
    await abort(5000).catch((cause) => console.warn('abort failed', cause));
    throw error;
  }
  await commit(5000);
  return total;
};

// Unsubscribing ends the reading, the last messages are copied, and both clients are closed even if that fails.
exports.closeTills = async function closeTills(till) {
  consumer.unsubscribe();
  try {
    await promisify(till.settle).call(till);
  } finally {
    for (const client of [consumer, producer]) {
      const closed = once(client, 'disconnected');
      client.disconnect();
      await closed.catch((cause) => console.warn('not closed cleanly', cause));
    }
  }
};
