import { expect, it } from 'vitest';
import { messagesOf } from '../../harness/lint.ts';
import { PUBLISHER } from '../../harness/publisher-program.ts';
import { fixesAndSuggestionsOf, messagesFrom } from '../../harness/reports.ts';
import { KAFKAJS, transaction } from '../../harness/twins.ts';

const RULE = 'no-blocked-publisher';

const FLAG = `${PUBLISHER}
let isBusy = false;
async function tick() { if (isBusy) return; isBusy = true; await transact(await next()); isBusy = false; }
setInterval(() => tick().catch(console.error), 1000);`;

const QUEUE = `${PUBLISHER}
import express from 'express';
let tail = Promise.resolve();
express().post('/', (request) => (tail = tail.then(() => transact(request.body))));`;

const CACHE = `${KAFKAJS}
import { Worker } from 'bullmq';
let cached;
async function connect() { const created = make(); await created.connect(); return created; }
new Worker('rows', async ({ data: messages }) => {
  const producer = await (cached ??= connect());
  try { ${transaction()} } catch (error) { cached = undefined; throw error; }
});`;

it.each([
  [
    'a flag',
    FLAG,
    /^After an error from .*, `isBusy` is not reset, so no later call begins a transaction\. Reset it in a `finally`/,
  ],
  [
    'a queue',
    QUEUE,
    /^After an error from .*, the queue `tail` keeps the rejected promise, .* `result.catch/,
  ],
  [
    'a cached promise',
    CACHE,
    /^After an error from `connect\(\)` \(line 6\), `cached` keeps the rejected promise/,
  ],
])('names %s once, and offers no fix', (_, code, message) => {
  expect(messagesFrom(RULE, code)).toEqual([expect.stringMatching(message)]);
  expect(fixesAndSuggestionsOf(code)).toEqual([]);
});

it.each([
  ['recommended', 1],
  ['all', 2],
] as const)('has the severity of the preset %s', (preset, severity) => {
  expect(messagesOf(FLAG, 'relay.js', preset)).toMatchObject([
    { ruleId: `kafka-transactions/${RULE}`, severity },
  ]);
});
