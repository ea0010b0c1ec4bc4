import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { kafkajs, platformatic } from '../../../../harness/client-preludes.ts';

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

describe("a send outside a transaction, whose handler tests for KIP-1050's exception", () => {
  const resending = (test: string): string => `
    export async function publish(record) {
      try { await producer.send(record); }
      catch (error) { if (!(${test})) throw error; await producer.send(record); }
    }`;
  const messagesIn = (code: string): string[] => lint(code, 'program.ts').map(({ message }) => message);
  const BY_NAME = resending("error.name === 'TimeoutException'");

  it.each([
    ['kafkajs', kafkajs, 'disconnect'],
    ['@platformatic/kafka', platformatic, 'close'],
  ])('is reported for a resend with %s', (client, program, close) => {
    expect(messagesIn(program(BY_NAME))).toEqual([
      `If this retry runs, it can duplicate the records of \`send()\` (line 3), which ${client} sends outside any transaction. Send the records once, in a transaction. After any error, even from the begin or the abort, replace the producer: ${close} it, ignoring errors, and create a new one when the next transaction starts.`,
    ]);
  });

  const BEAT = `async function beat(record) {
      try { await producer.send(record); } catch { await producer.send(record); }
    }`;
  const TEST = "if (error.name !== 'TimeoutException') throw error;";

  it.each([
    `try { await send(record); } catch (error) { ${TEST} await send(record); }`,
    `await send(record).catch((error) => { ${TEST} return send(record); });`,
  ])('is reported if the handler is in a caller: %s', (body) => {
    const code = `const send = (record) => producer.send(record); export async function add(record) { ${body} }`;

    expect(messagesIn(kafkajs(code))).toEqual([expect.stringContaining('sends outside any transaction')]);
  });

  it.each([
    [
      "a caller's test of another call's error",
      kafkajs(`${BEAT}
        export async function handle(db, record) {
          try { await db.get(record); } catch (error) { ${TEST} }
          await beat(record);
        }`),
    ],
    ['another test', kafkajs(resending('error.retriable'))],
    ['a producer without a transactional id', kafkajs(BY_NAME).replace("transactionalId: 'orders', ", '')],
    ['a handler that only logs', kafkajs(BY_NAME.replace(/throw error;.*/, 'console.error(error); }'))],
  ])('is not reported for %s', (_name, code) => {
    expect(messagesIn(code)).toEqual([]);
  });
});
