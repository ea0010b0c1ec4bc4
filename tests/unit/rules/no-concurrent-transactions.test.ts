import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { noConcurrentTransactions } from '../../../src/rules/no-concurrent-transactions.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { lint, messagesOf } from '../../harness/lint.ts';
import { ATOMICALLY, KAFKA_MODULE, NEW_PRODUCER, TestProject } from '../../harness/linted-project.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const MESSAGES = {
  requests:
    'Concurrent requests share this producer, which allows one open transaction at a time. Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.',
  partitions:
    'Partitions that are consumed concurrently share this producer, which allows one open transaction at a time. Give each partition a producer with its own transactional id, or consume one partition at a time.',
  ticks:
    'The timer can fire while its previous run still has a transaction open on this producer. Skip a tick while the previous run is in progress: set a flag before the run reads what to send, and clear it in a `finally` when the run has ended.',
  calls:
    'Concurrent calls share this producer, which allows one open transaction at a time. Await each transaction before you begin the next.',
};

/** A function `publish` whose begin is on line 3. */
const publish = (begin: string): string => `
async function publish(record, own = producer) {
  const tx = await own.${begin}();
  await tx.send(record);
  await tx.commit();
}
`;

const PUBLISHERS = {
  kafkajs: kafkajs(publish('transaction')),
  Confluent: confluent(publish('transaction')),
  Platformatic: platformatic(publish('beginTransaction')),
  'node-rdkafka': rdkafka(`
async function publish(record) {
  await begin();
  producer.produce('orders', null, record);
  await commit();
}
`),
};

const route = (body: string): string =>
  `import express from 'express'; express().post('/orders', async (request, response) => { ${body} response.end(); });`;
const consume = (partitions: string, body = 'await publish(message);'): string =>
  `await new Kafka({}).consumer({ groupId: 'g' }).run({ partitionsConsumedConcurrently: ${partitions}, eachMessage: async ({ partition, message }) => { ${body} } });`;
const exported = (body: string): string => `export async function publishAll(records) { ${body} }`;

const reported = (name: string, code: string, messageId: keyof typeof MESSAGES) => ({
  name,
  code,
  errors: [{ messageId, message: MESSAGES[messageId], line: 3 }],
});

new RuleTester().run('no-concurrent-transactions', noConcurrentTransactions, {
  valid: Object.entries({
    'is only exported': 'export { publish };',
    'awaits each call in a loop': exported('for (const record of records) await publish(record);'),
    'sends in parallel in one transaction': exported(
      'const tx = await producer.transaction(); await Promise.all(records.map((record) => tx.send(record))); await tx.commit();',
    ),
    'runs in a mutex': `import { Mutex } from 'async-mutex'; const mutex = new Mutex(); ${route('await mutex.runExclusive(() => publish(request.body));')}`,
    'acquires a lock': `import { Mutex } from 'async-mutex'; const mutex = new Mutex(); ${route('const release = await mutex.acquire(); try { await publish(request.body); } finally { release(); }')}`,
    'runs in a queue': `import PQueue from 'p-queue'; const queue = new PQueue({ concurrency: 1 }); ${exported('await Promise.all(records.map((record) => queue.add(() => publish(record))));')}`,
    'waits for a lock in each callback': exported(
      'await Promise.all(records.map(async (record) => { await acquire(); await publish(record); }));',
    ),
    'chains on the previous promise': `let last = Promise.resolve(); ${route('const result = last.then(() => publish(request.body)); last = result.catch(() => {}); await result;')}`,
    'has a busy flag': `let busy = false; ${route('if (busy) return; busy = true; try { await publish(request.body); } finally { busy = false; }')}`,
    'runs in an unknown wrapper': `import { serially } from 'scheduling'; ${route('await serially(() => publish(request.body));')}`,
    'has a producer and an id per request': route(
      `await publish(request.body, ${NEW_PRODUCER.replace("'orders'", 'request.id')});`,
    ),
    'starts one of two consumers': `if (process.env.MODE) { ${consume('1')} } else { ${consume('1')} }`,
    'has a producer per call': exported(
      `await Promise.all(records.map((record) => publish(record, ${NEW_PRODUCER})));`,
    ),
    'has a producer per partition': `const producers = new Map(); ${consume('4', `if (!producers.has(partition)) producers.set(partition, ${NEW_PRODUCER}); const tx = await producers.get(partition).transaction(); await tx.send(message); await tx.commit();`)}`,
    'picks a producer by partition': `const producers = [${NEW_PRODUCER}, ${NEW_PRODUCER}]; ${consume('2', 'await publish(message, producers[partition]);')}`,
    'takes a producer from a pool': `const idle = [${NEW_PRODUCER}]; ${route('const own = idle.pop(); if (!own) return; await publish(request.body, own); idle.push(own);')}`,
    'consumes one partition at a time': consume('1'),
    'consumes an unknown number of partitions': consume('Number(process.env.PARTITIONS)'),
  }).map(([name, code]) => ({ name, code: PUBLISHERS.kafkajs + code })),
  invalid: [
    ...Object.entries(PUBLISHERS).flatMap(([client, code]) => [
      reported(`${client}: a route handler`, code + route('await publish(request.body);'), 'requests'),
      reported(
        `${client}: an async map`,
        code + exported('await Promise.all(records.map((record) => publish(record)));'),
        'calls',
      ),
    ]),
    reported(
      'an async map after a query, which all of its calls have passed',
      PUBLISHERS.kafkajs +
        exported('const rows = await records.load(); await Promise.all(rows.map((row) => publish(row)));'),
      'calls',
    ),
    reported(
      'two calls in Promise.all',
      PUBLISHERS.kafkajs + exported('await Promise.all([publish(records[0]), publish(records[1])]);'),
      'calls',
    ),
    reported('kafkajs: four partitions', PUBLISHERS.kafkajs + consume('4'), 'partitions'),
    reported(
      'Confluent: four partitions',
      PUBLISHERS.Confluent + consume('4').replace('new Kafka', 'new KafkaJS.Kafka'),
      'partitions',
    ),
  ],
});

