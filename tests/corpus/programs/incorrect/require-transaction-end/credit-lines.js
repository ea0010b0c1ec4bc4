const { Kafka, KafkaJSError } = require('kafkajs');
const { scoreOf } = require('./bureau');

class LimitExceeded extends Error {}

const producer = new Kafka({ clientId: 'credit-lines', brokers: ['kafka:9092'] }).producer({
  transactionalId: 'credit-lines-0',
  idempotent: true,
  maxInFlightRequests: 1,
});

async function draw(customer, cents) {
  const tx = await producer.transaction();
  try {
    await tx.send({
      topic: 'credit.requests',
      messages: [{ key: customer.id, value: String(cents) }],
    });

    const score = await scoreOf(customer);
    if (customer.drawnCents + cents > score * 1000) {
      throw new LimitExceeded(`${customer.id} may not draw ${cents} more`);
    }

    await tx.send({
      topic: 'credit.payouts',
      messages: [{ key: customer.iban, value: String(cents) }],
    });
  } catch (err) {
    if (err instanceof KafkaJSError) {
      try {
        await tx.abort();
      } catch (abortErr) {
        throw new AggregateError([err, abortErr], 'payout not rolled back');
      }
    }
    throw err;
  }
  await tx.commit();
}

module.exports = { LimitExceeded, draw, connect: () => producer.connect() };
