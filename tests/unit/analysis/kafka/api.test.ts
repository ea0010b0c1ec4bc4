/* Behaviour that was read from the libraries' sources, each beside a similar mistake. */
import { describe } from 'vitest';
import { ABORT, HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../harness/twins.js';

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;
const SEND = "tx.send({ topic: 't', messages })";

describe("NestJS's ClientKafka", () => {
  const service =
    (caller: string, mark: string) =>
    (recovery: string): string => `
    import { Controller, Post } from '@nestjs/common';
    import { ClientKafka } from '@nestjs/microservices';
    @Controller() export class Orders {
      constructor(private readonly client: ClientKafka) {}
      ${caller}
      private async write(messages) {
        try {
          const producer = await this.client.connect();
          ${mark} ${transaction()}
        } catch (error) { ${recovery} throw error; }
      }
    }`;
  const fallback = `async place(order) { try { await this.write(order); } catch { await this.write([{ value: 'failed' }]); } } ${HERE}`;
  const route = '@Post() async place(order) { await this.write(order); }';

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins(
        'a producer that is disconnected without its client',
        service(fallback, ''),
        'await this.client.producer.disconnect();',
        'await this.client.close();',
      ),
      twins('a route that keeps its producer', service(route, HERE), '', 'await this.client.close();'),
      twins(
        'a connect without a close',
        service(route, HERE),
        'await this.client.connect();',
        'await this.client.close(); await this.client.connect();',
      ),
    ],
    ['no-concurrent-transactions'],
  );
});

describe('the pause() of eachMessage', () => {
  const consumer = (handler: string): string => `${SHARED}
    const consumer = kafka.consumer({ groupId: 'g' });
    const die = () => process.exit(1);
    await consumer.run({ autoCommit: false, async eachMessage(payload) {
      const tx = await producer.transaction().catch(die);
      await tx.sendOffsets(offsetsAfter(payload.message)).catch(die);
      try { await validate(payload.message); } catch (error) { ${HERE}
        await tx.abort().catch(die);
        const resume = payload.pause();
        ${handler}
      }
      await tx.commit().catch(die);
    } });`;
  const RESUME = 'setTimeout(() => resume(), 100);';

  itTellsApart('require-rewind-after-abort', [
    twins('a pause without a rethrow', consumer, `${RESUME} return;`, `${RESUME} throw error;`),
    twins('a pause without a seek', consumer, `${RESUME} return;`, `consumer.seek(start); ${RESUME} return;`),
  ]);
});

describe('Bluebird', () => {
  const chain = (methods: string): string => `${SHARED}
    import Bluebird from 'bluebird';
    class Invalid extends Error {}
    export async function publish(messages) {
      ${transaction(`await Bluebird.resolve(${SEND})${methods}; ${HERE}`)}
    }`;
  const filtered = (filters: string): string => chain(`.catch(${filters}, () => {})`);

  itTellsApart('no-commit-after-failed-send', [
    twins('a catch in the place of tapCatch', chain, '.tap(() => {}).catch(() => {})', '.tapCatch(() => {})'),
    twins('a class that matches', filtered, 'Invalid, Error', 'Invalid, SyntaxError'),
    twins(
      'a predicate that matches',
      filtered,
      '(error) => !error.retriable',
      '(error) => error instanceof Invalid',
    ),
    twins('an object that matches', filtered, '{ retriable: false }', '{ isInvalid: true }'),
  ]);
});

describe('isError', () => {
  const program = (from: string): string => `${SHARED}
    import { isError } from '${from}';
    export async function publish(messages) {
      const tx = await producer.transaction();
      try { validate(messages); await ${SEND}; } catch (error) { if (!isError(error)) { ${ABORT} throw error; } } ${HERE}
      await tx.commit();
    }`;

  itTellsApart('no-commit-after-failed-send', [
    twins("lodash's test in the place of Joi's", program, 'lodash', 'joi'),
    twins("lodash's test in the place of an unknown one", program, 'lodash', 'validation'),
  ]);
});

describe('a promise as a busy flag', () => {
  const timer = (tick: string): string => `${SHARED}
    import { readRows } from 'database';
    const state = { running: null };
    let running;
    async function relay() {
      let messages;
      try { messages = await readRows(); } catch (error) { console.warn('no rows'); throw error; }
      try { ${HERE} ${transaction()} } catch { process.exit(1); }
    }
    setInterval(() => { ${tick} }, 500);`;
  const run = (flag: string, method = 'finally'): string =>
    `relay().catch(console.error).${method}(() => { ${flag} = null; });`;

  itTellsApart('no-concurrent-transactions', [
    twins(
      'a variable that is not tested',
      timer,
      `running = ${run('running')}`,
      `if (running) return; running = ${run('running')}`,
    ),
    twins(
      '= in the place of ??=',
      timer,
      `running = ${run('running', 'then')}`,
      `running ??= ${run('running', 'then')}`,
    ),
    twins(
      'a promise that may be rejected and is not tested',
      timer,
      'running = relay().finally(() => { running = null; });',
      'running ??= relay().finally(() => { running = null; });',
    ),
    twins(
      'a field that is not tested',
      timer,
      `state.running = ${run('state.running')}`,
      `if (state.running === null) state.running = ${run('state.running')}`,
    ),
  ]);
});
