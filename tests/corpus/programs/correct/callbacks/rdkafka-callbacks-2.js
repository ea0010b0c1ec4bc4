'use strict';

const { EventEmitter } = require('node:events');
const Kafka = require('node-rdkafka');

const { ERRORS } = Kafka.CODES;

const producer = new Kafka.Producer({
  'client.id': 'orders',
  'metadata.broker.list': 'localhost:9092',
  'transactional.id': 'order-callbacks',
  'enable.idempotence': true,
});
exports.producer = producer;

const outcomes = new EventEmitter();
exports.outcomes = outcomes;

const produce = (order) => producer.produce('orders', null, Buffer.from(JSON.stringify(order)), order.id);

// Init is asked for again only on retriable errors and at most five times; every other answer goes to the callback.
exports.start = function start(done) {
  let left = 5;
  const init = () =>
    producer.initTransactions(5000, (error) => {
      if (error && error.isRetriable && left > 0) {
        left -= 1;
        return setTimeout(init, 100);
      }
      return done(error);
    });
  producer.once('ready', init);
  producer.connect({}, (error) => {
    if (error) done(error);
  });
};

// Every callback either goes on or hands its error to `done`; the abort's own error is logged beside it.
exports.place = function place(order, done) {
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      produce(order);
    } catch (error) {
      return producer.abortTransaction((abortError) => {
        if (abortError) console.error('abort failed', abortError);
        done(error);
      });
    }
    return producer.commitTransaction((commitError) => done(commitError));
  });
};

// The flags are asked in the order that librdkafka wants: abort, then the same call again, then give the producer up.
const commitThen = (done, left = 5) => {
  producer.commitTransaction(10000, (error) => {
    if (!error) return done(null);
    if (error.isTxnRequiresAbort) {
      return producer.abortTransaction((abortError) => done(abortError ? new AggregateError([error, abortError]) : error));
    }
    if (error.isRetriable && left > 0) return commitThen(done, left - 1);
    return producer.disconnect(() => done(error));
  });
};
exports.commitThen = commitThen;

// What failed in the middle is aborted; what failed at the end was already dealt with by commitThen.
exports.placeAll = function placeAll(orders, done) {
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    let failure = null;
    try {
      orders.forEach(produce);
    } catch (error) {
      failure = error;
    }
    if (failure === null) return commitThen(done);
    return producer.abortTransaction((abortError) => {
      if (abortError) console.error('abort failed', abortError);
      done(failure);
    });
  });
};

// A full queue is only back-pressure: nothing was sent, so after a flush the same order is produced for the first time.
exports.placeWithPressure = function placeWithPressure(order, done) {
  const fail = (error) => producer.abortTransaction((abortError) => done(error, abortError));
  const tryProduce = (flushed) => {
    try {
      produce(order);
    } catch (error) {
      if (error.code !== ERRORS.ERR__QUEUE_FULL || flushed) return fail(error);
      return producer.flush(5000, (flushError) => (flushError ? fail(flushError) : tryProduce(true)));
    }
    return commitThen(done);
  };
  producer.beginTransaction((error) => (error ? done(error) : tryProduce(false)));
};

// The step's number comes back with the error, and only step 1 has left something to abort.
exports.placeInSteps = function placeInSteps(order, done) {
  const steps = [
    (next) => producer.beginTransaction(next),
    (next) => setImmediate(() => {
      try {
        produce(order);
      } catch (error) {
        return next(error);
      }
      return next(null);
    }),
    (next) => commitThen(next),
  ];
  const run = (at) => steps[at]((error) => {
    if (error && at === 1) return producer.abortTransaction((abortError) => done(error, abortError));
    return error || at === steps.length - 1 ? done(error) : run(at + 1);
  });
  run(0);
};

// Offsets may be sent again within the transaction; the records are not, and the bound ends in an abort.
exports.forward = function forward(consumer, { topic, partition, offset, value, key }, done) {
  const fail = (error) => producer.abortTransaction((abortError) => done(error, abortError));
  const sendOffsets = (left) => {
    producer.sendOffsetsToTransaction([{ topic, partition, offset: offset + 1 }], consumer, 5000, (error) => {
      if (!error) return commitThen(done);
      return error.isRetriable && left > 0 ? sendOffsets(left - 1) : fail(error);
    });
  };
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      producer.produce('forwarded', null, value, key);
    } catch (error) {
      return fail(error);
    }
    return sendOffsets(3);
  });
};

// An abort that timed out is resumed by the same call, and only then; the order's own error is what `done` gets.
exports.placeAndAbortPatiently = function placeAndAbortPatiently(order, done) {
  const abort = (reason, left) => {
    producer.abortTransaction(5000, (error) => {
      if (error && error.isRetriable && left > 0) return abort(reason, left - 1);
      if (error) console.error('abort failed', error);
      return done(reason);
    });
  };
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      produce(order);
    } catch (error) {
      return abort(error, 3);
    }
    return commitThen(done);
  });
};

// A fatal error ends the process and the transaction with it; the others reach the caller.
exports.placeOrExit = function placeOrExit(order, done) {
  const message = Buffer.from(JSON.stringify(order));
  producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    try {
      producer.produce('orders', null, message, order.id);
    } catch (error) {
      return producer.abortTransaction((abortError) => done(error, abortError));
    }
    return producer.commitTransaction((error) => {
      if (error && error.isFatal) {
        console.error('another instance took over', error);
        process.exit(1);
      }
      return done(error);
    });
  });
};

// The payloads are made before the begin; the counter only tells which line failed, and any failure aborts.
exports.placeLines = function placeLines(order, done) {
  const lines = order.lines.map(({ sku, qty }) => ({ sku, payload: Buffer.from(String(qty)) }));
  if (lines.length === 0) return done(new RangeError('an order without lines'));
  return producer.beginTransaction((beginError) => {
    if (beginError) return done(beginError);
    let sent = 0;
    try {
      for (; sent < lines.length; sent += 1) producer.produce('lines', null, lines[sent].payload, lines[sent].sku);
    } catch (error) {
      error.message += ` (line ${sent})`;
      return producer.abortTransaction((abortError) => done(error, abortError));
    }
    return commitThen(done);
  });
};

// The outcome goes out as an event, errors as 'error', and the two listeners' names are all a caller needs.
exports.placeAndEmit = function placeAndEmit(order) {
  const fail = (error) => outcomes.emit('error', error);
  producer.beginTransaction((beginError) => {
    if (beginError) return fail(beginError);
    try {
      produce(order);
    } catch (error) {
      return producer.abortTransaction((abortError) => fail(abortError ? new AggregateError([error, abortError]) : error));
    }
    return commitThen((error) => (error ? fail(error) : outcomes.emit('placed', order.id)));
  });
};
