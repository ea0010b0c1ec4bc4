import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { EXITING_PUBLISHER, itReports } from '../../../../harness/programs/publishing.ts';

const PUBLISHER = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({});
const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
async function publish(value) {
  try {
    const tx = await producer.transaction();
    await tx.send({ topic: 'orders', messages: [{ value }] });
    await tx.commit();
  } catch { process.exit(1); }
}`;

const rulesWith = (code: string): string[] =>
  rulesIn(
    `${PUBLISHER}
    import amqp from 'amqplib';
    import Queue from 'bull';
    import { Worker } from 'bullmq';
    import cron from 'node-cron';
    import { Process, Processor } from '@nestjs/bull';
    ${code}`,
    'main.ts',
  );

const worker = (name: string): string => `new Worker('${name}', (job) => publish(job.data));`;
const schedule = (time: string): string => `cron.schedule('${time}', () => publish('report'));`;
const consume = (name: string, options = '{}'): string =>
  `await channel.consume('${name}', async (message) => { await publish(message.content); }, ${options});`;
const channel = (prefetch: string): string =>
  `const channel = await (await amqp.connect('amqp://mq')).createChannel(); await channel.prefetch(${prefetch});`;
const named = (concurrency: number): string => `const queue = new Queue('orders');
  queue.process('a', 1, (job) => publish(job.data));
  queue.process('b', ${concurrency}, (job) => publish(job.data));`;

it.each([
  ['two workers', worker('a') + worker('b')],
  ['a worker and a scheduled job', worker('a') + schedule('* * * * *')],
  [
    'a worker and a consumer',
    `${worker('a')} await kafka.consumer({}).run({ eachMessage: () => publish('a') });`,
  ],
  ["Bull's named processors", named(1)],
  [
    "NestJS's named processors",
    `@Processor('orders') export class Orders {
      @Process('a') async place(job) { await publish(job.data); }
      @Process('b') async cancel(job) { await publish(job.data); }
    }`,
  ],
  ['two consumers of a channel', channel('1') + consume('a') + consume('b')],
  ['a consumer without acknowledgements', channel('1') + consume('a', '{ noAck: true }')],
])('reports %s', (_, code) => {
  expect(rulesWith(code)).toEqual(['no-concurrent-transactions']);
});

it.each([
  ['one worker', worker('a')],
  ['two modes', `if (process.env.MODE === 'a') ${worker('a')} else ${worker('b')}`],
  [
    'two modes beside a worker that does not publish',
    `new Worker('mail', (job) => mail(job)); if (process.env.MODE === 'a') ${worker('a')} else ${worker('b')}`,
  ],
  [
    'two functions that start one each',
    `export function a() { ${worker('a')} } export function b() { ${worker('b')} }`,
  ],
  ['a worker that follows a closed one', `const first = ${worker('a')} await first.close(); ${worker('b')}`],
  ['two schedules', schedule('0 2 * * *') + schedule('0 14 * * *')],
  ['a named processor that adds no concurrency', named(0)],
  ['a prefetch count for the whole channel', channel('1, true') + consume('a') + consume('b')],
])('accepts %s', (_, code) => {
  expect(rulesWith(code)).toEqual([]);
});

it('reports two workers whose producer is created after another worker has started', () => {
  const code = `import { Worker } from 'bullmq';
    new Worker('mail', (job) => mail(job));
    ${PUBLISHER} ${worker('a')} ${worker('b')}`;

  expect(rulesIn(code, 'main.ts')).toEqual(['no-concurrent-transactions']);
});

it.each([
  ['producer', ['no-concurrent-transactions']],
  ['kafka.producer({ transactionalId: name, idempotent: true, maxInFlightRequests: 1 })', []],
])('judges workers that a loop starts, each with `%s`', (creation, rules) => {
  const code = `for (const name of ['a', 'b']) {
    const own = ${creation};
    await own.connect();
    new Worker(name, async (job) => {
      try { const tx = await own.transaction(); await tx.send(job.data); await tx.commit(); }
      catch { process.exit(1); }
    });
  }`;

  expect(rulesWith(code)).toEqual(rules);
});

describe('the slots of a queue', () => {
  const overlap = 'no-concurrent-transactions';
  const two = "channel.consume('a', (a) => publish(a)); channel.consume('b', (b) => publish(b));";

  itReports(
    (code) => `import Queue from 'bull'; import amqp from 'amqplib'; ${EXITING_PUBLISHER}
      const queue = new Queue('a'), other = new Queue('b');
      const channel = await (await amqp.connect()).createChannel(); ${code}`,
    [
      ["queue.process('publish', publish); queue.process('clean', async () => {});", overlap],
      ["queue.process('clean', async () => {}); queue.process('publish', publish);", overlap],
      ["queue.process('publish', publish); queue.process('clean', 0, async () => {});"],
      ["queue.process('publish', publish); other.process('clean', async () => {});"],
      ["await channel.prefetch(0); channel.consume('a', publish);", overlap],
      [`await channel.prefetch(1, false); ${two}`, overlap],
      [`await channel.prefetch(1, true); ${two}`],
    ],
  );
});

describe('the slots of a NestJS processor', () => {
  itReports(
    (decorator) => `import { Process, Processor } from '@nestjs/bull'; ${EXITING_PUBLISHER}
      @Processor('a') export class Jobs {
        @Process('publish') async send(job) { await publish(job.data); }
        ${decorator} async clean() {}
      }`,
    [
      ["@Process('clean')", 'no-concurrent-transactions'],
      ["@Process({ name: 'clean', concurrency: 0 })"],
      ["@Process({ name: 'clean', concurrency: NO_SLOT })"],
      [''],
    ],
  );
});
