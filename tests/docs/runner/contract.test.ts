/* What the rules and commands say about the callers of a printed runner. */
import { describe, expect, it } from 'vitest';
import { invoked } from '../../harness/invoked.ts';
import { NEW_PRODUCER, TestProject } from '../../harness/linted-project.ts';
import { printed } from './printed.ts';

const RUN = 'runner.run((tx) => tx.send(record))';
const RUN_WITH_OFFSETS =
  "runner.run(async (tx) => { await tx.send(record); await tx.sendOffsets({ consumerGroupId: 'g', topics }); })";

/** The body is on line 4. */
const projectWith = async (body: string, factory = NEW_PRODUCER): Promise<TestProject> =>
  new TestProject({
    'runner.ts': await printed('kafkajs', 'ts'),
    'orders.ts': `import express from 'express'; import { Kafka } from 'kafkajs';
import { createTransactionRunner, TransactionError, type TransactionRunner } from './runner.js';
const producer = ${NEW_PRODUCER}; const create = () => createTransactionRunner(() => ${factory}); const runner = create();
${body}`,
  });

const messagesOn = async (body: string, factory?: string): Promise<unknown[]> =>
  (await projectWith(body, factory))
    .messages('orders.ts')
    .map(({ messageId, message }) => [messageId, message]);

const consuming = (body: string): string =>
  `await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, eachMessage: async ({ message: record }) => { ${body} } });`;
const exitingInDoubt = (run: string): string =>
  `await ${run}.catch((error) => { if (error.outcome === 'in-doubt') process.exit(1); throw error; });`;
const retryingIf = (test: string, parameters = 'record', after = ''): string =>
  `export async function publish(${parameters}) { for (let n = 1; ; n++) try { await ${RUN}; ${after} return; } catch (error) { if (!(${test}) || n === 3) throw error; } }`;

const IN_DOUBT =
  "This can duplicate records: `run()` (line 4) may have committed despite a producer-retriable error such as REQUEST_TIMED_OUT. Retry only if the error's `outcome` is 'aborted'.";

describe('a caller is reported if it', () => {
  it.each([
    [
      'only logs the rejection in a consumer',
      consuming(`await ${RUN_WITH_OFFSETS}.catch((error) => console.error(error));`),
      'skippedAfterClose',
      'This handler gives up the producer and goes on to the next record, so the next commit skips the failed input. Whatever the `outcome`, rewind the consumer to its committed offsets, or call `process.exit(1)`.',
    ],
    [
      'does not await the run',
      consuming(`${RUN_WITH_OFFSETS};`),
      'dropped',
      'This drops the promise from `run()` (line 4), so the code continues even if it fails. Await it.',
    ],
    [
      'lets a commit in doubt reach the consumer',
      consuming(`await ${RUN_WITH_OFFSETS};`),
      'runRedelivered',
      "This can duplicate records: `run()` (line 4) may have committed despite a producer-retriable error such as REQUEST_TIMED_OUT, and the consumer delivers the input again if this throws. If the error's `outcome` is 'in-doubt', call `process.exit(1)`.",
    ],
    ['retries by category', retryingIf("error.category === 'producer-retriable'"), 'runInDoubt', IN_DOUBT],
    [
      'retries any failure of a runner that it receives',
      retryingIf('error instanceof TransactionError', 'record, runner: TransactionRunner'),
      'runInDoubt',
      IN_DOUBT,
    ],
    [
      'retries what follows the run',
      retryingIf("error.outcome !== 'in-doubt'", 'record, save', 'await save();'),
      'runDone',
      'This can duplicate records: it resends them after the run on line 4 has committed. Move the code that follows `run()` out of the retry.',
    ],
    [
      "tests for the client's error",
      retryingIf("error.type === 'INVALID_PRODUCER_EPOCH'"),
      'runnerError',
      "`run()` rejects with a TransactionError, so this check is never true. Check its `outcome` or `category`, or the client's error in its `cause`.",
    ],
    [
      'makes a runner for each request',
      `express().post('/', async (record) => { const runner = create(); await ${RUN}; });`,
      'sameId',
      'Overlapping calls each create a producer or runner with the same transactional id, so they fence each other. Create only one, and run its transactions one at a time, through one queue that all callers share. A failed call must not stop the queue.',
    ],
  ])('%s', async (_, body, id, message) => {
    expect(await messagesOn(body)).toEqual([[id, message]]);
  });

  it('makes two runners with one id', async () => {
    expect(await messagesOn('export const audit = create();')).toEqual([
      [
        'twoRunners',
        'This runner has the same transactional id as another one, so they keep fencing each other. Share one runner, or give each its own id.',
      ],
    ]);
  });

  it('returns one producer from the factory', async () => {
    expect(await messagesOn(consuming(exitingInDoubt(RUN_WITH_OFFSETS)), 'producer')).toEqual([
      [
        'factory',
        'This factory returns the same producer each time, so every `run()` after the first Kafka failure rejects. Create the producer inside the factory.',
      ],
    ]);
  });
});

it.each([
  ['lets only an aborted run reach the consumer', consuming(exitingInDoubt(RUN_WITH_OFFSETS))],
  ['retries by outcome', retryingIf("error instanceof TransactionError && error.outcome === 'aborted'")],
  [
    'tests the cause',
    `export const publish = (record) => ${RUN}.catch((error) => { if (error.cause?.type === 'INVALID_PRODUCER_EPOCH') process.exit(1); throw error; });`,
  ],
  [
    'makes its runner on first use',
    `let lazy; express().post('/', async (record) => { const runner = (lazy ??= create()); await ${RUN}; });`,
  ],
  [
    'keeps a runner in a field',
    `export class Orders { start() { this.runner = create(); } async publish(record) { await this.${RUN}; } }`,
  ],
  [
    'sends in parallel',
    'export const publish = (records) => runner.run((tx) => Promise.all(records.map((record) => tx.send(record))));',
  ],
  [
    'sends a dead letter after failed work',
    consuming(
      `try { await runner.run(async (tx) => { await tx.send(await convert(record)); await tx.sendOffsets({ consumerGroupId: 'g', topics }); }); } catch (error) { if (error instanceof TransactionError) process.exit(1); ${exitingInDoubt(RUN_WITH_OFFSETS)} }`,
    ),
  ],
])('a caller is clean if it %s', async (_, body) => {
  expect(await messagesOn(body)).toEqual([]);
});

it.each([
  ['Record<number, TransactionRunner> = {}', 'runners[0] ??= create();', 'runners[0]'],
  [
    'Map<number, TransactionRunner> = new Map()',
    'if (!runners.has(0)) runners.set(0, create());',
    'runners.get(0)!',
  ],
  ['TransactionRunner[] = []', 'runners[0] ??= create();', 'runners[0]'],
  ['{ orders: TransactionRunner } = container.get(RUNNERS)', '', 'runners.orders'],
])('a caller is clean with runners in a %s', async (declaration, fill, element) => {
  const key = (text: string) => text.replaceAll('0', 'record.partition');
  const body = `const runners: ${declaration}; ${consuming(key(`${fill} ${exitingInDoubt(RUN_WITH_OFFSETS.replace('runner', element))}`))}`;

  expect(await messagesOn(body, NEW_PRODUCER.replace("'orders'", 'process.env.ID'))).toEqual([]);
});

it.each(['map', 'explain'])('`%s` shows the run and no line of the runner', async (command) => {
  const { out } = await invoked([command, 'orders.ts'], (await projectWith(consuming(`await ${RUN};`))).root);

  expect(out).toContain('orders.ts:4');
  expect(out).not.toContain('runner.ts');
});
