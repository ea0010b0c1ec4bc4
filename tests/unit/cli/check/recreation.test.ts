/* The terminal says each thing once, and its parts agree. */
import { describe, expect, it } from 'vitest';
import { checked, FLOATING, KAFKAJS } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const TRANSACTION = `const tx = await producer.transaction();
  try { await tx.commit(); } catch (error) { await tx.abort(); console.error(error); }`;
const PUBLISHER = `${KAFKAJS}export async function publish() { ${TRANSACTION} }\n`;
const NOTE = 'A failed commit can leave';

const consumer = (body: string): string => `${KAFKAJS.replace('const producer', 'let producer')}
  await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage() { ${body} } });`;

const printed = async (text: string, ...args: string[]): Promise<string> =>
  (await invoked(['check', ...args], project({ 'a.js': text }), { columns: 200 })).out;

describe('the advice on recreating a producer', () => {
  it('comes once, with a command for each module style', async () => {
    const folder = project({ 'a.js': PUBLISHER, 'b.js': PUBLISHER, 'c.ts': PUBLISHER });
    const { out } = await invoked(['check'], folder, { columns: 120 });

    expect(out.match(/ recipe publisher /g)).toHaveLength(2);
    expect(out.slice(out.indexOf('To replace'))).toMatchInlineSnapshot(`
      "To replace a producer, disconnect it in a \`catch\`, clear its variable even if that fails, and create one in the next
      call:
        - Create it, connect or initialise it, and begin the transaction inside the \`try\` of that \`catch\`, because each of
          these can fail too.
        - Give each producer one queue for all of its callers, and let a timer skip ticks until its whole run has ended.
        - On shutdown, refuse new calls, and wait for the rest before you close the producer.
        - A failed commit may have succeeded, so sending its records again with the new producer can duplicate them.
      For a publisher that queues its calls and replaces its producer, run:
        kafka-transactions recipe publisher --client kafkajs --js
        kafka-transactions recipe publisher --client kafkajs
      To read about a rule: kafka-transactions rule no-abort-after-commit

      3 errors.
      Checked 3 transactions in 3 of 3 source files, with kafkajs. Preset: strict.
      "
    `);
  });

  it('says that an exit takes precedence, if the run asks for both', async () => {
    const { out } = await invoked(['check'], project({ 'a.js': PUBLISHER, 'b.js': consumer(TRANSACTION) }));

    expect(out).toContain('uses the same producer, exit instead of replacing it.');
  });

  it('is left out if no report asks for a new producer', async () => {
    expect(await printed(FLOATING)).not.toContain('To replace');
  });

  it('is left out for a consumer that is told to exit', async () => {
    expect(await printed(consumer(TRANSACTION))).toContain('recipe consumer');
    expect(await printed(consumer(TRANSACTION))).not.toMatch(/recreate/i);
    expect(await printed(consumer(TRANSACTION), '-f', 'json')).not.toMatch(/recreate/i);
  });
});

it('names the recipe that exits for a consumer that replaces its producer after some errors', async () => {
  const text = consumer(`try { const tx = await producer.transaction(); await tx.commit(); } catch (error) {
    if (error.type === 'INVALID_PRODUCER_EPOCH') producer = new Kafka({}).producer(settings);
  }`);

  expect(await printed(text)).toContain(
    'After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
  );
  expect(await printed(text)).toContain('recipe consumer');
  expect(await printed(text)).not.toContain('To replace');
});

describe('the note on a kept producer', () => {
  it('is left out if a report asks for a new producer', async () => {
    expect(await printed(PUBLISHER)).not.toMatch(/\bnote/);
    expect(await printed(PUBLISHER, '-f', 'json')).not.toContain(NOTE);
  });

  it('stays for another transaction', async () => {
    const other =
      'export async function other() { const tx = await producer.transaction(); await tx.commit(); }';

    expect(await printed(PUBLISHER + other)).toContain(NOTE);
  });

  it('stays out if the baseline hides the report, as the warning does in ESLint', async () => {
    expect(await printed(PUBLISHER, '--suppress-all')).toMatch(/^No new problems/);
    expect(await printed(PUBLISHER, '--suppress-all')).not.toContain(NOTE);
  });
});

it('says only in JSON that no fix is known', async () => {
  const text = `${KAFKAJS}const tx = await producer.transaction();`;

  expect((await checked(project({ 'a.js': text }))).reports[0]?.noFixReason).toContain('No fix is known');
  expect(await printed(text)).not.toContain('no fix');
});

const recipesFor = async (text: string): Promise<Set<string | undefined>> =>
  new Set(
    (await checked(project({ 'a.js': text }))).reports.flatMap(
      ({ recipeCommand }) => recipeCommand?.split(' ')[2] ?? [],
    ),
  );

