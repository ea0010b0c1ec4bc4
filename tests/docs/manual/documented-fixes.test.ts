// Compares what the manual says about fixes with what `check` offers.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Report } from '../../../src/cli/check/result.ts';
import { rules } from '../../../src/rules/index.ts';
import { MAIN_RULES } from '../../harness/main-rules.ts';
import { checked } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';
import { changesIn } from '../../harness/manual/documented-changes.ts';
import {
  blocksUnder,
  documentOf,
  MAIN_RULES_REFERENCE,
  type Block,
} from '../../harness/manual/rule-documents.ts';

const FIXES_PAGE = readFileSync(path.join(import.meta.dirname, '../../../docs/fixes.md'), 'utf8');

const CONDITIONS_PAGE = readFileSync(
  path.join(import.meta.dirname, '../../../docs/reference/fixes.md'),
  'utf8',
);

const SUGGESTION_TIERS = { complete: 'unsafe fix', partial: 'editor fix' } as const;

/** The manual's name for the best fix of a report. */
function tierOf({ fix, suggestions: [suggestion] }: Report): string {
  if (fix) return 'autofix';
  return suggestion ? SUGGESTION_TIERS[suggestion.tier] : 'no fix';
}

async function reportsOn({ code, language }: Omit<Block, 'line'>): Promise<readonly Report[]> {
  const files = { [`example.${language}`]: code, 'node_modules/wrapper/package.json': '{}' };
  return (await checked(project(files))).reports;
}

async function tiersOf(example: Omit<Block, 'line'>, ruleNames: readonly string[]): Promise<string[]> {
  return (await reportsOn(example)).filter(({ rule }) => ruleNames.includes(rule)).map(tierOf);
}

