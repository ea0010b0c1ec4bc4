import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const SWALLOWED = ['require-application-recoverable-path'];

const WRITE = `${KAFKAJS}
const producer = make();
export async function write(messages) { ${transaction()} }`;

function rulesOfJob(member: string, override: string | undefined, handler: string): string[] {
  const job = `${WRITE}
export default class Job {
  ${member}
  async run() {
    for (;;) {
      const messages = await this.read();
      try { await write(messages); } catch (error) { ${handler} }
    }
  }
}`;
  return new TestProject({
    'job.js': job,
    'timed.js': "import Base from './job.js';\nexport class Timed extends Base {}",
    'clock.js': `import { Timed } from './timed.js';\nexport class Clock extends Timed { ${override ?? ''} }`,
  }).lint('job.js');
}

const PLACEHOLDER = "read() { throw new Error('Override me'); }";
const OVERRIDE = 'read() { return poll(); }';

it('follows the code after a method that only throws, if a subclass overrides it', () => {
  expect(rulesOfJob(PLACEHOLDER, OVERRIDE, 'console.error(error);')).toEqual(SWALLOWED);
  expect(rulesOfJob(PLACEHOLDER, OVERRIDE, 'process.exit(1);')).toEqual([]);
});

it('takes that method to throw if no subclass overrides it', () => {
  expect(rulesOfJob(PLACEHOLDER, undefined, 'console.error(error);')).toEqual([]);
});

it('knownMiss: a placeholder that returns a rejected promise is taken to run', () => {
  const member = "read() { return Promise.reject(new Error('Override me')); }";

  expect(rulesOfJob(member, OVERRIDE, 'console.error(error);')).toEqual([]);
});

it('resolves a class of placeholders to its implementation, like an abstract class', () => {
  const project = new TestProject({
    'sink.ts': "export class Sink {\n  save(messages): Promise<void> { throw new Error('Override me'); }\n}",
    'kafka-sink.ts': `import { Sink } from './sink';
${WRITE}
export class KafkaSink extends Sink { save(messages) { return write(messages); } }`,
    'job.ts': `import { Sink } from './sink';
export async function run(sink: Sink) {
  for (;;) {
    const messages = await poll();
    try { await sink.save(messages); } catch (error) { console.error(error); }
  }
}`,
  });

  expect(project.lint('job.ts')).toEqual(SWALLOWED);
});

it('does not assume that a placeholder returns in a handler, where its override may exit', () => {
  const project = new TestProject({
    'job.js': `${KAFKAJS}
const producer = make();
await producer.connect();
export class Job {
  handleError() { throw new Error('Override me'); }
  async run(record) {
    const tx = await producer.transaction();
    try { await tx.send(record); await tx.commit(); } catch (error) { this.handleError(error); }
  }
}`,
    'orders.js': `import { Job } from './job.js';
class Orders extends Job { handleError() { process.exit(1); } }
await new Orders().run({});`,
  });

  expect(project.lint('job.js')).toEqual([]);
});

const OPEN = ['require-transaction-end'];

/** A transaction that stays open if `call` throws. */
const publishing = (call: string): string => `const tx = await producer.transaction();
const value = ${call};
try { await tx.send({ topic: 't', messages: [{ value }] }); await tx.commit(); } catch { process.exit(1); }`;

describe('a method that only throws, and that one subclass overrides', () => {
  const ENCODERS = `export class Encoder {
  static create() { return new this(); }
  tombstone() { throw new Error('Not supported'); }
}
export class Compacted extends Encoder { tombstone() { return null; } }
export class Plain extends Encoder {}`;

  const rulesWith = (setUp: string): string[] =>
    new TestProject({
      'orders.js': `${KAFKAJS}
const producer = make();
await producer.connect();
${setUp}
export async function publish() { ${publishing('encoder.tombstone()')} }`,
    }).lint('orders.js');

  it.each(['new Encoder()', 'new Plain()'])('runs on `%s`', (creation) => {
    expect(rulesWith(`${ENCODERS} const encoder = ${creation};`)).toEqual(OPEN);
  });

  it.each(['new Compacted()', 'Compacted.create()'])('does not run on `%s`', (creation) => {
    expect(rulesWith(`${ENCODERS} const encoder = ${creation};`)).toEqual([]);
  });
});

it.each([
  ['class Other extends Publisher', []],
  ['class Middle extends Publisher {} class Other extends Middle', []],
  ['class Other extends EventEmitter', OPEN],
  ['class Unrelated {} class Other extends Unrelated', OPEN],
])('takes only the method of a subclass for an override: %s', (other, rules) => {
  const project = new TestProject({
    'orders.js': `${KAFKAJS}
import { EventEmitter } from 'node:events';
const producer = make();
await producer.connect();
export class Publisher {
  serialize() { throw new Error('Not supported'); }
  async publish(event) { ${publishing('this.serialize(event)')} }
}
${other} { serialize(event) { return JSON.stringify(event); } }`,
  });

  expect(project.lint('orders.js')).toEqual(rules);
});

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const make = () => new KafkaJS.Kafka({ 'bootstrap.servers': 'b' }).producer({ 'transactional.id': 't' });`;

const withOverride = (client: string, placeholder: string, body: string): TestProject =>
  new TestProject({
    'publisher.js': `${client}
const producer = make();
await producer.connect();
export class Publisher {
  serialize() { ${placeholder} }
  async publish(event) { ${publishing('this.serialize(event)')} }
}`,
    'orders.js': `import { Publisher } from './publisher.js';
function validate(event) { if (!event.id) throw new Error('Missing id'); }
export class Orders extends Publisher { serialize(event) { ${body} return JSON.stringify(event); } }`,
  });

describe.each([
  ['kafkajs', KAFKAJS],
  ['Confluent', CONFLUENT],
])('an override in another file, with %s', (_, client) => {
  it.each([
    ["if (!event.id) throw new Error('Missing id');", OPEN],
    ['validate(event);', OPEN],
    ['try { validate(event); } finally { count++; }', OPEN],
    ['try { validate(event); } catch { return null; }', []],
    ['try { count++; } finally { count--; }', []],
  ])('is judged in the base class: %s', (body, rules) => {
    const project = withOverride(client, "throw new Error('Override me');", body);

    expect(project.lint('publisher.js')).toEqual(rules);
    expect(project.lint('orders.js')).toEqual([]);
  });

  it.each([
    ['console.error(error);', OPEN],
    ['process.exit(1);', []],
  ])('is judged by a caller that handles its error with `%s`', (handler, rules) => {
    const project = withOverride(client, "throw new Error('Override me');", 'validate(event);');
    project.write({
      'main.js': `import { Orders } from './orders.js';
const orders = new Orders();
export async function place(event) { try { await orders.publish(event); } catch (error) { ${handler} } }`,
    });

    expect(project.lint('publisher.js')).toEqual(rules);
  });
});

it('does not say that a script ends where an override throws', () => {
  const project = withOverride(KAFKAJS, "return '';", "if (!event.id) throw new Error('Missing id');");

  expect(project.lint('orders.js')).toEqual(OPEN);
  expect(project.messages('orders.js')[0]?.message).not.toMatch(/\bscript\b/);
});
