import { describe, expect, it } from 'vitest';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { lint } from '../../../../harness/lint.ts';
import { SERVICE_PRELUDE } from '../../../../harness/programs/kafkajs.ts';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

it('reports once an abort that can follow both a failed commit and a failed abort', () => {
  const code = kafkajs(`
export async function relay(records) {
  const transaction = await producer.transaction();
  try {
    if (records.length === 0) return await transaction.abort();
    await transaction.send({ topic: 'orders', messages: records });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}`);

  expect(lint(code, 'relay.js')).toMatchObject([{ line: 9, rule: 'no-abort-after-commit' }]);
});

describe('a guarded abort after a successful commit, and a close', () => {
  const script = (status: string) => `${KAFKAJS}
export async function seed(messages, response) {
  const producer = make();
  await producer.connect();
  const tx = await producer.transaction();
  try { await tx.send({ topic: 't', messages }); await tx.commit(); await audit(messages); }
  catch (error) { ${ABORT} ${status} } ${HERE}
  finally { await producer.disconnect(); }
}`;

  itTellsApart('no-abort-after-commit', [
    twins('no exit code', script, '', 'process.exitCode = 1;'),
    twins('no status', script, 'return false;', "return 'failed';"),
    twins('no response', script, 'console.error(error);', 'response.sendStatus(503);'),
  ]);
});

describe('a flag', () => {
  const program = (isStale: string) => `${SERVICE_PRELUDE}
let isStale = false;
export async function publish(messages) {
  if (isStale) { producer = make(); await producer.connect(); isStale = false; }
  let tx;
  try { tx = await producer.transaction(); await tx.send({ topic: 't', messages }); await tx.commit(); }
  catch (error) { await tx?.abort().catch(console.warn); isStale = ${isStale}; throw error; } ${HERE}
}`;
  itTellsApart('no-abort-after-commit', [twins('one that causes no rebuild', program, 'false', 'true')]);
});

const SEND = "tx.send({ topic: 't', messages })";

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
