/* Ways to write a program that once changed its verdict, although they have nothing to do with Kafka. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { ABORT, KAFKAJS, transaction } from '../../../../harness/twins.js';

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

describe.each(['await sleep(Math.random() * 100);', 'console.warn(Date.now());'])(
  'a recursive retry with %s',
  (backoff) => {
    const retrying = (
      test: string,
      work = 'return await producer.transaction();',
    ) => `export async function begin(left = 3) {
      try { ${work} }
      catch (error) { if (left === 0 || !(${test})) throw error; ${backoff} return begin(left - 1); }
    }`;

    it('is futile after any error of a whole transaction', () => {
      const work =
        "const tx = await producer.transaction(); try { await tx.send({ topic: 't', messages: [{ value: 'a' }] }); } catch (error) { await tx.abort().catch(console.error); throw error; } await tx.commit();";

      expect(rulesFor(retrying('true', work))).toEqual(['no-futile-retry']);
    });

    it('is accepted after any error of transaction(), which can succeed the next time', () => {
      expect(rulesFor(retrying('true'))).toEqual([]);
    });

    it('is accepted after a retriable error', () => {
      expect(rulesFor(retrying("error.name === 'KafkaJSGroupCoordinatorNotFound'"))).toEqual([]);
    });
  },
);

it('remembers which comparison has made a stored condition false', () => {
  const code = `export async function start(producer, mode, region) {
    for (let attempt = 0; attempt < 3; attempt++) {
      try { return await producer.initTransactions(); } catch (error) {
        const retries = mode === 'patient' && error.name === 'TimeoutException' && region === 'eu';
        if (!retries || attempt === 2) throw error;
      }
    }
  }`;

  expect(lint(code, 'program.ts')).toEqual([]);
});

it('keeps a stored condition in an imported function, where fewer states are kept apart', () => {
  const project = new TestProject({
    'commit.js': `import { KafkaJS } from '@confluentinc/kafka-javascript';
    const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
    await producer.connect();
    const policyOf = (error) => (error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT ? { resumes: true } : { resumes: false });
    export async function commit() {
      await producer.transaction();
      for (let attempt = 1; ; attempt++) {
        try { return await producer.commit(); } catch (error) {
          const isFinal = attempt === 3 || !policyOf(error).resumes;
          if (isFinal) process.exit(1);
        }
      }
    }`,
    'main.js': "import { commit } from './commit.js'; await commit();",
  });

  expect(project.lint('main.js')).toEqual([]);
});

describe('callers that the analysis has not seen', () => {
  it.each([
    ['', ['no-dead-error-check']],
    ['export const load = (query) => logged(query);', []],
  ])('may bring other errors to a helper: %s', (other, rules) => {
    const code = `async function logged(call) {
      try { return await call(); } catch (error) { if (error.code === 'ER_LOCK_DEADLOCK') console.warn(error); throw error; }
    }
    export const publish = (messages) => logged(async () => { ${transaction()} });
    ${other}`;

    expect(rulesFor(code)).toEqual(rules);
  });

  it.each([
    ['tick', false],
    ['publish', true],
  ])('may need the error that a failed abort replaces: %s', (method, isReported) => {
    const project = new TestProject({
      'publisher.js': `${KAFKAJS} export class Publisher {
        async publish(messages) { const producer = make(); await producer.connect(); ${transaction().replace(ABORT, 'await tx.abort();')} }
        async tick() { try { await this.publish([]); } catch { process.exitCode = 1; } }
      }`,
      'main.js': `import { Publisher } from './publisher.js'; await new Publisher().${method}([]);`,
    });

    expect(project.lint('publisher.js').includes('no-unguarded-abort')).toBe(isReported);
  });
});

it.each([1, 2, 3, 4, 5, 6])('knows that a chain of %i calls gives new rows each time', (length) => {
  const code = `const knex = require('knex')({ connection: process.env.DATABASE });
    async function poll() {
      try {
        const rows = await knex('outbox')${'.where(1)'.repeat(length)};
        if (!rows.length) return;
        const messages = rows.map(({ value }) => ({ value }));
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
