/* What the analysis cannot decide must not hide a resend that is one however it is decided. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { exportedFunction } from '../../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const SEND = "tx.send({ topic: 't', messages })";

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
      (test) => exportedFunction(retried(SEND, test)),
      '!/timed out/.test(e.message)',
      'true',
    ),
    twins(
      'a resend that an unknown predicate selects',
      (next) =>
        exportedFunction(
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
        exportedFunction(`const batch = [];
for (let i = 0; i < 9; i++) batch.push({ value: i + ':' + Date.now() });
${retried("tx.send({ topic: 't', messages: batch })", test)}`),
      'false',
      'true',
    ),
    twins(
      'a resend of a value that is encoded for each attempt',
      (test) =>
        exportedFunction(
          retried(sendOf('await schemas.encode(1, input)'), test),
          "import { SchemaRegistry } from '@kafkajs/confluent-schema-registry'; const schemas = new SchemaRegistry({});",
        ),
      'false',
      'true',
    ),
    twins(
      'a resend of a value that is serialised with an inline replacer',
      (test) => exportedFunction(retried(sendOf('JSON.stringify(input, (key, v) => v ?? undefined)'), test)),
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
        (test) => exportedFunction(retried(`${span} () => ${SEND})`, test), imports),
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
      (test) => exportedFunction(retried(SEND, test)),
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
      'main.js': exportedFunction(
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
