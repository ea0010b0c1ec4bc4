/* Buffers and queues that another entry point fills, and work that is new in each round. */
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { IS_EXHAUSTIVE } from '../../../../harness/thoroughness.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const PUBLISHER = `${KAFKAJS}
import express from 'express'; import { setTimeout as sleep } from 'node:timers/promises'; import { rm } from 'node:fs/promises';
let producer = make();
await producer.connect();
async function publish(messages) { ${transaction()} }
async function replace() { await producer.disconnect(); producer = make(); await producer.connect(); }`;
const SWALLOWED = ['require-application-recoverable-path'];
const REPLAY = ['no-replay-after-commit'];

const rulesFor = (code: string): string[] => rulesIn(`${PUBLISHER}\n${code}`, 'app.js');

/**
 * Expects that a program is correct if its `HANDLE` replaces the producer, and swallows the error if it logs.
 */
function expectNewWork(code: string): void {
  expect.soft(rulesFor(code.replace('HANDLE', 'await replace();'))).toEqual([]);
  expect.soft(rulesFor(code.replace('HANDLE', 'console.error(error);'))).toEqual(SWALLOWED);
}

const BUFFERS = [
  ['[]', 'S.push(item)', 'if (S.length === 0) return; await publish(S.splice(0));'],
  ['[]', 'S.push(item)', 'const batch = S; S = []; if (batch.length > 0) await publish(batch);'],
  ['[]', 'S = [...S, item]', 'if (!S.length) return; const batch = S; S = []; await publish(batch);'],
  ['[]', 'S.push(item)', 'const batch = S.slice(); S.length = 0; if (batch.length) await publish(batch);'],
  ['[]', 'S.push(item)', 'if (S.length) try { await publish([S[0]]); } finally { S.shift(); }'],
  ["[{ value: 'hello' }]", 'S.unshift(item)', 'const next = S.pop(); if (next) await publish([next]);'],
  ['new Set()', 'S.add(item)', 'if (!S.size) return; const batch = [...S]; S.clear(); await publish(batch);'],
  ['new Set()', 'S.add(item)', 'const [next] = S; if (!next) return; S.delete(next); await publish([next]);'],
  [
    'new Map()',
    'S.set(item.key, item)',
    'const batch = [...S.values()]; S.clear(); if (batch.length) await publish(batch);',
  ],
  [
    'new Map()',
    'S.set(item.key, item)',
    'const old = S; S = new Map(); if (old.size) await publish(Array.from(old, ([key, value]) => ({ key, value })));',
  ],
  [
    'new Map()',
    'S.set(item.key, item)',
    'for (const [key, value] of S) { S.delete(key); await publish([value]); }',
  ],
  [
    '{}',
    'S[item.key] = item',
    'const batch = Object.values(S); S = {}; if (batch.length) await publish(batch);',
  ],
  [
    '{}',
    'S[item.key] = item',
    'const old = S; S = {}; if (Object.keys(old).length) await publish([{ value: JSON.stringify(old) }]);',
  ],
  ['null', 'S = item', 'if (S === null) return; const latest = S; S = null; await publish([latest]);'],
  ['0', 'S++', 'if (S > 0) try { await publish([{ value: String(S) }]); } finally { S = 0; }'],
] as const;

describe.each(BUFFERS)('state that starts as %s, gets %s and is drained by %s', (initial, add, drain) => {
  const row = BUFFERS.findIndex((buffer) => buffer[2] === drain);
  /** Unless the run is exhaustive, each buffer is tested in one of the three places. */
  const isSampled = (place: number): boolean => IS_EXHAUSTIVE || row % 3 === place;

  it.runIf(isSampled(0))('in a variable that a route fills and a loop drains', () => {
    expectNewWork(`let S = ${initial};
