/* What the analysis cannot decide must not hide a mistake that is one however it is decided. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.js';
import { ABORT, HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const SEND = "tx.send({ topic: 't', messages })";

const exported = (body: string, imports = ''): string => `${imports}
${KAFKAJS}
const producer = make();
export async function run(messages, input) {
${body}
}`;

/** Runs `attempt` again after a failure, unless `givesUp`. */
const retried = (attempt: string, givesUp = 'false'): string =>
  transaction(`for (let n = 0; ; n++) { ${HERE}
  try { await ${attempt}; break; } catch (e) { if (n > 1 || ${givesUp}) throw e; }
}`);

const sendOf = (value: string): string => `tx.send({ topic: 't', messages: [{ value: ${value} }] })`;

describe('no-transactional-send-retry', () => {
  itTellsApart('no-transactional-send-retry', [
    twins(
      'a resend that the text of the error selects',
      (test) => exported(retried(SEND, test)),
      '!/timed out/.test(e.message)',
      'true',
    ),
    twins(
      'a resend that an unknown predicate selects',
      (next) =>
        exported(
          transaction(`try { await ${SEND}; } catch (e) { if (!mayPass(e)) throw e; ${next}; } ${HERE}`),
          "import { mayPass } from 'policies';",
        ),
      `await ${SEND}`,
      'throw new Error("try later", { cause: e })',
    ),
    twins(
      'a resend of records that come from a typed parameter',
      (next) => `${KAFKAJS}
const producer = make();
export async function run(rows: { text: string }[]) {
const messages = rows.map(({ text }) => ({ value: text }));
${transaction(`try { await ${SEND}; } catch (e) { if (messages.length < 2) throw e; ${next}; } ${HERE}`)}
}`,
      `await ${SEND}`,
      'throw e',
    ),
    twins(
      'a resend of a batch that holds only constants and the time',
      (test) =>
        exported(`const batch = [];
for (let i = 0; i < 9; i++) batch.push({ value: i + ':' + Date.now() });
${retried("tx.send({ topic: 't', messages: batch })", test)}`),
      'false',
      'true',
    ),
    twins(
      'a resend of a value that is encoded for each attempt',
      (test) =>
        exported(
          retried(sendOf('await schemas.encode(1, input)'), test),
          "import { SchemaRegistry } from '@kafkajs/confluent-schema-registry'; const schemas = new SchemaRegistry({});",
        ),
      'false',
      'true',
    ),
    twins(
      'a resend of a value that is serialised with an inline replacer',
      (test) => exported(retried(sendOf('JSON.stringify(input, (key, v) => v ?? undefined)'), test)),
      'false',
      'true',
    ),
    ...(
      [
        ['dd-trace', "import tracer from 'dd-trace';", "tracer.trace('send',"],
        ['Sentry', "import * as Sentry from '@sentry/node';", "Sentry.startSpan({ name: 'send' },"],
      ] as const
    ).map(([name, imports, span]) =>
      twins(
        `a resend in a span of ${name}`,
        (test) => exported(retried(`${span} () => ${SEND})`, test), imports),
        'false',
        'true',
      ),
    ),
    twins(
      'a resend behind a flag that the constructor has tested',
      (test) => `${KAFKAJS}
export class Outbox {
  constructor(options) {
    this.enabled = options.enabled ?? false;
    if (this.enabled && !options.name) throw new TypeError('no name');
    this.producer = make();
  }
  async run(messages) {
    if (!this.enabled) return;
    const { producer } = this;
    ${retried(SEND, test)}
  }
}`,
      'false',
      'true',
    ),
    twins(
      'a resend after a time-out that is the cause of a Java-style error',
      (next) => `import { TimeoutException } from 'java-errors';
export async function run(producer, record) {
  await producer.beginTransaction();
  try {
    try { await producer.send(record); } catch (e) { if (e.cause instanceof TimeoutException) ${next}; else throw e; } ${HERE}
    await producer.commitTransaction();
  } catch (e) { await producer.close(); throw e; }
}`,
      'await producer.send(record)',
      'throw e.cause',
    ),
    twins(
      'a resend that depends on the retriable flag',
      (test) => exported(retried(SEND, test)),
      '!e.retriable',
      'true',
    ),
  ]);

  it.each([
    ['false', ['no-transactional-send-retry']],
    ['true', []],
  ])('follows an imported mapper (gives up: %s)', (test, rules) => {
    const project = new TestProject({
      'view.js': 'export const view = (user) => ({ name: user.name });',
      'main.js': exported(
        retried(sendOf('JSON.stringify(view(input))'), test),
        "import { view } from './view.js';",
      ),
    });

    expect(project.lint('main.js')).toEqual(rules);
  });

  it.each([
    ['false', ['no-transactional-send-retry']],
    ['true', []],
  ])('looks past a return type of an unknown package (gives up: %s)', (test, rules) => {
    const project = new TestProject({
      'package.json': '{ "dependencies": { "company-bus": "1" } }',
      'link.ts': `import { open, type Unit } from 'company-bus';
class Link { inner = open({ transactionalId: 't' }); async transaction(): Promise<Unit> { return await this.inner.transaction(); } }
export const producer = new Link();`,
      'main.ts': `import { producer } from './link.js';
export async function run(messages) { ${retried(SEND, test)} }`,
    });

    expect(project.lint('main.ts')).toEqual(rules);
  });
});