it('leaves an async `forEach` to `no-floating-transaction-call`, unless that rule is off', () => {
  const code =
    PUBLISHERS.kafkajs + exported('records.forEach(async (record) => { await publish(record); });');
  const { strict } = plugin.configs;
  const errorsWith = (rules: object) =>
    messagesOf(code, 'a.js', { ...strict, rules: { ...strict.rules, ...rules } })
      .filter(({ ruleId }) => /concurrent|floating/.test(String(ruleId)))
      .map(({ ruleId }) => ruleId?.split('/')[1]);

  expect(errorsWith({})).toEqual(['no-floating-transaction-call']);
  expect(errorsWith({ 'kafka-transactions/no-floating-transaction-call': 'off' })).toEqual([
    'no-concurrent-transactions',
  ]);
});

new RuleTester().run('no-concurrent-transactions in an interval', noConcurrentTransactions, {
  valid: [
    {
      name: 'ticks less often than a transaction can last',
      code: `${PUBLISHERS.kafkajs} setInterval(() => publish({}), 5 * 60 * 1000);`,
    },
  ],
  invalid: [
    reported('ticks every second', `${PUBLISHERS.kafkajs} setInterval(() => publish({}), 1000);`, 'ticks'),
  ],
});

it('reports at the route when the transaction is in another file', () => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE}\nexport ${ATOMICALLY}`,
    'routes.js': `import { atomically } from './kafka.js';\n${route('await atomically((tx) => tx.send(request.body));')}`,
  });

  expect(project.messages('routes.js')).toMatchObject([
    { line: 2, message: `${MESSAGES.requests} (cause: kafka.js:4)` },
    { line: 2, ruleId: 'kafka-transactions/no-defunct-producer-reuse' },
  ]);
  expect(project.lint('kafka.js')).toEqual([]);
});

it.each([
  ['only validates', '(request, response, next) => { validate(request.body).then(() => next()); }', true],
  ['waits for its turn', '(request, response, next) => { turn = turn.then(() => next()); }', false],
])('follows middleware from an imported factory that %s', (_, middleware, isReported) => {
  const project = new TestProject({
    'middleware.js': `import { validate } from 'class-validator';\nlet turn = Promise.resolve();\nexport const before = (options) => ${middleware};`,
    'routes.js': `import express from 'express';\nimport { before } from './middleware.js';\n${PUBLISHERS.kafkajs}
express().post('/orders', before(process.env), (request) => publish(request.body));`,
  });

  const rules = project.messages('routes.js').map(({ ruleId }) => ruleId);
  expect(rules.includes('kafka-transactions/no-concurrent-transactions')).toBe(isReported);
});

it('reports at the route when its handler is imported', () => {
  const project = new TestProject({
    'controller.js': `${KAFKA_MODULE}\n${ATOMICALLY}\nexport const create = (request) => atomically((tx) => tx.send(request.body));`,
    'routes.js': `import express from 'express';\nimport { create } from './controller.js';\nexpress().post('/orders', create);`,
  });

  expect(project.messages('routes.js')).toMatchObject([
    { line: 3, message: `${MESSAGES.requests} (cause: controller.js:4)` },
    { line: 3, ruleId: 'kafka-transactions/no-defunct-producer-reuse' },
  ]);
});

new RuleTester().run('no-concurrent-transactions across producers and consumers', noConcurrentTransactions, {
  valid: [],
  invalid: [
    {
      name: 'has a producer per request, all with one id',
      code: PUBLISHERS.kafkajs + route(`await publish(request.body, ${NEW_PRODUCER});`),
      errors: [
        {
          messageId: 'sameId',
          line: 3,
          message:
            'Overlapping calls each create a producer or runner with the same transactional id, so they fence each other. Create only one, and run its transactions one at a time, through one queue that all callers share. A failed call must not stop the queue.',
        },
      ],
    },
    {
      name: 'runs several jobs at once',
      code: `${PUBLISHERS.kafkajs}import { Worker } from 'bullmq';
