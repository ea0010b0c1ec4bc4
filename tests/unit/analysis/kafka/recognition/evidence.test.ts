import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const RETRY = 'no-transactional-send-retry';
const ABORT = 'no-abortable-handling-around-abort';
const SWALLOWED = 'require-application-recoverable-path';

const reportsOn = (code: string): string[] =>
  lint(code, 'processor.ts').map(({ line, rule }) => `${line} ${rule}`);

/** The reports that the comments of a program announce. */
const announcedIn = (code: string): string[] =>
  code.split('\n').flatMap((text, index) => {
    const rule = /\/\/ reports (\S+)$/.exec(text)?.[1];
    return rule === undefined ? [] : [`${index + 1} ${rule}`];
  });

const ERRORS =
  "import { AuthorizationException, ProducerFencedException, TimeoutException, TransactionAbortableException } from './errors.js';";

/** Each puts a function body behind a producer of one origin. */
const ORIGINS: Readonly<Record<string, (body: string) => string>> = {
  'a parameter': (body) => `${ERRORS} export async function run(producer, consumer, record) {${body}}`,
  'an unresolved import': (body) =>
    `${ERRORS} import { producer } from './missing.js'; export async function run(consumer, record) {${body}}`,
  'declare const': (body) =>
    `${ERRORS} declare const producer: any; export async function run(consumer, record) {${body}}`,
};

const STYLES: Readonly<Record<string, (body: string) => string>> = {
  awaited: (body) => body,
  synchronous: (body) => body.replaceAll('await ', ''),
};

// The consume-transform-produce loop of Apache Kafka's ExactlyOnceMessageProcessor demo, with the three
// mistakes added. A swallowed error also leaves the transaction open.
const PROCESSOR = `
  await producer.initTransactions();
  while (consumer.hasRemaining()) {
    try {
      const records = await consumer.poll(200);
      await producer.beginTransaction(); // reports require-transaction-end
      for (const { key, value } of records) {
        const output = { topic: 'output', key, value: value + '-ok' };
        try {
          await producer.send(output);
        } catch (error) {
          if (!(error instanceof TimeoutException)) throw error;
          await producer.send(output); // reports ${RETRY}
        }
      }
      await producer.sendOffsetsToTransaction(consumer.positions(), consumer.groupMetadata());
      await producer.commitTransaction();
    } catch (error) { // reports ${SWALLOWED}
      if (error instanceof TransactionAbortableException) {
        try {
          await producer.abortTransaction();
        } catch (abortError) {
          if (abortError instanceof TransactionAbortableException) await producer.abortTransaction(); // reports ${ABORT}
          else throw abortError;
        }
        await consumer.seekToCommitted();
      } else if (error instanceof AuthorizationException || error instanceof TimeoutException) {
        await producer.close();
        throw error;
      } else {
        console.error(error);
      }
    }
  }
`;

const CORRECT_PROCESSOR = `
  try {
    await producer.initTransactions();
    while (consumer.hasRemaining()) {
      const records = await consumer.poll(200);
      await producer.beginTransaction();
      try {
        for (const { key, value } of records) await producer.send({ topic: 'output', key, value: value + '-ok' });
        await producer.sendOffsetsToTransaction(consumer.positions(), consumer.groupMetadata());
        await producer.commitTransaction();
      } catch (error) {
        if (!(error instanceof TransactionAbortableException)) throw error;
        console.warn(error);
        await producer.abortTransaction();
        await consumer.seekToCommitted();
      }
    }
  } finally {
    await producer.close();
  }
`;

describe.each(Object.entries(ORIGINS))('a producer that is %s', (_origin, program) => {
  it.each(Object.entries(STYLES))('has the three mistakes reported in %s calls', (_style, inStyle) => {
    expect(reportsOn(program(inStyle(PROCESSOR)))).toEqual(announcedIn(PROCESSOR));
  });

  it.each(Object.entries(STYLES))('has no report on the correct loop in %s calls', (_style, inStyle) => {
    expect(reportsOn(program(inStyle(CORRECT_PROCESSOR)))).toEqual([]);
  });
});