express().post('/', ({ body: item }, response) => { ${add}; response.send('ok'); });
async function drain() { ${drain} }
while (true) { await sleep(100); try { await drain(); } catch (error) { HANDLE } }`);
  });

  it.runIf(isSampled(1))('in a field that a method fills and a timer drains', () => {
    expectNewWork(
      `export class Batcher {
  constructor() { S = ${initial}; }
  add(item) { ${add}; }
  async drain() { ${drain} }
  async tick() { try { await this.drain(); } catch (error) { HANDLE } setTimeout(() => this.tick(), 100); }
}`.replaceAll(/\bS\b/g, 'this.state'),
    );
  });

  it.runIf(isSampled(2))('in an object that a consumer fills', () => {
    expectNewWork(
      `async function main() {
  const box = { state: ${initial} };
  await kafka.consumer({ groupId: 'g' }).run({ eachMessage: async ({ message: item }) => { ${add}; } });
  const drain = async () => { ${drain} };
  for (;;) { await sleep(100); try { await drain(); } catch (error) { HANDLE } }
}
await main();`.replaceAll(/\bS\b/g, 'box.state'),
    );
  });
});

const BEAT = 'await publish([{ key: process.env.HOST, value: String(Date.now()) }]);';

it.each([
  [
    'a heartbeat in a loop',
    `for (;;) { try { ${BEAT} } catch (error) { HANDLE } await rm('lock').catch(console.warn); }`,
  ],
  [
    'a heartbeat that continues',
    `for (;;) { await sleep(9); try { ${BEAT} } catch (error) { HANDLE continue; } console.log('sent'); }`,
  ],
  [
    'a heartbeat on a timer',
    `export async function beat() { try { ${BEAT} } catch (error) { HANDLE } setTimeout(beat, 100); }`,
  ],
  [
    'a queue of tasks',
    `const tasks = []; export async function add(messages) { tasks.push(() => publish(messages));
    while (tasks.length) { try { await tasks.shift()(); } catch (error) { HANDLE } } }`,
  ],
  [
    'a map of jobs',
    `const jobs = new Map(); export async function add(id, messages) { jobs.set(id, messages);
    while (jobs.size) { const [key, job] = jobs.entries().next().value; jobs.delete(key); try { await publish(job); } catch (error) { HANDLE } } }`,
  ],
  [
    'a spliced queue',
    `const jobs = []; export async function add(messages) { jobs.push({ messages });
    while (jobs.length) { const [job] = jobs.splice(0, 1); try { await publish(job.messages); } catch (error) { HANDLE } } }`,
  ],
  [
    'a set of jobs',
    `const jobs = new Set(); export async function add(messages) { jobs.add({ messages });
    while (jobs.size) { const [job] = jobs; jobs.delete(job); try { await publish(job.messages); } catch (error) { HANDLE } } }`,
  ],
])('%s is no retry', (_name, code) => {
  expectNewWork(code);
});

it.each([
  'try { await publish(jobs); jobs.length = 0; } catch { await replace(); }',
  'try { await publish([jobs[0]]); jobs.shift(); } catch { await replace(); }',
  'const job = jobs.shift(); try { await publish([job]); } catch { jobs.unshift(job); await replace(); }',
  'const batch = jobs; jobs = []; try { await publish(batch); } catch { await replace(); await publish(batch); }',
  'const batch = jobs; jobs = []; try { await publish(batch); } catch { jobs = batch; await replace(); }',
  `for (;;) { try { ${BEAT} break; } catch { await replace(); } }`,
])('still reports the replay in %s', (round) => {
  expect(
    rulesFor(
      `let jobs = []; export const add = (job) => jobs.push(job); for (;;) { await sleep(9); ${round} }`,
    ),
  ).toEqual(REPLAY);
});

it('keeps a flag known that only a failure clears', () => {
  expect(
    rulesFor(`let isHealthy = true; export function markHealthy() { isHealthy = true; }
for (;;) {
  const value = await sleep(9);
  if (!isHealthy) { await replace(); isHealthy = true; }
  try { await publish([{ value }]); } catch { isHealthy = false; }
}`),
  ).toEqual([]);
});

it('follows an error through a dispatcher', () => {
  expectNewWork(`const jobs = []; export const add = (job) => jobs.push(job);
async function dispatch(kind, error) {
  if (kind === 'start') return dispatch('flush');
  if (kind === 'flush') return publish(jobs.splice(0)).catch((failure) => dispatch('failed', failure));
  HANDLE
}
export const start = () => dispatch('start');`);
});

it('reports an error that the limit on recursion cuts off', () => {
  expect(
    rulesFor(`export async function start(messages) {
  let phase = 'start';
  async function step() {
    if (phase === 'failed') return;
    if (phase === 'start') phase = 'flush';
    else try { return await publish(messages); } catch { phase = 'failed'; }
    await step();
  }
  await step();
}`),
  ).toEqual(['require-complete-analysis']);
});

it.each([
  ['finally', ['no-defunct-producer-reuse']],
  ['then', ['no-blocked-publisher']],
])('finds a shared promise cleared in the next call only if %s() has run', (method, rules) => {
  expect(
    rulesFor(`let running;
express().post('/', (request) => (running ??= publish(request.body).${method}(() => { running = undefined; })));`),
  ).toEqual(rules);
});

it('does not spend the budget on the consumers between two transactions', () => {
  const cases = [1, 2, 3, 4, 5, 6, 7, 8].map((topic) => `case ${topic}: await toggle('t${topic}'); break;`);

  expectNewWork(`const consumers = new Map();
