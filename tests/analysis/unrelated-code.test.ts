/* Ways to write a program that once changed its verdict, although they have nothing to do with Kafka. */
import { describe, expect, it } from 'vitest';
import { lint } from '../harness/lint.js';
import { ABORT, KAFKAJS, transaction } from './twins.js';

const rulesFor = (code: string) =>
  lint(`${KAFKAJS} const producer = make(); await producer.connect(); ${code}`, 'program.ts').map(
    ({ rule }) => rule,
  );

describe('the limit of a retry', () => {
  const messagesFor = (inHandler: string) =>
    lint(
      `export async function start(producer, options) {
      for (;;) {
        try { return await producer.initTransactions(); }
        catch (error) { if (error.name !== 'TimeoutException') throw error; ${inHandler} }
      }
    }`,
      'program.ts',
    ).map(({ rule }) => rule);

  it.each([
    'if (options.isVerbose) console.warn(error);',
    'if (options.delay) await sleep(options.delay);',
    'if (Math.random() < 0.1) console.warn(error);',
  ])('is not %s', (code) => {
    expect(messagesFor(code)).toEqual(['no-futile-retry']);
  });

  it.each([
    'if (options.isStopping) throw error;',
    'if (options.signal && options.signal.aborted) throw error;',
  ])('may be %s', (code) => {
    expect(messagesFor(code)).toEqual([]);
  });
});

it('remembers a comparison in a variable after a branch on it', () => {
  const code = `export async function publish(messages, mode) {
    const tx = await producer.transaction();
    try { await tx.send({ topic: 't', messages }); } catch (error) { ${ABORT} throw error; }
    const isDry = mode === 'dry';
    if (isDry) console.info('dry run');
    if (isDry) await tx.abort();
    if (!isDry) await tx.commit();
  }`;

  expect(rulesFor(code)).toEqual([]);
});

it('knows that a long chain of calls gives new rows each time', () => {
  const code = `import knex from 'knex';
    async function poll() {
      try {
        const messages = await knex(settings)('outbox')${'.where(1)'.repeat(6)};
        if (!messages.length) return;
        ${transaction()}
      } catch (error) { console.error(error); }
      setTimeout(poll, 9);
    }
    poll();`;

  expect(rulesFor(code)).toEqual(['require-application-recoverable-path']);
});

it('knows the response of a route behind `...args`', () => {
  const code = `import express from 'express';
    const pass = (handler) => (...args) => handler(...args);
    express().post('/', pass(async ({ body: messages }, response) => {
      try { ${transaction()} } catch { response.sendStatus(503); }
    }));`;

  expect(rulesFor(code)).toContain('no-defunct-producer-reuse');
});