describe('require-application-recoverable-path', () => {
  const handled = (handler: string): string => `const tx = await producer.transaction();
try { await ${SEND}; } catch (e) { ${ABORT} ${handler} return; } ${HERE}
await tx.commit();`;
  const offsets =
    "await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: `${Number(one.offset) + 1}` }] }] });";

  itTellsApart('require-application-recoverable-path', [
    twins(
      'an error that is only coloured and logged',
      (handler) => exported(handled(handler), "import chalk from 'chalk';"),
      'console.warn(chalk.yellow(e.message));',
      'throw new Error(chalk.yellow(e.message));',
    ),
    twins(
      'a handler that rethrows only time-outs, by their text',
      (rest) => exported(handled(`if (e.message.endsWith('timed out')) throw e; ${rest}`)),
      'console.warn(e);',
      'process.exit(1);',
    ),
    twins(
      'a handler with an unrelated conditional throw',
      (test) => exported(handled(`console.warn(e); if (${test}) throw new Error('late');`)),
      'input.isLate',
      'e',
    ),
    twins(
      'an unrelated conditional throw after the handler',
      (handler) =>
        exported(`async function write() { ${transaction()} }
try { await write(); } catch (e) { ${handler} } ${HERE}
if (input.isLate) throw new Error('late');`),
      'console.warn(e);',
      'throw e;',
    ),
  ]);

  itTellsApart(
    'require-application-recoverable-path',
    [
      twins(
        'a loop that sends only offsets and goes on to the next record',
        (handler) =>
          exported(`for (const one of messages) try { ${transaction(offsets)} }
catch (e) { ${handler} } ${HERE}`),
        'console.warn(e);',
        'throw e;',
      ),
      twins(
        'a poll that skips empty rounds and schedules itself',
        (handler) =>
          exported(`async function round() {
  const messages = (await input.read()).map((value) => ({ value }));
  if (messages.length === 0) return;
  ${transaction()}
}
async function poll() {
  try { await round(); } catch (e) { ${handler} } ${HERE}
  setTimeout(poll, 10);
}
await poll();`),
        'console.warn(e);',
        'process.exit(1);',
      ),
    ],
    ['no-defunct-producer-reuse'],
  );
});

describe('require-transaction-end', () => {
  itTellsApart('require-transaction-end', [
    twins(
      'a missing commit after a log line that tests a counter',
      (end) =>
        exported(`const tx = await producer.transaction(); ${HERE}
let sent = 0;
try { for (const value of input) { await ${sendOf('value')}; sent += 1; } } catch (e) { ${ABORT} throw e; }
if (sent > 5) console.info('many');
${end}`),
      '',
      'await tx.commit();',
    ),
  ]);
});

describe('no-abort-after-commit', () => {
  const commits = (send: string) => (inside: string) => `const tx = await producer.transaction();
try { await ${send}; ${inside} }
catch (e) { ${ABORT} throw e; } ${HERE}
${inside ? '' : 'await tx.commit();'}`;

  itTellsApart('no-abort-after-commit', [
    twins(
      'a producer of unknown origin whose record a function builds',
      (inside) => `const wrap = async (messages) => ({ topic: 't', messages });
export async function run({ producer }, value) { ${commits('tx.send(await wrap([{ value }]))')(inside)} }`,
      'await tx.commit();',
      '',
      'incorrect',
    ),
    twins(
      'a producer of unknown origin whose record a function passes on',
      (inside) => `const traced = async (record) => ({ topic: record.topic, messages: record.messages });
export async function run({ producer }, value) {
const record = { topic: 't', messages: [{ value }] };
${commits('tx.send(await traced(record))')(inside)} }`,
      'await tx.commit();',
      '',
    ),
    twins(
      'an optional producer that a callback captures',
      (inside) => `import { later } from 'scheduler';
${KAFKAJS}
export async function start(isOn, messages) {
  const producer = isOn ? make() : undefined;
  await producer?.connect();
  later(async () => { if (producer) { ${commits(SEND)(inside)} } });
}`,
      'await tx.commit();',
      '',
    ),
  ]);
});

describe('no-abortable-handling-around-abort', () => {
  itTellsApart('no-abortable-handling-around-abort', [
    twins(
      "a second abort on a type of the file's own that spells the Kafka API",
      (
        handler,
      ) => `interface Unit { send(r: { topic: string; messages: object[] }): Promise<void>; sendOffsets(o: object): Promise<void>; commit(): Promise<void>; abort(): Promise<void> }
export async function run(source: { transaction(): Promise<Unit> }, job: (unit: Unit) => Promise<void>) {
  const tx = await source.transaction();
  try { await job(tx); } catch (e) {
    try { await tx.abort(); } catch (again) { ${handler} } ${HERE}
    throw e;
  }
  await tx.commit();
}`,
      ABORT,
      'console.warn(again);',
    ),
  ]);
});