async function toggle(groupId) {
  if (consumers.has(groupId)) { await consumers.get(groupId).disconnect(); consumers.delete(groupId); }
  else { consumers.set(groupId, kafka.consumer({ groupId })); await consumers.get(groupId).connect(); }
}
for await (const command of process.stdin) {
  switch (command) { ${cases.join(' ')} default: try { await publish(command); } catch (error) { HANDLE } }
}`);
});

it("finds the producer in a factory's state object", () => {
  expect(
    rulesFor(`export function create() {
  const state = { client: null };
  return { async append(messages) {
    if (!state.client) { state.client = make(); await state.client.connect(); }
    try { ${transaction(undefined, 'state.client')} }
    catch (error) { if (error.type === 'INVALID_PRODUCER_EPOCH') state.client = null; throw error; }
  } };
}`),
  ).toEqual(SWALLOWED);
});

it.each([
  ['rows.length', 'rows.slice(0, 9)', 'rows.splice(0, 9);'],
  ['true', '[rows[0]]', 'rows.shift();'],
  ['true', '[cursor.current]', 'await cursor.advance();'],
  ['!row.sentAt', '[{ value: row.text, key: Date.now() }]', 'await row.update({ sentAt: 1 });'],
  ['!row.sentAt', '[{ value: row.text }]', 'row.sentAt = await db.now();'],
  ['await db.isPending(row.id)', 'rows', 'await db.markSent(row.id);'],
])('reports the replay in while (%s) of %s if only a success runs %s', (test, records, advance) => {
  expect(
    rulesFor(`export async function relay(rows, row, cursor, db) {
  while (${test}) { try { await publish(${records}); ${advance} } catch { await replace(); } }
}`),
  ).toEqual(REPLAY);
});

it.each([
  ['await registry.touch(node.id);', '', []],
  ['await registry.pause(signal);', '', []],
  ['node.lastBeat = Date.now();', '', []],
  ['', 'await node.refresh();', []],
])('sees no replay in a heartbeat without a clock that also runs %s%s', (onSuccess, always, rules) => {
  expect(
    rulesFor(`export async function beat(node, registry, signal) {
  while (!signal.aborted) {
    try { await publish([{ value: node.id }]); ${onSuccess} } catch { await replace(); }
    ${always}
  }
}`),
  ).toEqual(rules);
});

it.each([
  ['if (++job.attempts >= 3) jobs.shift();', REPLAY],
  ['if (job.isLast) jobs.length = 0; else jobs.shift();', []],
  ['if (job.isUrgent) console.warn(job); jobs.shift();', []],
])('judges each path of a handler that runs %s', (removal, rules) => {
  expect(
    rulesFor(`const jobs = []; export const add = (job) => jobs.push(job);
export async function flush() {
  while (jobs.length) {
    const job = jobs[0];
    try { await publish(job.messages); jobs.shift(); } catch { await replace(); ${removal} }
  }
}`),
  ).toEqual(rules);
});

it.each([
  ['jobs.unshift(...batch);', SWALLOWED],
  ['jobs = [...batch, ...jobs];', SWALLOWED],
  ['jobs = batch.concat(jobs);', SWALLOWED],
  ['jobs.unshift(...batch); health.isOk = false;', []],
])('does not take a batch that is put back for a recovery: %s', (handler, rules) => {
  expect(
    rulesFor(`let jobs = []; export const add = (job) => jobs.push(job), health = { isOk: true };
export function clear() { jobs = []; }
export async function flush() {
  const batch = jobs.splice(0);
  try { await publish(batch); } catch { ${handler} }
}`),
  ).toEqual(rules);
});

it.each([
  ['lease.isHeld()', 'Date.now()', 'await lease.extend();', ''],
  ['!lease.isLost', 'Date.now()', 'await lease.sleep(1000);', ''],
  ['true', "'alive'", 'node.touch();', 'await sleep(1000);'],
  [
    'lease.isHeld()',
    "'alive'",
    'await lease.extend();',
    'await new Promise((done) => setTimeout(done, 1000));',
  ],
])('accepts a heartbeat in while (%s) of %s if only a success runs %s', (test, value, onSuccess, pause) => {
  expect(
    rulesFor(`import { setTimeout as sleep } from 'node:timers/promises';
export async function beat(node, lease) {
  while (${test}) {
    try { await publish([{ key: node.id, value: ${value} }]); ${onSuccess} } catch { await replace(); }
    ${pause}
  }
}`),
  ).toEqual([]);
});
