/* Two runners with one transactional id. */
import { expect, it } from 'vitest';
import { TestProject } from '../../harness/linted-project.ts';
import { runnerSource } from '../../harness/runner/runners.ts';

const HEAD = `import express from 'express'; import { Kafka } from 'kafkajs'; import { createTransactionRunner } from './runner.js';
const kafka = new Kafka({ brokers: [process.env.BROKER] }); const send = (tx) => tx.send({ topic: 'orders', messages });
const create = (transactionalId, client = kafka) => createTransactionRunner(() => client.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 }));
`;
const inline =
  "createTransactionRunner(() => kafka.producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 }))";
const route = (runner: string): string => `express().post('/', async () => { await ${runner}.run(send); });`;

/** The lines of main.js that are reported, counted from the end of the head. */
function reportedLines(main: string, others: Record<string, string> = {}): (number | string)[] {
  const files = Object.entries({ 'main.js': main, ...others }).map(
    ([name, text]) => [name, HEAD + text] as const,
  );
  return new TestProject({ 'runner.ts': runnerSource('kafkajs'), ...Object.fromEntries(files) })
    .messages('main.js')
    .map(({ line, message }) => (message.includes('keep fencing each other') ? line - 3 : message));
}

it.each([
  ['for two routes', `const a = ${inline};\nconst b = ${inline};\n${route('a')} ${route('b')}`],
  ['only exported', `export const a = create('a');\nexport const b = create('a');`],
  [
    'closed at shutdown',
    `const a = create('a');\nconst b = create('a');\n${route('a')} ${route('b')} process.on('SIGTERM', () => Promise.all([a.close(), b.close()]));`,
  ],
  [
    'in one function',
    `export async function main() { const a = create('a');\nconst b = create('a');\nawait a.run(send); await b.run(send); await a.close(); await b.close(); }`,
  ],
  [
    'in two classes',
    `export class A { runner = ${inline}; publish() { return this.runner.run(send); } }\nexport class B { runner = ${inline}; publish() { return this.runner.run(send); } }`,
  ],
  [
    'from two clients of one cluster',
    `export const a = create('a');\nexport const b = create('a', new Kafka({ clientId: 'b', brokers: [process.env.BROKER] }));`,
  ],
])('the second is reported if they are %s', (_, main) => {
  expect(reportedLines(main)).toEqual([2]);
});

it.each([
  ['with different ids', `export const a = create('a'); export const b = create('b');`],
  [
    'with ids that are not constant',
    `export const a = create(idOf('a')); export const b = create(idOf('b'));`,
  ],
  [
    'on different clusters',
    `export const a = create('a'); export const b = create('a', new Kafka({ brokers: [process.env.STANDBY] }));`,
  ],
  ['of which a condition picks one', `const a = process.env.TLS ? ${inline} : ${inline}; ${route('a')}`],
  [
    'of which the first call makes the only one',
    `let a; const get = () => (a ??= create('a')); export async function publish() { await get().run(send); await get().run(send); }`,
  ],
  [
    'one after the other',
    `const a = create('a'); await a.run(send); await a.close(); const b = create('a'); await b.run(send); await b.close();`,
  ],
  [
    'of which one replaces the other',
    `let a = ${inline}; ${route('a')} export async function restart() { await a.run(send); await a.close(); a = ${inline}; await a.run(send); }`,
  ],
  [
    'of a class that is exported and used',
    `export class A { runner = create('a'); publish() { return this.runner.run(send); } } export const a = new A();`,
  ],
  [
    'of two ways to start',
    `function start() { const a = create('a'); ${route('a')} } export const dev = () => start(); export const prod = () => start();`,
  ],
])('runners %s are clean', (_, main) => {
  expect(reportedLines(main)).toEqual([]);
});

it('runners of two files are reported where both run', () => {
  const main = `import { a } from './a.js'; import { b } from './b.js'; ${route('a')}\n${route('b')}`;

  expect(
    reportedLines(main, { 'a.js': `export const a = create('a');`, 'b.js': `export const b = create('a');` }),
  ).toEqual([2]);
});

it('runners of one file are not reported again in its importers', () => {
  const main = `import { a, b } from './both.js'; ${route('a')} ${route('b')}`;

  expect(reportedLines(main, { 'both.js': `export const a = create('a'), b = create('a');` })).toEqual([]);
});
