const { Kafka } = require('kafkajs');
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
const retried =
  (times, task) =>
  async (...args) => {
    let last;
    for (let attempt = 0; attempt < times; attempt++) {
      try {
        return await task(...args);
      } catch (error) {
        console.warn('once more', error);
        last = error;
      }
    }
    throw last;
  };
const timed =
  (name, task) =>
  async (...args) => {
    try {
      return await task(...args);
    } finally {
      console.log(name);
    }
  };
class Relay {
  static #publish = timed('publish', async (text) => {
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'a', messages: [{ value: text }] });
    } catch (error) {
      await tx.abort().catch((failure) => {
        throw new AggregateError([error, failure]);
      });
      throw error;
    }
    await tx.commit();
  });
  static run(text) {
    return Relay.#publish(text);
  }
}
module.exports = { Relay };
