'use strict';

const { Kafka } = require('kafkajs');

const kafka = new Kafka({ clientId: 'library', brokers: ['localhost:9092'] });
const settingsFor = (name) => ({ transactionalId: `library-${name}`, idempotent: true, maxInFlightRequests: 1 });
const producer = kafka.producer(settingsFor('main'));

const COPIES = ['books', 'books-audit', 'books-archive'];
const branches = new Map();

const toMessage = (book) => ({ key: book.isbn, value: JSON.stringify(book) });
const warn = (error) => console.warn('clean-up failed', error);

exports.start = () => producer.connect();

// right
exports.renew = async function renew(books, confirm) {
  let agreed = false;
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'renewals', messages: books.map(toMessage) });
    agreed = await confirm(books);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  if (agreed) {
    await tx.commit();
    return books.length;
  }
  await tx.abort();
  return 0;
};

// expect: no-abort-after-commit
exports.reserve = async function reserve(books, confirm) {
  let agreed = false;
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'reservations', messages: books.map(toMessage) });
    agreed = await confirm(books);
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  if (agreed) {
    await tx.commit();
    console.info(`${books.length} books are reserved`);
  }
  await tx.abort();
  return 0;
};

// right
exports.buy = async function buy(books) {
  const messages = books.map(toMessage);
  const stored = new Set();
  const reasons = [];
  const tx = await producer.transaction();
  const store = (topic) =>
    tx.send({ topic, messages }).then(
      () => stored.add(topic),
      (error) => reasons.push(error),
    );
  await Promise.all(COPIES.map(store));
  if (stored.size < COPIES.length) {
    await tx.abort().catch(warn);
    throw new AggregateError(reasons, 'not every copy is stored');
  }
  await tx.commit();
};

// expect: no-commit-after-failed-send
exports.sell = async function sell(books) {
  const messages = books.map(toMessage);
  const stored = new Set();
  const reasons = [];
  const tx = await producer.transaction();
  const store = (topic) =>
    tx.send({ topic, messages }).then(
      () => stored.add(topic),
      (error) => reasons.push(error),
    );
  await Promise.all(COPIES.map(store));
  if (stored.size < 1) {
    await tx.abort().catch(warn);
    throw new AggregateError(reasons, 'not every copy is stored');
  }
  await tx.commit();
};

// right
exports.sortShelf = async function sortShelf(books, signal) {
  const tx = await producer.transaction();
  let index = 0;
  try {
    while (index < books.length && !signal.aborted) {
      await tx.send({ topic: 'shelves', messages: [toMessage(books[index])] });
      index += 1;
    }
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  if (index === books.length) await tx.commit();
  else await tx.abort();
  return index;
};

// expect: require-transaction-end
exports.sortTable = async function sortTable(books, signal) {
  const tx = await producer.transaction();
  let index = 0;
  try {
    while (index < books.length && !signal.aborted) {
      await tx.send({ topic: 'tables', messages: [toMessage(books[index])] });
      index += 1;
    }
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  if (index === books.length) await tx.commit();
  else if (index === 0) await tx.abort();
  return index;
};

// right
exports.label = async function label(books) {
  const counts = { sent: 0 };
  const tx = await producer.transaction();
  try {
    await Promise.all(
      books.map(async (book) => {
        await tx.send({ topic: 'labels', messages: [toMessage(book)] });
        counts.sent += 1;
      }),
    );
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
  return counts;
};

// expect: no-floating-transaction-call
exports.stamp = async function stamp(books) {
  const counts = { sent: 0 };
  const tx = await producer.transaction();
  try {
    await Promise.all(
      books.map(async (book) => {
        tx.send({ topic: 'stamps', messages: [toMessage(book)] });
        counts.sent += 1;
      }),
    );
  } catch (error) {
    await tx.abort().catch(warn);
    throw error;
  }
  await tx.commit();
  return counts;
};

// right
exports.archive = async function archive(books) {
  const messages = books.map(toMessage);
  for (let left = 2; ; left -= 1) {
    const own = kafka.producer(settingsFor('archive'));
    let ending = false;
    try {
      await own.connect();
      const tx = await own.transaction();
      await tx.send({ topic: 'archive', messages });
      ending = true;
      await tx.commit();
      return;
    } catch (error) {
      if (ending || left === 0) throw error;
    } finally {
      await own.disconnect().catch(warn);
    }
  }
};

// expect: no-replay-after-commit
exports.digitise = async function digitise(books) {
  const messages = books.map(toMessage);
  for (let left = 2; ; left -= 1) {
    const own = kafka.producer(settingsFor('scans'));
    let ending = false;
    try {
      await own.connect();
      const tx = await own.transaction();
      await tx.send({ topic: 'scans', messages });
      await tx.commit();
      ending = true;
      return;
    } catch (error) {
      if (ending || left === 0) throw error;
    } finally {
      await own.disconnect().catch(warn);
    }
  }
};

// right
exports.lendAt = async function lendAt(branch, book) {
  const messages = [toMessage(book)];
  let own = branches.get(branch);
  if (!own) {
    own = kafka.producer(settingsFor(branch));
    await own.connect();
    branches.set(branch, own);
  }
  try {
    const tx = await own.transaction();
    await tx.send({ topic: 'loans', messages });
    await tx.commit();
  } catch (error) {
    branches.delete(branch);
    await own.disconnect().catch(warn);
    throw error;
  }
};

// expect: no-defunct-producer-reuse
exports.returnAt = async function returnAt(branch, book) {
  const messages = [toMessage(book)];
  let own = branches.get(branch);
  if (!own) {
    own = kafka.producer(settingsFor(branch));
    await own.connect();
    branches.set(branch, own);
  }
  try {
    const tx = await own.transaction();
    await tx.send({ topic: 'returns', messages });
    await tx.commit();
  } catch (error) {
    branches.delete(book);
    await own.disconnect().catch(warn);
    throw error;
  }
};

// right
exports.discard = async function discard(books) {
  const notes = [];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'discarded', messages: books.map(toMessage) });
    notes.push({ text: 'sent' });
  } catch (error) {
    await tx.abort().catch(warn);
    notes.push({ text: 'not sent', error });
  }
  const bad = notes.find((note) => 'error' in note);
  if (bad) throw bad.error;
  await tx.commit();
};

// expect: require-application-recoverable-path
exports.donate = async function donate(books) {
  const notes = [];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'donated', messages: books.map(toMessage) });
    notes.push({ text: 'sent' });
  } catch (error) {
    await tx.abort().catch(warn);
    notes.push({ text: 'not sent', error });
  }
  const bad = notes.find((note) => 'error' in note);
  if (bad) return;
  await tx.commit();
};

// right
exports.repairCover = async function repairCover(book) {
  const messages = [toMessage(book)];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'repairs', messages });
  } catch (error) {
    await Promise.allSettled([tx.abort()]);
    throw error;
  }
  await tx.commit();
};

// expect: no-unguarded-abort
exports.repairSpine = async function repairSpine(book) {
  const messages = [toMessage(book)];
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'repairs', messages });
  } catch (error) {
    await Promise.all([tx.abort()]);
    throw error;
  }
  await tx.commit();
};