/** The programs on a page, each with the text that follows it, up to the next code block or heading. */
const examplesOn = (page: string): (Block & { textBelow: string })[] =>
  Array.from(
    page.matchAll(/^```([jt]s)\n([^]*?)^```\n([^]*?)(?=^```|^#)/gm),
    ({ 1: language = '', 2: code = '', 3: textBelow = '', index }) => ({
      language,
      code,
      textBelow,
      line: page.slice(0, index).split('\n').length,
    }),
  );

/** A rule's section of the reference. The added heading ends the text below its last example. */
const referenceOn = (rule: string): string =>
  `${MAIN_RULES_REFERENCE.split(/^## /m).find((section) => section.startsWith(rule))}#`;

describe.each(
  MAIN_RULES.flatMap((rule) => [
    ['page', rule, documentOf(rule)] as const,
    ['reference', rule, referenceOn(rule)] as const,
  ]),
)('the %s of %s', (_, rule, page) => {
  const examples = examplesOn(page);

  it('has no example that these tests overlook', () => {
    expect(examples).toHaveLength(page.match(/^```[jt]s$/gm)?.length ?? NaN);
  });

  // Below each reported example stands "This example has an [autofix](…)" or "This example has no fix".
  it.each(examples)('names the fix of the example on line $line', async (example) => {
    const statements = example.textBelow.matchAll(/This example has (?:an \[(.+?)\]|(no fix))/g);

    expect(await tiersOf(example, [rule])).toEqual(Array.from(statements, ([, tier, none]) => tier ?? none));
  });
});

it('is right that strict warns of a function that throws only when it has not recovered', async () => {
  const code = `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const settings = { transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 };
let producer = kafka.producer(settings);

export async function publish(record) {
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    await transaction.send(record);
  } catch (error) {
    console.error(error);
    await transaction.abort().catch(console.error);
    await producer.disconnect();
    producer = kafka.producer(settings);
    return false;
  }
  await transaction.commit();
  return true;
}
`;
  const { reports, notes } = await checked(project({ 'example.js': code }));

  expect([reports, notes.map(({ kind }) => kind)]).toEqual([[], ['kept-producer']]);
});

const otherRules = Object.keys(rules).filter((rule) => !MAIN_RULES.includes(rule));

it.each(otherRules)('the page of %s names the fix of each incorrect example', async (rule) => {
  const page = documentOf(rule);
  const section = /^## Fix\n([^]*?)^## /m.exec(page)?.[1]?.toLowerCase();

  for (const example of blocksUnder(page, 'Incorrect')) {
    for (const tier of await tiersOf(example, [rule])) {
      expect(section, `line ${example.line}`).toContain(tier);
    }
  }
});

describe('docs/fixes.md', () => {
  it('shows an unsafe fix and an editor fix', async () => {
    const TIERS_BY_HEADING: Readonly<Record<string, string>> = {
      'Unsafe fixes': 'unsafe fix',
      'Editor fixes': 'editor fix',
    };
    const documentedTiers = Object.entries(TIERS_BY_HEADING).flatMap(([heading, tier]) =>
      blocksUnder(FIXES_PAGE, heading).map(() => tier),
    );
    const changes = changesIn('docs/fixes.md');
    const offered = [];
    for (const { before } of changes) {
      const [report] = await reportsOn({ code: before, language: 'js' });
      const { range = [0, 0], text = '' } = report?.fix ?? report?.suggestions[0] ?? {};
      offered.push([report && tierOf(report), before.slice(0, range[0]) + text + before.slice(range[1])]);
    }

    expect(new Set(documentedTiers)).toEqual(new Set(Object.values(TIERS_BY_HEADING)));
    expect(offered).toEqual(documentedTiers.map((tier, index) => [tier, changes[index]?.after]));
  });
});

describe('docs/reference/fixes.md', () => {
  /** The second form of "Add the default", on the example that the reference links to. */
  const closesAfterFencing =
    blocksUnder(documentOf('require-application-recoverable-path'), 'Incorrect')[0]?.code ?? '';

  const ONLY_ABORTS = `export async function publish(producer, order) {
    try {
      await producer.beginTransaction();
      await producer.send({ topic: 'orders', value: JSON.stringify(order) });
      await producer.commitTransaction();
    } catch (error) {
      if (error.name === 'TransactionAbortableException') {
        await producer.abortTransaction();
      }
    }
  }`;

  const RESENDS = `import { KafkaJS } from '@confluentinc/kafka-javascript';
  const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders-0' });
  export async function publish(record) {
    const transaction = await producer.transaction();
    try {
      await transaction.send(record).catch((error) => {
        if (error.code !== KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) throw error;
        return transaction.send(record);
      });
      await transaction.commit();
    } catch (error) {
      await producer.disconnect();
      throw error;
    }
  }`;

  const unexported = (code: string): string => code.replace('export ', '');

  it.each([
    ['removing a resend', RESENDS],
    ['adding a rethrow', ONLY_ABORTS],
    ['closing by default', closesAfterFencing],
  ])('is right that %s is an autofix only in an unused function', async (_, code) => {
    expect(await tiersOf({ code: unexported(code), language: 'js' }, MAIN_RULES)).toEqual(['autofix']);
    expect(await tiersOf({ code, language: 'js' }, MAIN_RULES)).toEqual(['editor fix']);
  });

  it('is right that a default closes no shared producer after a failed begin', async () => {
    const code = unexported(closesAfterFencing).replace('try {', '$& await producer.beginTransaction();');

    expect(await tiersOf({ code, language: 'js' }, MAIN_RULES)).toEqual(['editor fix']);
  });

  /** How a client spells the parts of the programs below. */
  interface Spelling {
    readonly setUp: string;
    readonly begin: string;
    readonly send: string;
    readonly commit: string;
    readonly abort: string;
    readonly close: string;
    readonly isTimeout: string;
    readonly isAbortable: string;
    readonly isFenced: string;
  }

  const WITH_HANDLE = {
    begin: 'const transaction = await producer.transaction()',
    send: 'transaction.send(record)',
    commit: 'transaction.commit()',
    abort: 'transaction.abort()',
    close: 'producer.disconnect()',
  };

  const SPELLINGS: Readonly<Record<string, Spelling>> = {
    "Java client's API": {
      setUp: "import { KafkaProducer } from 'wrapper'; const producer = new KafkaProducer();",
      begin: 'await producer.beginTransaction()',
      send: "producer.send({ topic: 'orders', value: record })",
      commit: 'producer.commitTransaction()',
      abort: 'producer.abortTransaction()',
      close: 'producer.close()',
      isTimeout: "error.name === 'TimeoutException'",
      isAbortable: "error.name === 'TransactionAbortableException'",
      isFenced: "error.name === 'ProducerFencedException'",
    },
    kafkajs: {
      ...WITH_HANDLE,
      setUp: `import { Kafka } from 'kafkajs';
        const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders-0' });`,
      isTimeout: "error.cause?.type === 'REQUEST_TIMED_OUT'",
      isAbortable: "error.type === 'CONCURRENT_TRANSACTIONS'",
      isFenced: "error.type === 'INVALID_PRODUCER_EPOCH'",
    },
    Confluent: {
      ...WITH_HANDLE,
      setUp: `import { KafkaJS } from '@confluentinc/kafka-javascript';
        const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'orders-0' });`,
      isTimeout: 'error.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT',
      isAbortable: 'error.code === 120',
      isFenced: 'error.code === KafkaJS.ErrorCodes.ERR__FENCED',
    },
    'node-rdkafka': {
      setUp: `import { promisify } from 'node:util';
        import Kafka from 'node-rdkafka';
        const producer = new Kafka.HighLevelProducer({ 'transactional.id': 'orders-0' });
        const begin = promisify(producer.beginTransaction.bind(producer));
        const produce = promisify(producer.produce.bind(producer));
        const commit = promisify(producer.commitTransaction.bind(producer));
        const abort = promisify(producer.abortTransaction.bind(producer));`,
      begin: 'await begin()',
      send: "produce('orders', null, record, null, null)",
      commit: 'commit(1000)',
      abort: 'abort(1000)',
      close: 'producer.disconnect()',
      isTimeout: 'error.code === Kafka.CODES.ERRORS.ERR__MSG_TIMED_OUT',
      isAbortable: 'error.isTxnRequiresAbort',
      isFenced: 'error.code === Kafka.CODES.ERRORS.ERR__FENCED',
    },
    Platformatic: {
      ...WITH_HANDLE,
      setUp: `import { Producer } from '@platformatic/kafka';
        const producer = new Producer({ idempotent: true, transactionalId: 'orders-0' });`,
      begin: 'const transaction = await producer.beginTransaction()',
      close: 'producer.close()',
      isTimeout: "error.findBy('apiId', 'REQUEST_TIMED_OUT')",
      isAbortable: "error.findBy('apiId', 'TRANSACTION_ABORTABLE')",
      isFenced: "error.findBy('apiId', 'PRODUCER_FENCED')",
    },
  };

  /** For each autofix, a function's body that meets every condition but the one on the client. */
  const BODIES: Readonly<Record<string, (client: Spelling) => string>> = {
    'Restart the transaction': ({ begin, send, commit, close, isTimeout }) => `${begin};
      try {
        try { await ${send}; }
        catch (error) { if (!(${isTimeout})) throw error; await ${send}; }
        await ${commit};
      } catch (error) { await ${close}; throw error; }`,
    'Remove a branch': ({ begin, abort, close }) => `${begin};
      try { await ${abort}; }
      catch (error) {
        if (error.name === 'TransactionAbortableException') return ${abort};
        await ${close};
        throw error;
      }`,
    'Remove a second abort': ({ begin, send, abort, commit }) => `${begin};
      try { await ${send}; }
      catch (error) {
        try { await ${abort}.catch(() => ${abort}); } catch (abortError) { console.error(abortError); }
        throw error;
      }
      await ${commit};`,
    // An argument of `commitTransaction()` rules out a restart.
    'Remove a resend': ({ begin, send, commit, close, isTimeout }) => `${begin};
      try {
        try { await ${send}; }
        catch (error) { if (!(${isTimeout})) throw error; await ${send}; }
        await ${commit.replace('Transaction()', 'Transaction(5000)')};
      } catch (error) { await ${close}; throw error; }`,
    'Add the default': ({ begin, commit, abort, close, isAbortable, isFenced }) => `${begin};
      try { await ${commit}; }
      catch (error) {
        if (${isAbortable}) { await ${abort}; }
        else if (${isFenced}) { await ${close}; throw error; }
      }`,
  };

  const sections = Array.from(
    CONDITIONS_PAGE.matchAll(/^### (.*)\n\nClients: (.*)\.$/gm),
    ([, autofix = '', list = '']) => ({
      autofix,
      clients: list.replace('the ', '').split(', '),
    }),
  );
  const cells = sections.flatMap(({ autofix, clients }) =>
    Object.keys(SPELLINGS).map((client) => ({
      autofix,
      client,
      answer: clients.includes(client) ? 'yes' : 'no',
    })),
  );

  it('names the clients of each autofix', () => {
    expect(sections.map(({ autofix }) => autofix)).toEqual(Object.keys(BODIES));
    expect(new Set(sections.flatMap(({ clients }) => clients))).toEqual(new Set(Object.keys(SPELLINGS)));
  });

  it.each(cells)('says $answer for $autofix with $client', async ({ autofix, client, answer }) => {
    const spelling = SPELLINGS[client];
    const body = spelling && BODIES[autofix]?.(spelling);
    // Without a caller, a client that has no restart could get the removal of the resend instead.
    const call = autofix === 'Restart the transaction' && answer === 'no' ? "await publish('a');" : '';
    const code = `${spelling?.setUp}\nasync function publish(record) { ${body} }\n${call}`;
    const tiers = await tiersOf({ code, language: 'js' }, MAIN_RULES);

    expect(tiers).toHaveLength(1);
    expect(tiers[0] === 'autofix' ? 'yes' : 'no').toBe(answer);
  });
});
