'use strict';

const { randomBytes } = require('node:crypto');
const { setTimeout: delay } = require('node:timers/promises');
const { Kafka } = require('kafkajs');
const pRetry = require('p-retry');

const kafka = new Kafka({ clientId: 'checkout', brokers: ['kafka-1:9092', 'kafka-2:9092'] });
const producer = kafka.producer({ transactionalId: 'checkout-1', idempotent: true, maxInFlightRequests: 1 });

const abortFailed = (error) => console.error('abort failed', error);
const event = (topic, id, body) => ({ topic, messages: [{ key: id, value: JSON.stringify(body) }] });

exports.ready = () => producer.connect();

// expect: require-application-recoverable-path
exports.postCart = async (req, res) => {
  const tx = await producer.transaction();
  let delivered = false;
  try {
    await tx.send(event('carts', req.body.id, req.body));
    delivered = true;
  } catch (error) {
    await tx.abort().catch(abortFailed);
    console.warn('cart event dropped', error);
  }
  if (delivered) await tx.commit();
  res.status(202).json({ id: req.body.id });
};

// expect: no-floating-transaction-call
exports.postOrder = async (req, res, next) => {
  try {
    const tx = await producer.transaction();
    try {
      await tx.send(event('orders.placed', req.body.id, req.body));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    res.once('finish', () => tx.commit());
    res.status(201).json({ id: req.body.id });
  } catch (error) {
    next(error);
  }
};

// expect: no-abort-after-commit
exports.putCart = (req, res, next) =>
  producer
    .transaction()
    .then((tx) =>
      tx
        .send(event('carts.replaced', req.params.id, req.body))
        .then(() => tx.commit())
        .catch((error) =>
          tx.abort().then(
            () => Promise.reject(error),
            (abortError) => Promise.reject(new AggregateError([error, abortError], 'cart not replaced')),
          ),
        ),
    )
    .then(() => res.sendStatus(204))
    .catch(next);

// expect: no-abort-after-commit
exports.transactional = async (ctx, next) => {
  const tx = await producer.transaction();
  ctx.state.emit = (topic, id, body) => tx.send(event(topic, id, body));
  try {
    await next();
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
};

// expect: no-unguarded-abort
exports.deleteCart = (req, res, next) =>
  producer
    .transaction()
    .then((tx) =>
      tx.send(event('carts.deleted', req.params.id, null)).then(
        () => tx,
        (error) => tx.abort().then(() => Promise.reject(error)),
      ),
    )
    .then((tx) => tx.commit())
    .then(() => res.sendStatus(204))
    .catch(next);

// expect: no-dead-error-check
exports.postCoupon = async (request, reply) => {
  const tx = await producer.transaction();
  try {
    await tx.send(event('coupons', request.body.code, request.body));
  } catch (error) {
    await tx.abort().catch(abortFailed);
    if (error.isFatal || error.type === 'INVALID_PRODUCER_EPOCH') reply.header('retry-after', '30');
    throw error;
  }
  await tx.commit();
  return reply.code(201).send(request.body);
};

// expect: valid-transaction-call
exports.postAddress = async (request, reply) => {
  const tx = await producer.transaction();
  try {
    await tx.send(event('addresses', request.user.id, request.body));
  } catch (error) {
    await tx.abortTransaction().catch(abortFailed);
    throw error;
  }
  await tx.commit();
  return reply.code(204).send();
};

// expect: no-futile-retry
exports.postPayment = async (request, reply) => {
  const pay = async () => {
    const tx = await producer.transaction();
    try {
      await tx.send(event('payments.requested', request.body.orderId, request.body));
      await tx.send(event('orders.paying', request.body.orderId, { state: 'paying' }));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  };
  await pRetry(pay, { retries: 4, minTimeout: 250 });
  return reply.code(202).send();
};

// expect: require-transaction-end
exports.postVoucher = async (req, res, next) => {
  try {
    const tx = await producer.transaction();
    try {
      const voucher = await req.app.locals.vouchers.redeem(req.body.code);
      if (!voucher) return res.sendStatus(422);
      await tx.send(event('vouchers.redeemed', voucher.id, voucher));
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
    return res.sendStatus(204);
  } catch (error) {
    return next(error);
  }
};

// expect: no-commit-after-failed-send
exports.patchProfile = async (request, reply) => {
  const tx = await producer.transaction();
  try {
    await tx.send(event('profiles', request.user.id, request.body));
    await tx.send(event('search.reindex', request.user.id, { kind: 'profile' })).catch(console.warn);
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
  return reply.code(204).send();
};

// expect: no-operation-outside-transaction
exports.postReturn = async (request, reply) => {
  const { orderId, lines } = request.body;
  const tx = await producer.transaction();
  try {
    await tx.send(event('returns', orderId, { lines }));
    await producer.sendBatch({ topicMessages: lines.map((line) => event('stock.expected', line.sku, line)) });
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
  return reply.code(201).send();
};

// expect: valid-transactional-producer
exports.postImport = async (request, reply) => {
  const suffix = randomBytes(6).toString('hex');
  const importer = kafka.producer({ transactionalId: `import-${suffix}`, idempotent: true, maxInFlightRequests: 1 });
  await importer.connect();
  try {
    const tx = await importer.transaction();
    try {
      await tx.sendBatch({ topicMessages: request.body.map((item) => event('imports', item.id, item)) });
    } catch (error) {
      await tx.abort().catch(abortFailed);
      throw error;
    }
    await tx.commit();
  } finally {
    await importer.disconnect().catch(console.error);
  }
  return reply.code(201).send();
};

// expect: no-floating-transaction-call
exports.postReview = async (request, reply) => {
  const tx = await producer.transaction();
  try {
    await Promise.race([tx.send(event('reviews', request.body.sku, request.body)), delay(2_000)]);
  } catch (error) {
    await tx.abort().catch(abortFailed);
    throw error;
  }
  await tx.commit();
  return reply.code(201).send();
};
