/* The `recipe` command, and how `check` points to it. tests/system/broker runs the recipes. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { CLIENT_RECIPE_NAMES, RECIPE_NAMES } from '../../../src/cli/recipes.ts';
import { lint } from '../../harness/lint.ts';
import { POSTGRES_START_UP } from '../../harness/outbox-page.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import { blocksUnder, brokerExamplesOf } from '../../harness/manual/rule-documents.ts';
import { RUNNER_CLIENTS, RUNNERS } from '../../harness/runner/runners.ts';
import { checked } from '../../harness/checked.ts';
import { invoked } from '../../harness/invoked.ts';
import { project } from '../../harness/temporary-project.ts';

const root = path.join(import.meta.dirname, '../../..');
const RECIPES = RUNNER_CLIENTS.flatMap((client) => RECIPE_NAMES.map((name) => [client, name] as const));
const JAVA_RECIPES = RECIPE_NAMES.map((name) => ['kip-1050', name] as const);
const EXPORTS = { publisher: 'publish, close', retry: 'publish, close', consumer: 'run', outbox: 'relay' };

const printed = async (...args: string[]): Promise<string> => (await invoked(['recipe', ...args], root)).out;
const dependingOn = (...names: string[]): string =>
  JSON.stringify({ dependencies: Object.fromEntries(names.map((name) => [name, '*'])) });

it.each([...RUNNER_CLIENTS, 'kip-1050'] as const)(
  'reports the publisher for %s in a route, without its queue',
  (client) => {
    const recipe = recipeSource(client, 'publisher');
    const withoutQueue = recipe.replace(
      /const result = queue\.then\(\(\) => (.*)\);\n.*\n/,
      'const result = $1;\n',
    );
    const javaPublisher = `import { KafkaProducer } from 'acme-kafka';
const { publish } = createPublisher(() => new KafkaProducer({ 'transactional.id': 'orders-0' }));`;
    const route = `import express from 'express';
${client === 'kip-1050' ? javaPublisher : ''}
express().post('/orders', (request) => publish(request.body));`;
    const rulesOn = (code: string) => lint(`${code}\n${route}`, 'example.ts').map(({ rule }) => rule);

    expect(rulesOn(recipe)).toEqual([]);
    expect(rulesOn(withoutQueue)).toEqual(['no-concurrent-transactions']);
  },
);

describe.each(RECIPES)('the recipe for %s, %s', (client, name) => {
  it('is printed as its page has it', async () => {
    expect(await printed(name, '--client', client)).toBe(recipeSource(client, name));
  });

  it('has no report and no note under strict, in any form', async () => {
    const forms = Object.entries({
      'a.ts': await printed(name, '--client', client),
      'b.mjs': await printed(name, '--client', client, '--js'),
      'c.cjs': await printed(name, '--client', client, '--cjs'),
    });
    const files = sampleOf(forms, 3, RUNNER_CLIENTS.indexOf(client) + RECIPE_NAMES.indexOf(name));

    expect(await checked(project(Object.fromEntries(files)))).toMatchObject({
      reports: [],
      notes: [],
      errors: [],
      coverage: files.map(([file]) => ({ file, client: RUNNERS[client] })),
    });
  });

  it('exports its functions as CommonJS', async () => {
    const code = await printed(name, '--client', client, '--cjs');

    expect(code).not.toMatch(/^(?:import|export) /m);
    expect(code).toContain(`module.exports = { ${EXPORTS[name]} };`);
  });

  // A program must not be clean merely because the analysis fails to follow it.
  // knownMiss: with the swallowed commit, Platformatic's outbox reaches an entry point's limit of steps.
  const fails = client === 'platformatic' && name === 'outbox';
  it('is reported once it goes on after a failed commit', { fails }, () => {
    const code = recipeSource(client, name).replace(
      /await (?:transaction\.commit|promisify\(producer\.commitTransaction).*/,
      'try { $& } catch {}',
    );

    expect(lint(code, 'example.ts').map(({ rule }) => rule)).toContain(
      'require-application-recoverable-path',
    );
  });
});

it.each(RUNNER_CLIENTS)('the retry recipe for %s is reported once it retries a failed commit', (client) => {
  const code = recipeSource(client, 'retry').replace('mayBeCommitted || ', '');

  expect(lint(code, 'example.ts').map(({ rule }) => rule)).toContain('no-replay-after-commit');
});

it.each(RUNNER_CLIENTS)(
  'the outbox recipe for %s has no report and no note with PostgreSQL',
  async (client) => {
    const relay = recipeSource(client, 'outbox');

    expect(relay).not.toContain('its own id');
    expect(await checked(project({ 'relay.ts': relay, 'main.ts': POSTGRES_START_UP }))).toMatchObject({
      reports: [],
      notes: [],
      errors: [],
    });
  },
);

