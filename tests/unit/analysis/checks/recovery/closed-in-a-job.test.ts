import { describe, expect, it } from 'vitest';
import { lint, rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const SWALLOWED = 'require-application-recoverable-path';
const REUSE = 'no-defunct-producer-reuse';

/** Callers that go on after `publish` has rejected. */
const CALLERS = {
  BullMQ: "import { Worker } from 'bullmq'; new Worker('q', (job) => publish(job.data));",
  'node-cron': "import cron from 'node-cron'; cron.schedule('* * * * *', () => publish([]));",
  'a message pattern': `import { EventPattern } from '@nestjs/microservices';
export class Orders { @EventPattern('order') async handle(data) { await publish(data); } }`,
  amqplib: `import amqp from 'amqplib';
const channel = await (await amqp.connect('amqp://broker')).createChannel();
await channel.prefetch(1);
await channel.consume('q', async (message) => {
  try { await publish(message); channel.ack(message); } catch { channel.nack(message); }
});`,
};

const onFirstUse = (ending: string, caller: string) => `${KAFKAJS}
let producer;
async function publish(messages) {
  try {
    if (!producer) { producer = make(); await producer.connect(); }
    ${transaction()}
  } ${ending}
}
${caller}`;

const closing = (rest: string) => `catch (error) { await producer?.disconnect(); ${rest} throw error; }`;

describe.each(Object.entries(CALLERS))('under %s', (_name, caller) => {
  it.each([closing(''), closing('process.exitCode = 1;'), 'finally { await producer?.disconnect(); }'])(
    'reports the producer that stays cached after `%s`',
    (ending) => {
      expect(rulesIn(onFirstUse(ending, caller), 'program.ts')).toEqual([REUSE]);
    },
  );

  it.each([
    closing('producer = undefined;'),
    closing('process.exit(1);'),
    'finally { await producer?.disconnect(); producer = undefined; }',
  ])('accepts `%s`', (ending) => {
    expect(rulesIn(onFirstUse(ending, caller), 'program.ts')).toEqual([]);
  });
});

describe('a close after each success', () => {
  const ALWAYS_CLOSES = 'catch { process.exit(1); } finally { await producer?.disconnect(); }';

  it.each(Object.entries(CALLERS))('is reported under %s', (_name, caller) => {
    expect(rulesIn(onFirstUse(ALWAYS_CLOSES, caller), 'program.ts')).toEqual([REUSE]);
  });

  it('has its own message', () => {
    expect(
      lint(onFirstUse(ALWAYS_CLOSES, CALLERS.BullMQ), 'program.js').map(({ message }) => message),
    ).toEqual([
      'The producer is closed after each transaction but kept, so the next call gets the closed producer. Keep the producer open after a success. After any error, disconnect it, ignoring errors, clear its variable, and let the next transaction create a new producer.',
    ]);
  });

  it.each([
    [
      'is connected again',
      onFirstUse(ALWAYS_CLOSES, CALLERS.BullMQ).replace(
        'await producer.connect(); }',
        '} await producer.connect();',
      ),
    ],
    ['is in a listener', onFirstUse(ALWAYS_CLOSES, "child.on('exit', () => publish([]));")],
    [
      'is the last step of a route',
      onFirstUse(
        'catch { process.exit(1); } await producer.disconnect();',
        "import express from 'express'; express().post('/shutdown', () => publish([]));",
      ),
    ],
    [
      'stops its task',
      onFirstUse(
        ALWAYS_CLOSES,
        "import cron from 'node-cron'; const task = cron.schedule('* * * * *', () => { task.stop(); return publish([]); });",
      ),
    ],
    [
      'happens only at a shutdown',
      onFirstUse(
        'catch { process.exit(1); } finally { if (isClosing) await producer?.disconnect(); }',
        `let isClosing = false; process.on('SIGTERM', () => { isClosing = true; }); ${CALLERS.BullMQ}`,
      ),
    ],
  ])('is accepted if it %s', (_name, program) => {
    expect(rulesIn(program)).not.toContain(REUSE);
  });
});

describe('a producer for each tenant', () => {
  const program = (forget: string) => `${KAFKAJS}
import { Worker } from 'bullmq';
const producers = new Map<string, import('kafkajs').Producer>();
async function producerFor(tenant) {
  const known = producers.get(tenant);
  if (known) return known;
  const producer = kafka.producer({ transactionalId: tenant, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  producers.set(tenant, producer);
  return producer;
}
new Worker('q', async ({ data: { tenant, messages } }) => {
  const producer = await producerFor(tenant);
  try { ${transaction()} } catch (error) { await producer.disconnect(); ${forget} throw error; }
});`;

  it('is reported if it stays in the map', () => {
    expect(rulesIn(program(''), 'program.ts')).toEqual([REUSE]);
  });

  it.each(['producers.delete(tenant);', 'producers.clear();'])('is accepted after `%s`', (forget) => {
    expect(rulesIn(program(forget), 'program.ts')).toEqual([]);
  });
});

describe('an exit code', () => {
  const ONLY_SETS_IT = 'catch (error) { console.error(error); process.exitCode = 1; }';

  it('does not recover a job queue', () => {
    expect(rulesIn(onFirstUse(ONLY_SETS_IT, CALLERS.BullMQ))).toEqual([SWALLOWED]);
  });

  it('is reported like a handler that only logs', () => {
    const project = new TestProject({
      'publisher.js': `${KAFKAJS}
const producer = make();
await producer.connect();
export async function publish(messages) { ${transaction()} }
export const start = ({ onError }) => setInterval(() => publish([]).catch((error) => onError(error)), 600_000);`,
      'timer.js': `import { start } from './publisher.js';
start({ onError(error) { console.error(error); process.exitCode = 1; } });`,
      'worker.js': `import { Worker } from 'bullmq';
import { publish } from './publisher.js';
new Worker('q', async (job) => { try { await publish(job.data); } ${ONLY_SETS_IT} });`,
    });

    expect(project.lint('timer.js')).toEqual([SWALLOWED]);
    expect(project.lint('worker.js')).toEqual([SWALLOWED]);
  });

  it('does not recover a consumer whose base class passes its errors to the subclass', () => {
    const project = new TestProject({
      'base.js': `${KAFKAJS}
export class Processor {
  producer = make();
  async start() {
    await this.producer.connect();
    await kafka.consumer({ groupId: 'g' }).run({
      eachMessage: async ({ message }) => {
        try { ${transaction('await this.handle(tx, message);', 'this.producer')} } catch (error) { this.onFailure(error); }
      },
    });
  }
}`,
      'orders.js': `import { Processor } from './base.js';
export class Orders extends Processor {
  async handle(tx, message) { await tx.send({ topic: 't', messages: [message] }); }
  onFailure(error) { console.error(error); process.exitCode = 1; }
}`,
    });

    expect(project.lint('orders.js')).toContain(SWALLOWED);
  });

  it('may, if the program reads it', () => {
    const watchdog = 'setInterval(() => { if (process.exitCode) process.exit(); }, 1000);';

    expect(rulesIn(onFirstUse(closing('process.exitCode = 1;'), `${CALLERS.BullMQ} ${watchdog}`))).toEqual(
      [],
    );
  });

  it('reports the failure of a timer that stops', () => {
    const program = `${KAFKAJS}
const producer = make();
await producer.connect();
const timer = setInterval(async () => {
  const tx = await producer.transaction().catch(() => process.exit(1));
  try { await tx.send({ topic: 't', messages }); await tx.commit(); } catch {
    await tx.abort().catch(console.warn);
    process.exitCode = 1;
    clearInterval(timer);
    await producer.disconnect();
  }
}, 60_000);`;

    expect(rulesIn(program)).not.toContain('no-abort-after-commit');
  });

  it('ends a script', () => {
    expect(rulesIn(onFirstUse(ONLY_SETS_IT, 'await publish([]);'))).toEqual([]);
  });
});
