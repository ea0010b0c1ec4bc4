import { describe, expect, it } from 'vitest';
import { lint } from '../harness/lint.js';

const HEAD = `const { Kafka, ErrorCodes } = require('@confluentinc/kafka-javascript').KafkaJS;
// The consumers commit their offsets.
const producer = new Kafka({ 'bootstrap.servers': 'kafka:9092' }).producer();
async function publish() {
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'placed' }] });
}
`;

describe('a producer that begins no transaction is not reported', () => {
  it.each([
    ['when its promise is dropped', 'publish();'],
    ['when its errors are only logged', 'publish().catch((error) => console.warn(error));'],
    ['when a timer calls it', 'setInterval(async () => { await publish(); }, 1000);'],
    [
      'when it is retried without a bound',
      'exports.run = async () => { for (;;) try { return await publish(); } catch (error) { console.warn(error); } };',
    ],
    [
      'when its errors are tested for a flag that the client never sets',
      'exports.run = async () => { try { await publish(); } catch (error) { if (error.fatal) process.exit(1); } };',
    ],
  ])('%s', (_, use) => {
    expect(lint(HEAD + use, 'program.cjs')).toEqual([]);
  });
});