it.each(RUNNER_CLIENTS)('the recipes for %s have different transactional ids', (client) => {
  const idOf = (code: string): string | undefined => /['`]((?:orders|payments)-.*?)['`]/.exec(code)?.[1];
  const ids = RECIPE_NAMES.flatMap((name) => idOf(recipeSource(client, name)) ?? []);

  expect(new Set(ids).size).toBe(RECIPE_NAMES.length);
});

describe('recipe', () => {
  it('takes the client from package.json, and says which flag suits a project without TypeScript', async () => {
    expect(
      await invoked(['recipe', 'consumer'], project({ 'package.json': dependingOn(RUNNERS.confluent) })),
    ).toEqual({
      code: 0,
      out: recipeSource('confluent', 'consumer'),
      err: 'note: Printed TypeScript, but this project has no tsconfig.json. For JavaScript, add --cjs.\n',
    });
  });

  it.each([
    ['--js', `import kafka from '${RUNNERS.confluent}';`],
    ['--cjs', `const kafka = require('${RUNNERS.confluent}');`],
  ])('imports the package that the project has, with %s', async (flag, line) => {
    const folder = project({ 'package.json': dependingOn(RUNNERS.confluent) });
    const { out } = await invoked(['recipe', 'publisher', '--client', 'rdkafka', flag], folder);

    expect(out).toContain(line);
    expect(await checked(project({ 'a.js': out }))).toMatchObject({
      reports: [],
      notes: [],
      coverage: [{ transactions: 1 }],
    });
  });

  it("prints the client's page without a name, with its recipes in the chosen form", async () => {
    const page = await printed('--client', 'platformatic', '--cjs');

    expect(page).toContain('## Pitfalls');
    expect(page.split(/^## /m).at(-1)).toMatch(/^Using a recipe\n[^]*Call `close\(\)` at shutdown/);
    expect(page).not.toContain('](');
    for (const name of CLIENT_RECIPE_NAMES) {
      expect(page).toContain(
        `\n\`\`\`js\n${await printed(name, '--client', 'platformatic', '--cjs')}\`\`\`\n`,
      );
    }
  });

  it.each([
    [
      ['kafkajs'],
      "There is no recipe 'kafkajs'. The recipes are publisher, retry, consumer, outbox. Name the client with --client.",
    ],
    [['retry', 'kafkajs'], "Unexpected argument 'kafkajs'. Name one recipe, and the client with --client."],
    [['--js', '--cjs'], 'Choose one of --js and --cjs.'],
    [
      [],
      'Found no Kafka client in package.json. Pass --client kafkajs|confluent|rdkafka|platformatic|kip-1050.',
    ],
  ])('refuses %j', async (args, message) => {
    expect(await invoked(['recipe', ...args], project({}))).toEqual({
      code: 2,
      out: '',
      err: `kafka-transactions: ${message}\nTry: kafka-transactions recipe --help\n`,
    });
  });
});

describe.each([[['recipe', 'consumer']], [['runner']]])('%j in a project with Platformatic', (command) => {
  const WARNING =
    "warning: This project's @platformatic/kafka is older than 2.15.0, so its consumer may deliver the records of aborted transactions. Upgrade it before you consume a topic that is written in transactions.\n";

  it.each([
    ['^1.35.0', undefined, WARNING],
    ['^2.4.0', '2.12.1', WARNING],
    ['catalog:', '2.4.0', WARNING],
    ['^2.4.0', '2.15.0', ''],
    ['^2.4.0', undefined, ''],
    ['catalog:', undefined, ''],
  ])('warns only of an old release: %s declared, %s installed', async (range, version, err) => {
    const folder = project({
      'package.json': JSON.stringify({ dependencies: { [RUNNERS.platformatic]: range } }),
      ...(version && { [`node_modules/${RUNNERS.platformatic}/package.json`]: JSON.stringify({ version }) }),
    });

    expect(await invoked([...command, '--js'], folder)).toMatchObject({ code: 0, err });
  });
});

describe.each([[['recipe', 'consumer']], [['runner']]])('%j in a project with kafkajs', (command) => {
  it.each([
    ['2.0.2', expect.stringContaining('kafkajs is older than 2.1.0, so an empty transaction fails')],
    ['2.1.0', ''],
    ['^2.0.0', ''],
  ])('warns only of a release that cannot end an empty transaction: %s', async (range, err: unknown) => {
    const folder = project({ 'package.json': JSON.stringify({ dependencies: { kafkajs: range } }) });

    expect(await invoked([...command, '--js'], folder)).toMatchObject({ code: 0, err });
  });
});