describe('the changes on offer', () => {
  /** A handler that kafkajs calls, so that a new rejection is known to be handled. */
  const handler = (body: string): string => `${ERRORS} import { consumer, producer } from './missing.js';
async function handle(record) {
  await producer.beginTransaction();${body}}
consumer.run({ eachMessage: handle });`;

  function offersOf(
    code: string,
    rule: string,
    filename = 'processor.js',
  ): { fix: string | undefined; suggestions: string[] } {
    const report = messagesOf(code, filename).find(({ ruleId }) => ruleId?.endsWith(rule));
    const applied = ({ range, text }: { range: [number, number]; text: string }): string =>
      code.slice(0, range[0]) + text + code.slice(range[1]);
    return {
      fix: report?.fix && applied(report.fix),
      suggestions: report?.suggestions?.map(({ fix }) => applied(fix)) ?? [],
    };
  }

  it('restart the transaction before the second send', () => {
    const program = (reaction: string): string =>
      handler(`
  try {
    await producer.send(record);
  } catch (error) {
    if (!(error instanceof TimeoutException)) throw error;
    ${reaction}
  }
  await producer.commitTransaction();
`);

    expect(offersOf(program('await producer.send(record);'), RETRY)).toEqual({
      fix: undefined, // other files may use an imported producer
      suggestions: [
        program(`await producer.abortTransaction();
    await producer.beginTransaction();
    await producer.send(record);`),
      ],
    });
  });

  // With an imported producer, which unknown code has configured, a removal is only suggested.
  const withGivenProducer = (body: string): string =>
    handler(body).replace('consumer, producer }', 'consumer }').replace('(record)', '(record, producer)');

  it('remove the branch for an abortable error of the abort', () => {
    const program = (branch: string): string =>
      withGivenProducer(`
  await producer.send(record);
  try {
    await producer.abortTransaction();
  } catch (error) {${branch}
    await producer.close();
    throw error;
  }
`);

    expect(
      offersOf(
        program(
          '\n    if (error instanceof TransactionAbortableException) return producer.abortTransaction();',
        ),
        ABORT,
      ),
    ).toEqual({ fix: program('').replace(', TransactionAbortableException }', ' }'), suggestions: [] });
  });

  it('drop an exception class from the import of an unknown module, and add no line', () => {
    const code = withGivenProducer(`
  await producer.send(record);
  try {
    await producer.abortTransaction();
  } catch (error) {
    if (error instanceof TransactionAbortableException) return producer.abortTransaction();
    await producer.close();
    throw error;
  }
`);

    expect(offersOf(code, ABORT, 'processor.js').fix?.split(';')[0]).toBe(
      "import { AuthorizationException, ProducerFencedException, TimeoutException } from './errors.js'",
    );
    expect(offersOf(code, ABORT, 'processor.ts')).toEqual({
      fix: offersOf(code, ABORT, 'processor.js').fix,
      suggestions: [],
    });
  });

  it('rethrow the swallowed error by a suggestion, whether or not the broken producer is kept', () => {
    const program = (end: string): string =>
      handler(`
  await producer.send(record);
  try {
    await producer.commitTransaction();
  } catch (error) {
    console.error(error);${end}
  }
`);

    const exiting = (end: string): string =>
      program(end).replace(
        /consumer\.run.*/,
        'export const run = (m) => handle(m).catch(() => process.exit(1));',
      );

    expect(offersOf(program(''), SWALLOWED)).toEqual({
      fix: undefined,
      suggestions: [program('\n    throw error;')],
    });
    expect(offersOf(exiting(''), SWALLOWED)).toEqual({
      fix: undefined,
      suggestions: [exiting('\n    throw error;')],
    });
  });
});

