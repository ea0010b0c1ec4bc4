import { describe, expect, it } from 'vitest';
import { kafkajs, rdkafka } from '../../../../harness/client-preludes.ts';
import { replacementAdvice } from '../../../../harness/main-rules.ts';
import { messageTextsFrom } from '../../../../harness/reports.ts';

const ALWAYS = 'After any error, even from the begin or the abort,';
const RESTART = 'call `process.exit(1)`, and have a supervisor restart the process.';

describe('an unguarded abort after a commit', () => {
  const RULE = 'no-abort-after-commit';
  const CATCH = "Catch the abort's own error";
  const TRANSACTION = `
    const tx = await producer.transaction();
    try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); console.error(error); }`;
  const helpFor = (code: string): string[] =>
    messageTextsFrom(RULE, code).map((message) => message.slice(message.indexOf(CATCH)));

  it('is told to rethrow in a function that has a caller', () => {
    expect(helpFor(kafkajs(`export async function publish(record) { ${TRANSACTION} }`))).toEqual([
      `${CATCH}, and still rethrow the commit's error. ${ALWAYS} ${replacementAdvice('disconnect')}`,
    ]);
  });

  it.each([
    [
      'a route',
      kafkajs(`import express from 'express'; express().post('/', async () => { ${TRANSACTION} });`),
    ],
    ['a timer', kafkajs(`setInterval(async () => { ${TRANSACTION} }, 500);`)],
    [
      'a callback of node-rdkafka',
      rdkafka(`export function finish(done) {
        producer.commitTransaction((error) => {
          if (!error) return done();
          producer.abortTransaction((abortError) => done(abortError ?? error));
        });
      }`),
    ],
  ])('is not told to rethrow in %s', (place, code) => {
    const forTimer = place === 'a timer' ? ' Skip timer ticks during a run.' : '';

    expect(helpFor(code)).toEqual([
      `${CATCH}, and recover from it. ${ALWAYS} ${replacementAdvice('disconnect')}${forTimer}`,
    ]);
  });

  it('is told to exit in a consumer', () => {
    const code = kafkajs(`const consumer = new Kafka({}).consumer({ groupId: 'g' });
      await consumer.run({ autoCommit: false, async eachMessage() { ${TRANSACTION} } });`);

    expect(helpFor(code)).toEqual([`${CATCH}, and recover from it. ${ALWAYS} ${RESTART}`]);
  });
});