const ROUTE = `
import express from 'express';
express().post('/refunds', async (request, response) => {
  try {
    await publish(request.body);
    response.sendStatus(201);
  } catch {
    response.sendStatus(500);
  }
});`;
const SERVICE = recipeSource('kafkajs', 'publisher') + ROUTE;
const DISCONNECTING = SERVICE.replace('producer = undefined;', '');
const KEEPING = DISCONNECTING.replace('await producer?.disconnect().catch(console.error);', '');

/** The rule and the arguments of `recipe` for each report. */
async function pointersIn(files: Record<string, string>): Promise<(string | undefined)[][]> {
  const { reports } = await checked(project(files));
  return reports.map(({ rule, recipeCommand }) => [
    rule,
    recipeCommand?.replace('kafka-transactions recipe ', ''),
  ]);
}

describe.each(JAVA_RECIPES)('the recipe for %s, %s', (client, name) => {
  it('has no report and no note under strict, in any form', async () => {
    const files = {
      'a.ts': await printed(name, '--client', client),
      'b.mjs': await printed(name, '--client', client, '--js'),
      'c.cjs': await printed(name, '--client', client, '--cjs'),
    };

    expect(await checked(project(files))).toMatchObject({
      reports: [],
      notes: [],
      errors: [],
      coverage: Object.keys(files).map((file) => ({ file, transactions: 1 })),
    });
  });

  // The JavaScript forms lose the types, and any comment above one.
  it.each([[[]], [['--js']], [['--cjs']]])(
    'says what it needs from the wrapper, and names all cases: %j',
    async (flags) => {
      const code = await printed(name, '--client', client, ...flags);

      expect(code).toContain('// Your wrapper of the Java client must:');
      expect(new Set(code.match(/(?<=\/\/ Case )\d/g))).toEqual(new Set('1234'));
    },
  );

  // A program must not be clean merely because the analysis fails to follow it.
  it('is reported once it goes on after a failed commit', () => {
    const code = recipeSource(client, name).replace(
      'await producer.commitTransaction();',
      'try { $& } catch {}',
    );

    expect(lint(code, 'example.ts').map(({ rule }) => rule)).toContain(
      'require-application-recoverable-path',
    );
  });
});

it.each([
  ['a.ts', []],
  ['a.mjs', ['--js']],
  ['a.cjs', ['--cjs']],
])("KIP-1050's poll loop is reported without its rewind, and points to itself: %s", async (file, flags) => {
  const args = ['consumer', '--client', 'kip-1050', ...flags];
  const code = (await printed(...args)).replace('await rewind(consumer, inputs)', 'continue');

  expect(await pointersIn({ [file]: code })).toEqual([['require-rewind-after-abort', args.join(' ')]]);
});

describe("a project with the Java client's API, and no Kafka dependency", () => {
  const RESEND = `export async function publish(producer, record) {
    await producer.beginTransaction();
    try {
      await producer.send(record);
    } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await producer.send(record);
    }
    await producer.commitTransaction();
  }`;

  it('gets a command from check that works as it is printed', async () => {
    const folder = project({ 'package.json': dependingOn('express'), 'a.js': RESEND });
    const { out } = await invoked(['check'], folder);
    const command = /^ {2}kafka-transactions (recipe .*)/m.exec(out)?.[1] ?? '';

    expect(command).toBe('recipe retry --client kip-1050 --js');
    expect(await invoked(command.split(' '), folder)).toEqual({
      code: 0,
      out: expect.stringContaining('export function createPublisher(createProducer) {') as string,
      err: '',
    });
  });

  const LOOP = `import { KafkaConsumer, KafkaProducer } from 'acme-kafka';
    const producer = new KafkaProducer({ 'transactional.id': 'payments-0' });
    const consumer = new KafkaConsumer({ 'group.id': 'payments', 'enable.auto.commit': false });
    await producer.initTransactions();
    for (;;) {
      const records = await consumer.poll(1000);
      await producer.beginTransaction();
      for (const { value } of records) await producer.send({ topic: 'payments', value });
      await producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
      await producer.commitTransaction();
    }`;

  it.each([
    ['asks for an exit', 'try { await producer.commitTransaction(); } catch {}', true],
    ['asks only for a commit', 'if (records.count() > 0) await producer.commitTransaction();', false],
  ])('gets the consumer recipe after a report in a poll loop that %s', async (_, commit, explainsRestart) => {
    const folder = project({ 'a.js': LOOP.replace('await producer.commitTransaction();', commit) });
    const { out } = await invoked(['check'], folder);

    expect(out.match(/(?<=kafka-transactions )recipe .*/g)).toEqual([
      'recipe consumer --client kip-1050 --js',
    ]);
    expect(out.includes('A consumer that exits after an error needs')).toBe(explainsRestart);
  });

  it('gets its page without the instructions for the packages', async () => {
    const page = await printed('--client', 'kip-1050', '--js');

    expect(page).toContain(await printed('retry', '--client', 'kip-1050', '--js'));
    expect(page).not.toContain('## Using a recipe');
  });

  it('gets no runner', async () => {
    expect(await invoked(['runner', '--client', 'kip-1050'], project({}))).toMatchObject({
      code: 2,
      err: expect.stringContaining('Pass --client kafkajs|confluent|rdkafka|platformatic.') as string,
    });
  });
});