describe('the advice for a timer', () => {
  const RUN = `${KAFKAJS}async function run() { ${TRANSACTION} }`;
  const ROUTE = "import express from 'express'; express().post('/', run);";
  const PUBLISH = 'async function publish() { const tx = await producer.transaction(); await tx.commit(); }';
  const OWN_PRODUCER = PUBLISH.replace('producer', "new Kafka({}).producer({ transactionalId: 'own' })");

  it.each([
    'await run(); setInterval(run, 500);',
    `let isRunning = false;
    setInterval(async () => {
      if (isRunning) return;
      isRunning = true;
      try { await run(); } catch (error) { console.error(error); } finally { isRunning = false; }
    }, 500);`,
    "import { Interval } from '@nestjs/schedule'; export class A { @Interval(500) tick() { return run(); } }",
    "import { Cron } from '@nestjs/schedule'; export class A { @Cron('* * * * *') tick() { return run(); } }",
    "import cron from 'node-cron'; cron.schedule('* * * * *', run);",
    "import { CronJob } from 'cron'; new CronJob('* * * * *', run);",
    "import { CronJob } from 'cron'; CronJob.from({ onTick: run });",
    'setInterval(run, 60_000);',
  ])('names the outbox relay, and does not forbid its resend: %s', async (timer) => {
    const { out } = await invoked(['check', '-f', 'json'], project({ 'a.ts': RUN + timer }));

    expect(new Set(out.match(/(?<=kafka-transactions recipe )\w+/g))).toEqual(new Set(['outbox']));
    expect(out).toContain(
      'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    );
    expect(out).not.toMatch(/do not resend/i);
  });

  it('asks for no rethrow, which nothing would catch', async () => {
    const { reports } = await checked(project({ 'a.js': `${RUN} await run(); setInterval(run, 500);` }));

    expect(reports.map(({ help }) => help).join()).not.toMatch(/rethrow/i);
  });

  it('names no recipe if a route shares the transaction', async () => {
    const out = await printed(`${RUN} ${ROUTE} setInterval(run, 500);`, '-f', 'json');

    expect(out).toContain('no-abort-after-commit');
    expect(out).not.toContain('recipeCommand');
  });

  it.each([PUBLISHER, `${KAFKAJS}export ${PUBLISH}`])(
    'names the relay in the file that it calls, unless a route calls that too (%#)',
    async (helper) => {
      const head = "import { publish as run } from './a.js'; import { giveUp } from './gone.js';";
      const files = { 'a.js': helper, 'b.js': `${head} setInterval(() => run().catch(giveUp), 500);` };
      async function adviceInHelper(folder: string): Promise<string> {
        const { reports, notes } = await checked(folder);
        return JSON.stringify([...reports, ...notes].filter(({ file }) => file === 'a.js'));
      }
      const advice = await adviceInHelper(project(files));

      expect(await printed(helper)).toContain('recipe publisher');
      expect(advice).toContain('recipe outbox');
      expect(advice).not.toMatch(/recipe publisher|do not resend|forTimer/i);
      expect(await adviceInHelper(project({ ...files, 'c.js': head + ROUTE }))).not.toContain(
        'recipeCommand',
      );
    },
  );

  it.each([
    [
      'Within a run, await',
      `${KAFKAJS}${OWN_PRODUCER} setInterval(() => Promise.all([1, 2].map(publish)), 500);`,
    ],
    ['Run all calls one at a time', `${RUN} setInterval(() => run(), 500); setInterval(() => run(), 900);`],
    ['Run all calls one at a time', `${RUN} ${ROUTE} setInterval(run, 500);`],
  ])('says "%s" if more than its ticks overlap (%#)', async (help, text) => {
    expect(await printed(text)).toContain(help);
  });
});

it('does not take a route that sends offsets for a consumer', async () => {
  const work = TRANSACTION.replace('try {', 'try { await tx.sendOffsets(req.body);');
  const text = `import express from 'express'; ${KAFKAJS}express().post('/', async (req) => { ${work} });`;

  expect(await recipesFor(text)).toEqual(new Set(['publisher']));
});

it('does not say that listen() runs a transaction', async () => {
  const text = `import { createServer } from 'node:http'; ${KAFKAJS}
    const server = createServer(async () => { ${TRANSACTION} }).listen(process.env.PORT);
    producer.connect().catch(() => server.close());`;

  expect(await printed(text)).not.toContain('runs a transaction');
});

describe('a consumer that is told to exit', () => {
  it('is told once what its restart needs', async () => {
    expect((await printed(consumer(TRANSACTION))).match(/^ {2}- .*/gm)).toEqual([
      "  - At start-up, end the previous run's transaction before the consumer reads its offsets: with kafkajs, begin a transaction and abort it, which needs version 2.1.0 or later.",
      '  - Check the size of each output, and set an oversized one aside. It would fail again after every restart.',
    ]);
  });

  it.each([
    'for await (const message of stream) await handle(message);',
    'export { handle }; export async function run() { for await (const message of stream) await handle(message); }',
    "stream.on('error', console.error).on('data', handle);",
  ])("gets Platformatic's own recipe, even if it sends no offsets yet: %s", async (reader) => {
    const text = await printed(`import { Consumer, Producer } from '@platformatic/kafka';
      const producer = new Producer({ transactionalId: 't' });
      const stream = await new Consumer({}).consume({ mode: 'committed' });
      ${reader}
      async function handle({ value }) {
        const tx = await producer.beginTransaction();
        try { await tx.send({ messages: [{ value }] }); await tx.commit(); } catch { await tx.abort(); }
      }`);

    expect(text).toContain('recipe consumer --client platformatic');
    expect(text).toContain('`cancel()` it');
    expect(text).not.toMatch(/recreate|Repeat the commit/i);
  });
});

it('asks for more than a spelling if the only recovery is behind a misspelt test of an abort', async () => {
  const text = `${KAFKAJS.replace('const producer', 'let producer')}export async function publish(record) {
    const tx = await producer.transaction();
    try { await tx.send(record); } catch (error) {
      try { await tx.abort(); } catch (failure) {
        if (failure.type === 'INVALID_PRODUCER_EPOCHS') producer = new Kafka({}).producer(settings);
      }
      throw error;
    }
    await tx.commit();
  }`;

  expect((await checked(project({ 'a.js': text }))).reports.map(({ help }) => help)).toEqual([
    'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    'Remove the check and recover after every error, but never resend after a failed commit.',
  ]);
});
