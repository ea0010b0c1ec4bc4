/* `no-unrecovered-producer` warns whatever a handler does, unless it sees a recovery. */
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { NEW_PRODUCER, TestProject, type Files } from '../../../../harness/linted-project.ts';

const RULE = 'no-unrecovered-producer';
const REMEDY =
  'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.';

const projectOf = (code: string, others: Files = {}): TestProject =>
  new TestProject({ 'bus.js': code, ...others }, plugin.configs.strict);
const rulesIn = (code: string, others?: Files, settings = {}): string[] =>
  projectOf(code, others).lint('bus.js', settings);
const textsIn = (code: string): string[] =>
  projectOf(code)
    .messages('bus.js')
    .map(({ line, message }) => `${line}: ${message}`);

const publisher = (handler: string, rest = ''): string => `import { Kafka } from 'kafkajs';
import { EventEmitter } from 'node:events';
import { alerts, restartApplication } from 'operations';
export const events = new EventEmitter(), health = { isReady: true }, failed = [];
const create = () => ${NEW_PRODUCER};
let producer = create();
export async function publish(record) {
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send(record);
    await tx.commit();
    return true;
  } catch (error) {
    if (tx?.isActive()) await tx.abort().catch(console.error);
    ${handler}
  }
}
${rest}`;

describe.each([
  ['health.isReady = false;', 'health.isReady = false'],
  ['failed.push({ record, error });', 'failed.push({ record, error })'],
  ['await alerts.post(error);', 'alerts.post(error)'],
])('a handler with `%s`', (reaction, named) => {
  it.each([
    ['throw error;', 12],
    ['return false;', 14],
    ['', 14],
  ])('and then `%s` gets a warning that names it', (ending, line) => {
    expect(textsIn(publisher(`${reaction} ${ending}`))).toEqual([
      `${line}: A failed commit can leave \`producer\` unusable, and no recovery was found, unless \`${named}\` (line 16) leads to one. ${REMEDY}`,
    ]);
  });

  it.each(['process.exit(1);', 'await producer.disconnect(); producer = create();', 'restartApplication();'])(
    'and then `%s` gets none',
    (recovery) => {
      expect(rulesIn(publisher(`${reaction} ${recovery} throw error;`))).toEqual([]);
    },
  );
});

it('accepts a function of the project that the setting `surface` lists', () => {
  const code = publisher('failProbe(); throw error;', 'function failProbe() { health.isReady = false; }');

  expect(rulesIn(code)).toEqual([RULE]);
  expect(rulesIn(code, {}, { surface: ['failProbe'] })).toEqual([]);
});

it('warns of a failed send, if only a failed commit exits', () => {
  const code = `import { Kafka } from 'kafkajs';
const producer = ${NEW_PRODUCER};
export async function publish(record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
  } catch (error) {
    await tx.abort().catch(() => process.exit(1));
    throw error;
  }
  await tx.commit().catch(() => process.exit(1));
}`;

  expect(textsIn(code)).toEqual([
    `6: A failed send can leave \`producer\` unusable, and no recovery was found. ${REMEDY}`,
  ]);
});

it('warns of a commit that is called through promisify()', () => {
  const code = `import Kafka from 'node-rdkafka';
import { promisify } from 'node:util';
const producer = new Kafka.Producer({ 'transactional.id': 'orders-0' });
const begin = promisify(producer.beginTransaction.bind(producer));
const commit = promisify(producer.commitTransaction.bind(producer));
export async function publish() {
  await begin();
  await commit(5000);
}`;

  expect(rulesIn(code)).toContain(RULE);
});

it('tells a timer to skip ticks', () => {
  const code = publisher(
    'await alerts.post(error);',
    'setInterval(() => publish(failed.shift()), 100);',
  ).replace('export async function', 'async function');
  const rules = { [`kafka-transactions/${RULE}`]: 'warn' } as const;
  const project = new TestProject({ 'bus.js': code }, { ...plugin.configs.strict, rules });

  expect(project.messages('bus.js').map(({ message }) => message)).toEqual([
    'A failed commit can leave `producer` unusable, and no recovery was found, unless `alerts.post(error)` (line 16) leads to one. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. Skip timer ticks during a run.',
  ]);
});

describe('a failure event', () => {
  const EMIT = "events.emit('broken', error); throw error;";

  it.each([
    ["events.on('broken', (error) => alerts.post(error));", [RULE]],
    ["events.on('stopped', () => process.exit(1));", [RULE]],
    ["events.on('broken', () => process.exit(1));", []],
    ["events.on('broken', () => { producer = create(); });", []],
    ["events.on('broken', renew); function renew() { producer = create(); }", []],
    ["events.on('broken', () => events.emit('fatal')); events.on('fatal', () => process.exit(1));", []],
  ])('with the listener `%s`', (listener, rules) => {
    expect(rulesIn(publisher(EMIT, listener))).toEqual(rules);
  });

  it.each([
    ["events.on('broken', console.error);", [RULE]],
    ["events.once('broken', () => process.exit(1));", []],
    ["import { once } from 'node:events'; await once(events, 'broken'); process.exit(1);", []],
  ])('with an importer that has `%s`', (listener, rules) => {
    const main = `import { events } from './bus.js'; ${listener}`;

    expect(rulesIn(publisher(EMIT), { 'main.js': main })).toEqual(rules);
  });
});

describe('the next call', () => {
  const guarded = (guard: string): string => `import { Kafka } from 'kafkajs';
const create = () => ${NEW_PRODUCER};
let producer = create();
export let isBroken = false;
export async function publish(record) {
  ${guard}
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    isBroken = true;
    if (tx?.isActive()) await tx.abort().catch(console.error);
    throw error;
  }
}`;

  it.each([
    ['if (isBroken) { await producer.disconnect(); producer = create(); isBroken = false; }', []],
    ["if (isBroken) throw new Error('Stopped');", []],
    ["if (isBroken) console.warn('Trying again');", [RULE]],
  ])('starts with `%s`', (guard, rules) => {
    expect(rulesIn(guarded(guard))).toEqual(rules);
  });
});

it.each([
  ['Writable', '_write', []],
  ['Writable', 'save', [RULE]],
])('in a %s, judges the error of %s()', (base, method, rules) => {
  const code = `import { ${base} } from 'node:stream';
import { Kafka } from 'kafkajs';
export class Sink extends ${base} {
  producer = ${NEW_PRODUCER};
  async ${method}(record, encoding, callback) {
    let tx;
    try {
      tx = await this.producer.transaction();
      await tx.send(record);
      await tx.commit();
      callback();
    } catch (error) {
      if (tx?.isActive()) await tx.abort().catch(console.error);
      callback(error);
    }
  }
}`;

  expect(rulesIn(code)).toEqual(rules);
});

it.each([
  ['an unknown caller passes to the constructor', ''],
  ['a container injects', '@Injectable()'],
])('warns of a producer that %s', (_name, decorator) => {
  const code = `import { Inject, Injectable } from '@nestjs/common';
import type { Producer, ProducerRecord } from 'kafkajs';
${decorator}
export class Bus {
  constructor(@Inject('PRODUCER') private readonly producer: Producer) {}
  async publish(record: ProducerRecord) {
    const tx = await this.producer.transaction();
    try {
      await tx.send(record);
    } catch (error) {
      await tx.abort().catch(console.error);
      throw error;
    }
    await tx.commit();
  }
}`;

  expect(new TestProject({ 'bus.ts': code }, plugin.configs.strict).lint('bus.ts')).toEqual([RULE]);
});