describe('the evidence', () => {
  /** A transaction that aborts after a failed commit and swallows the error. */
  const careless = (begin: string, work: string, commit: string, abort: string): string => `
export async function save(client, record) {
  ${begin};
  try {
    await ${work};
    await ${commit};
  } catch (error) {
    await ${abort};
    console.error(error);
  }
}`;
  const javaStyle = (begin: string, work: string, abort = 'abortTransaction'): string =>
    careless(`await client.${begin}()`, work, 'client.commitTransaction()', `client.${abort}()`);
  const withHandle = (begin: string, work: string, abort: string): string =>
    careless(`const tx = await client.${begin}()`, work, 'tx.commit()', `tx.${abort}()`);

  it.each([
    ["the Java client's methods", javaStyle('beginTransaction', 'client.send(record)')],
    [
      'a send of kafkajs',
      withHandle('transaction', "tx.send({ topic: 'orders', messages: [record] })", 'abort'),
    ],
    [
      'a sendBatch of kafkajs',
      withHandle('transaction', 'tx.sendBatch({ topicMessages: [record] })', 'abort'),
    ],
  ])('is met by %s', (_name, code) => {
    expect(reportsOn(code)).toEqual([`7 ${SWALLOWED}`, '8 no-abort-after-commit']);
  });

  it('is met by an exception of KIP-1050 in the handler of a commit', () => {
    const code = `${ERRORS}
export async function finish(producer) {
  try {
    await producer.commitTransaction();
  } catch (error) { // reports ${SWALLOWED}
    if (error instanceof ProducerFencedException) throw error;
  }
}`;

    expect(reportsOn(code)).toEqual(announcedIn(code));
  });

  it.each([
    ['a MongoDB session', javaStyle('startTransaction', 'record.save({ session: client })')],
    [
      'a TypeORM query runner',
      javaStyle('startTransaction', 'client.manager.save(record)', 'rollbackTransaction'),
    ],
    [
      'a MySQL connection',
      careless(
        'await client.beginTransaction()',
        "client.query('INSERT', record)",
        'client.commit()',
        'client.rollback()',
      ),
    ],
    [
      'a SQL Server connection',
      javaStyle('beginTransaction', 'client.execSql(record)', 'rollbackTransaction'),
    ],
    ['Knex', withHandle('transaction', "tx('orders').insert(record)", 'rollback')],
    ['Pulsar', withHandle('transaction', 'tx.send({ data: record })', 'abort')],
  ])('is not met by %s', (_name, code) => {
    expect(reportsOn(code)).toEqual([]);
  });

  it('does not count for a class of the program', () => {
    const code = `class Outbox { beginTransaction() {} send() {} commitTransaction() {} abortTransaction() {} }
${javaStyle('beginTransaction', 'client.send(record)').replace('(client, record) {', '(record) { const client = new Outbox();')}`;

    expect(reportsOn(code)).toEqual([]);
  });
});

describe('a receiver with a begin, a send and a commit', () => {
  const rulesWith = (begin: string, send: string, settings = '{}'): string[] =>
    reportsOn(`import { Client } from 'acme';
      const client = new Client(${settings});
      export async function save(order, destination, done) {
        ${begin};
        try { await ${send}; } catch { await ${send}; }
        await client.commitTransaction();
      }`).map((report) => report.replace(/^\d+ /, ''));
  const BEGIN = 'await client.beginTransaction()';

  it.each([
    ["STOMP's send", BEGIN, "client.send('/queue/a', order)"],
    ['a send to a variable destination', BEGIN, 'client.send(destination, {}, order)'],
    // knownMiss: a wrapper's `send(topic, value)` looks like STOMP's.
    ['a send to a topic', BEGIN, "client.send('orders', order)"],
    ['a frame with a destination', BEGIN, 'client.send({ destination, body: order })'],
    [
      "RDS Data's begin",
      "const begun = await client.beginTransaction({ resourceArn: 'a' })",
      'client.send(order)',
    ],
    [
      'a begin with unknown settings',
      'const begun = await client.beginTransaction(destination)',
      'client.send(order)',
    ],
  ])('is no producer with %s', (_, begin, send) => {
    expect(rulesWith(begin, send)).toEqual([]);
  });

  it.each([
    ['a record', BEGIN, 'client.send(order)'],
    ["Java's callback", BEGIN, 'client.send(order, done)'],
    ['options after a record', BEGIN, "client.send({ topic: 'orders', value: order }, { acks: -1 })"],
    ['a timeout for the begin', 'await client.beginTransaction({ timeout: 5000 })', 'client.send(order)'],
    ['an init', `await client.initTransactions(); ${BEGIN}`, "client.send('orders', order)"],
  ])('is a producer with %s', (_, begin, send) => {
    expect(rulesWith(begin, send)).toContain(RETRY);
  });

  it('is a producer with any send if it has a transactional id', () => {
    expect(rulesWith(BEGIN, "client.send('orders', order)", "{ transactionalId: 'a' }")).toContain(RETRY);
  });
});

describe('a receiver that gets only `initTransactions()`', () => {
  const rulesWith = (name: string, settings: string, otherFile = ''): string[] =>
    new TestProject({
      'package.json': '{ "dependencies": { "pinia": "2" } }',
      'other.js': otherFile,
      'start.js': `import { open } from 'acme';
        const ${name} = open(${settings});
        export async function start() { try { await ${name}.initTransactions(); } catch (error) { console.error(error); } }`,
    }).lint('start.js');

  it('is no producer without another sign of Kafka', () => {
    expect(rulesWith('store', '')).toEqual([]);
  });

  it.each([
    ['its name', 'producer', '', ''],
    ['a transactional id', 'client', "{ transactionalId: 'a' }", ''],
    ['a begin in its package', 'client', '', 'export const begin = (client) => client.beginTransaction();'],
  ])('is a producer because of %s', (_, name, settings, otherFile) => {
    expect(rulesWith(name, settings, otherFile)).toEqual([SWALLOWED]);
  });
});
