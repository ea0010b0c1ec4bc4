/* An entry point that is called again must not get a producer that the last call has left unusable. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { ABORT, HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const RULE = 'no-defunct-producer-reuse';
const EXIT = 'process.exit(1);';

const program = (entry: string, before = '', after = ''): string => `import express from 'express';
${KAFKAJS}
let producer = make();
let isBroken = false, lastError;
async function write(messages) {
${before}
${HERE} ${transaction()}
${after}
}
${entry}`;

const route = (handler: string, path = '/a'): string =>
  `express().put('${path}', async (req, res) => { try { await write(req.body); res.end(); } catch (e) { ${handler} } });`;
const consumer = (handler: string): string =>
  `kafka.consumer({ groupId: 'g' }).run({ async eachMessage({ message }) { try { await write([message]); } catch (e) { ${handler} } } });`;
const interval = (handler: string): string =>
  `const timer = setInterval(async () => { try { await write([{ value: 'v' }]); } catch (e) { ${handler} } }, 50);`;

describe('a producer that is kept for the next call', () => {
  itTellsApart(
    RULE,
    [
      twins('a route that answers with an error', (h) => program(route(h)), 'res.status(500).send(e);', EXIT),
      twins(
        'a route that passes a rejection to `next`',
        (h) =>
          program(
            `express().put('/a', (req, res, next) => { write(req.body).then(() => res.end()).catch(${h}); });`,
          ),
        'next',
        `() => { ${EXIT} }`,
      ),
      twins(
        'an interval that goes on',
        (h) => program(interval(`lastError = e; ${h}`)),
        '',
        'clearInterval(timer);',
      ),
      twins('a consumer that rethrows', (h) => program(consumer(h)), 'throw e;', EXIT),
      twins(
        'a consumer that reconnects the same producer',
        (h) => program(consumer(`await producer.disconnect(); ${h} await producer.connect(); throw e;`)),
        '',
        'producer = make();',
      ),
      twins(
        'a flag that makes the next call reconnect',
        (h) =>
          program(
            consumer('throw e;'),
            `if (isBroken) { await producer.disconnect(); ${h} await producer.connect(); } isBroken = true;`,
            'isBroken = false;',
          ),
        '',
        'producer = make();',
      ),
      twins(
        'a producer that is made on demand and never cleared',
        (h) =>
          program(
            consumer(`${h} throw e;`),
            'if (!producer) { producer = make(); await producer.connect(); }',
          ),
        '',
        'await producer.disconnect(); producer = undefined;',
      ),
      [
        'a consumer, as opposed to unknown callers',
        program(consumer('throw e;')),
        program('export { write };'),
      ],
      [
        'a consumer, as opposed to a script that the error ends',
        program(consumer('throw e;')),
        program('await producer.connect(); for (const value of process.argv) await write([{ value }]);'),
      ],
    ],
    ['no-concurrent-transactions', 'require-matching-offsets'],
  );

  it('is explained with the error and the call', () => {
    const reports = lint(program(consumer('throw e;')), 'program.ts');

    expect(reports.filter(({ rule }) => rule === RULE).map(({ message }) => message)).toMatchInlineSnapshot(`
      [
        "With kafkajs, an abort is not enough if \`send()\` (line 10) times out: the broker can silently drop this producer's next records as duplicates. After any error, even from the begin or the abort, call \`process.exit(1)\`, and have a supervisor restart the process. Exit in the handler: a CRASH listener runs too late.",
      ]
    `);
  });

  it.each([
    [1, 'producer'],
    [2, 'other'],
  ])('is reported once for each producer: %i', (count, second) => {
    const code = `import express from 'express';
${KAFKAJS}
const producer = make();
const other = kafka.producer({ transactionalId: 'u', idempotent: true, maxInFlightRequests: 1 });
express().put('/a', async ({ body: messages }) => { ${transaction()} });
express().put('/b', async ({ body: messages }) => { ${transaction(undefined, second)} });`;

    expect(lint(code, 'program.ts').filter(({ rule }) => rule === RULE)).toHaveLength(count);
  });
});

describe('across files', () => {
  const linesIn = (project: TestProject, file: string): number[] =>
    project.messages(file).flatMap(({ ruleId, line }) => (ruleId?.endsWith(RULE) ? [line] : []));

  it.each([
    ['throw e;', [3]],
    [EXIT, []],
  ])('a consumer that calls an imported function and handles its error with %s', (handler, lines) => {
    const project = new TestProject({
      'write.js': `${KAFKAJS}
const producer = make();
export async function write(messages) { ${transaction()} }`,
      'main.js': `import { write } from './write.js';
import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['b'] });
${consumer(handler)}`,
    });

    expect(linesIn(project, 'main.js')).toEqual(lines);
  });

  it.each([
    ['keeps', '', [6]],
    [
      'replaces',
      'await this.producer.disconnect(); this.producer = make(); await this.producer.connect();',
      [],
    ],
  ])('a NestJS controller whose injected service %s its producer', (_, recovery, lines) => {
    const project = new TestProject({
      'outbox.ts': `import { Injectable } from '@nestjs/common';
${KAFKAJS}
@Injectable() export class Outbox {
  private producer = make();
  async write(messages) { try { ${transaction(undefined, 'this.producer')} } catch (e) { ${recovery} throw e; } }
}`,
      'controller.ts': `import { Body, Controller, Post } from '@nestjs/common';
import { Outbox } from './outbox.js';
@Controller() export class Notes {
  constructor(private readonly outbox: Outbox) {}
  @Post() async add(@Body() body) {
    await this.outbox.write(body);
  }
}`,
    });

    expect(linesIn(project, 'controller.ts')).toEqual(lines);
  });
});

describe('a transaction that has ended', () => {
  itTellsApart(
    'valid-operation-order',
    [
      twins(
        'a handle that the last tick has committed',
        (begin) => `${KAFKAJS}
const producer = make();
await producer.connect();
${begin ? '' : 'const tx = await producer.transaction();'}
setInterval(async () => {
  try { ${begin}
    await tx.send({ topic: 't', messages: [{ value: 'v' }] }); ${HERE}
    await tx.commit();
  } catch { ${EXIT} }
}, 50);`,
        '',
        'const tx = await producer.transaction();',
      ),
      twins(
        'a commit that is repeated after the abort',
        (next) => `import type { Producer } from '@confluentinc/kafka-javascript';
import { promisify } from 'node:util';
export async function run(producer: Producer) {
  await promisify(producer.beginTransaction).call(producer);
  for (let n = 0; ; n++) {
    try { return await promisify(producer.commitTransaction).call(producer); } ${HERE}
    catch (e) {
      if (n > 2 || !e.isTxnRequiresAbort) throw e;
      await promisify(producer.abortTransaction).call(producer).catch(() => process.exit(1));
      ${next}
    }
  }
}`,
        '',
        'throw e;',
      ),
    ],
    ['no-concurrent-transactions', 'require-transaction-end'],
  );
});

describe('recovery within one call', () => {
  itTellsApart(RULE, [
    twins(
      'another transaction after a send that the broker may have refused in part',
      (next) => `${KAFKAJS}
const producer = make();
export async function run(messages) {
  for (let n = 0; n < 2; n++) {
    const tx = await producer.transaction(); ${HERE}
    try { await tx.send({ topic: 't', messages }); }
    catch (e) { await tx.abort().catch(() => process.exit(1)); if (n === 0 && e.type === 'INVALID_TXN_STATE') ${next}; throw e; }
    return await tx.commit();
  }
}`,
      'continue',
      'console.warn(e)',
    ),
  ]);

  itTellsApart('no-abort-after-commit', [
    twins(
      'a clean-up abort on a producer that stays in use',
      (close) => `${KAFKAJS}
const producer = make();
export async function run(messages, done) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); await tx.commit(); done(); }
  catch (e) { ${ABORT} throw e; } ${HERE}
  finally { ${close} }
}`,
      '',
      'await producer.disconnect();',
    ),
  ]);

  itTellsApart(
    'require-rewind-after-abort',
    [
      twins(
        'a new producer that goes on with the next record',
        (next) => `${KAFKAJS}
let producer = make();
const source = kafka.consumer({ groupId: 'g' });
source.run({ autoCommit: false, async eachMessage({ topic, partition, message }) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages: [message] });
    await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }] });
  } catch (e) { ${ABORT} await producer.disconnect(); producer = make(); await producer.connect(); ${next} return; } ${HERE}
  await tx.commit();
} });`,
        '',
        'source.seek({ topic, partition, offset: message.offset });',
      ),
      twins(
        'a poll that seeks nowhere, as opposed to one that seeks if it has partitions',
        (next) => `import { KafkaConsumer, Producer } from 'node-rdkafka';
import { promisify } from 'node:util';
const source = new KafkaConsumer({ 'group.id': 'g', 'enable.auto.commit': false }, {});
export async function run(producer: Producer) {
  while (true) {
    const records = await promisify(source.consume).call(source, 10);
    await promisify(producer.beginTransaction).call(producer);
    try {
      for (const { value } of records) producer.produce('t', null, value);
      await promisify(producer.sendOffsetsToTransaction).call(producer, source.position(), source);
      await promisify(producer.commitTransaction).call(producer);
    } catch (e) { if (!e.isTxnRequiresAbort) ${EXIT} await promisify(producer.abortTransaction).call(producer); ${next} } ${HERE}
  }
}`,
        '',
        'const own = source.assignments(); if (own.length > 0) for (const at of await promisify(source.committed).call(source, own, 99)) await promisify(source.seek).call(source, at, 99);',
      ),
    ],
    [RULE],
  );

  itTellsApart('no-dead-error-check', [
    twins(
      'a test for an error that no send raises, as opposed to a serialization error',
      (code) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
export async function run(producer: KafkaJS.Producer, messages) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); }
  catch (e) { await tx.abort().catch(() => process.exit(1)); if (e.code === KafkaJS.ErrorCodes.${code}) return false; throw e; } ${HERE}
  await tx.commit();
}`,
      'ERR_NO_SUCH_CODE',
      'ERR__KEY_SERIALIZATION',
    ),
  ]);

  itTellsApart('valid-transactional-producer', [
    twins(
      'a Platformatic producer that cannot take over a used id',
      (options) => `import { Producer } from '@platformatic/kafka';
const producer = new Producer({ clientId: 'c', bootstrapBrokers: ['b'], idempotent: true, transactionalId: 't', ${options} }); ${HERE}
export async function run() { await (await producer.beginTransaction()).commit(); }`,
      '',
      'producerId: -1n, producerEpoch: -1',
    ),
  ]);
});