describe('the help of check', () => {
  it.each(RECIPES.filter(([, name]) => name === 'publisher' || name === 'retry'))(
    'leads to a recipe that has no report and no note behind a route: %s, %s',
    async (client, name) => {
      expect(await checked(project({ 'a.ts': recipeSource(client, name) + ROUTE }))).toMatchObject({
        reports: [],
        notes: [],
      });
    },
  );

  it.each([
    ['no-defunct-producer-reuse', KEEPING],
    [
      'no-concurrent-transactions',
      blocksUnder(brokerExamplesOf('no-concurrent-transactions'), 'Incorrect')[0]?.code ?? '',
    ],
  ])('names the publisher for %s', async (rule, code) => {
    expect(await pointersIn({ 'a.ts': code })).toContainEqual([rule, 'publisher --client kafkajs']);
  });

  it('names the publisher if the producer is disconnected and kept', async () => {
    expect(await pointersIn({ 'a.ts': DISCONNECTING })).toEqual([
      ['no-defunct-producer-reuse', 'publisher --client kafkajs'],
    ]);
  });

  it.each(RUNNER_CLIENTS)('names the consumer of the client that was found: %s', async (client) => {
    const code = recipeSource(client, 'consumer').replace(
      /await (?:transaction\.commit|promisify\(producer\.commitTransaction).*/,
      'try { $& } catch {}',
    );

    expect(await pointersIn({ 'a.ts': code })).toContainEqual([
      'require-application-recoverable-path',
      `consumer --client ${client}`,
    ]);
  });

  it.each(['--js', '--cjs'])('names the retry recipe in the language of the file: %s', async (flag) => {
    const code = (await printed('retry', '--client', 'confluent', flag)).replace('mayBeCommitted || ', '');

    expect(await pointersIn({ 'a.js': code })).toEqual([
      ['no-replay-after-commit', `retry --client confluent ${flag}`],
    ]);
  });

  it('does not take the start-up of a consumer for a publisher', async () => {
    const code = recipeSource('kafkajs', 'consumer').replace('    exit(error);', 'console.error(error);');

    expect(await pointersIn({ 'a.ts': code })).toEqual([
      ['require-application-recoverable-path', 'consumer --client kafkajs'],
    ]);
  });

  it.each([
    [[RUNNERS.confluent], 'publisher --client confluent --js'],
    [[RUNNERS.confluent, RUNNERS.kafkajs], '--help'],
  ])('does not guess the client of an unidentified producer, with %j', async (packages, args) => {
    const code = `export async function publish(producer, messages) {
      const transaction = await producer.transaction();
      try {
        await transaction.send({ topic: 'orders', messages });
        await transaction.commit();
      } catch (error) {
        await transaction.abort().catch(console.error);
        throw error;
      }
    }`;

    expect(await pointersIn({ 'package.json': dependingOn(...packages), 'a.js': code })).toEqual([
      ['no-abort-after-commit', args],
    ]);
  });

  const POINTER = 'For a publisher that queues its calls and replaces its producer, run:';
  const COMMAND = 'kafka-transactions recipe publisher --client kafkajs';

  it.each(['concise', 'json', 'sarif', 'github', 'gitlab'])('is in the format %s', async (format) => {
    const { out } = await invoked(['check', '--format', format], project({ 'a.ts': KEEPING }));

    expect(out).toContain(`${POINTER} ${COMMAND}`);
  });

  it('keeps the command on one line in a narrow terminal', async () => {
    const { out } = await invoked(['check'], project({ 'a.ts': KEEPING }), { columns: 40 });

    expect(out).toContain(`run:\n  ${COMMAND}\n`);
  });
});