new Worker('orders', (job) => publish(job.data), { concurrency: 2 });`,
      errors: [
        {
          messageId: 'jobs',
          line: 3,
          message:
            'Concurrent jobs share this producer, which allows one open transaction at a time. Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.',
        },
      ],
    },
    {
      name: 'starts two consumers',
      code: PUBLISHERS.kafkajs + consume('1') + consume('1'),
      errors: [
        {
          messageId: 'consumers',
          line: 3,
          message:
            'Two consumers share this producer, which allows one open transaction at a time. Give each consumer a producer with its own transactional id, or run their transactions one at a time through one queue.',
        },
      ],
    },
  ],
});

it.each([
  ['await producer.send(request.body); await producer.commitTransaction();', ['no-concurrent-transactions']],
  ['producer.send(await load()); producer.commitTransaction();', ['no-concurrent-transactions']],
  ['producer.send(request.body); producer.commitTransaction();', []],
  ['producer.send(request.body).get(); producer.commitTransaction();', []],
])("judges a route on the Java client's API by whether it awaits in `%s`", (work, rules) => {
  const code = `import { producer } from '@shop/bus';
    ${route(`try { producer.beginTransaction(); ${work} } catch { process.exit(1); }`)}`;

  expect(new TestProject({ 'app.js': code }).lint('app.js')).toEqual(rules);
});

// knownFalse: the `await` inside a helper that the route does not await is taken for one of the route's own.
it('reports a blocking transaction that starts background work', () => {
  const code = `import { producer } from '@shop/bus';
    async function audit(body) { await save(body); }
    ${route(`try {
      producer.beginTransaction(); producer.send(request.body); void audit(request.body); producer.commitTransaction();
    } catch { process.exit(1); }`)}`;

  expect(new TestProject({ 'app.js': code }).lint('app.js')).toEqual(['no-concurrent-transactions']);
});

it('accepts a timer whose blocking producer is replaced after an error', () => {
  const code = `import { KafkaProducer } from 'java-kafka';
    function open() {
      const made = new KafkaProducer({ 'transactional.id': 'beats' });
      made.initTransactions();
      return made;
    }
    let producer = open();
    function publish(value) {
      try { producer.beginTransaction(); producer.send({ topic: 'beats', value }); producer.commitTransaction(); }
      catch (error) { producer.close(); producer = open(); throw error; }
    }
    setInterval(() => { try { publish('beat'); } catch (error) { console.error(error); } }, 1000);`;

  expect(new TestProject({ 'app.js': code }).lint('app.js')).toEqual([]);
});

// A queue with a `timeout` lets transactions overlap. Asking for a queue would not help its author.

const server = (options: string): string => `import express from 'express';
import { Kafka } from 'kafkajs';
import PQueue from 'p-queue';
const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders-0' });
const queue = new PQueue(${options});
async function publish(record) {
  const transaction = await producer.transaction();
  await transaction.send(record);
  await transaction.commit();
}
express().post('/orders', async (request, response) => {
  await queue.add(() => publish(request.body));
  response.sendStatus(202);
});`;

const PROBLEM = 'Concurrent requests share this producer, which allows one open transaction at a time.';

it.each([
  [
    '{ concurrency: 1, timeout: 5000 }',
    [
      `${PROBLEM} Remove the queue's \`timeout\`: when it expires, the next transaction starts although this one is still open.`,
    ],
  ],
  [
    '{ concurrency: 4, timeout: 5000 }',
    [
      `${PROBLEM} Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.`,
    ],
  ],
  ['{ concurrency: 1 }', []],
])('advises a p-queue with %s', (options, expected) => {
  const reports = lint(server(options), 'server.js', 'all').filter(
    ({ rule }) => rule === 'no-concurrent-transactions',
  );

  expect(reports.map(({ message }) => message)).toEqual(expected);
});

it('still tells a timer on that queue to skip its ticks', () => {
  const timer = 'setInterval(() => queue.add(() => publish(unsent())).catch(console.error), 1000);';
  const reports = lint(`${server('{ concurrency: 1, timeout: 5000 }')}\n${timer}`, 'server.js', 'all');

  expect(reports.find(({ rule }) => rule === 'no-concurrent-transactions')?.message).toMatch(
    /Remove the queue's `timeout`.* Skip a tick until/,
  );
});
