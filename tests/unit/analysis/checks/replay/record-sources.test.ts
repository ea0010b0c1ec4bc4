import {
  ABORT,
  HERE,
  itTellsApart,
  KAFKAJS,
  transaction,
  twins,
  type Twins,
} from '../../../../harness/twins.ts';

const PUBLISHER = `${KAFKAJS}
import { db, registry, sleep } from 'infrastructure';
async function emit(topic, messages) {
  const producer = make();
  try {
    await producer.connect();
    const tx = await producer.transaction();
    try { await tx.send({ topic, messages }); } catch (error) { ${ABORT} throw error; }
    await tx.commit();
  } finally { await producer.disconnect(); }
}
const publish = async (event, topic = 'events') => emit(topic, [{ value: await registry.encode(1, event) }]);`;

const retried = (attempt: string): string => `${PUBLISHER}
const seen = new Set();
async function attempt(job) { ${attempt} }
export async function run(job) {
  ${HERE} for (let count = 0; count < 3; count++) {
    try { return await attempt(job); } catch (error) { console.error(error); }
  }
}`;

const handled = (handler: string): string => `${PUBLISHER}
export async function run(job) {
  try { await publish(job); } catch (error) { ${HERE} ${handler} }
}`;

const caller = (body: string): string => `${PUBLISHER}
export async function run(job, count = 0) { ${HERE} ${body} }`;

const table: Twins[] = [
  twins(
    'an encoded input, unlike a query',
    retried,
    'await publish(await registry.serialize(job));',
    'await publish(await db.pending(job));',
  ),
  twins(
    'a conversion, unlike a measurement',
    retried,
    'await publish(job.toJSON());',
    'await publish([job.id, job.measure()]);',
  ),
  twins(
    'a computation, unlike a synchronous read',
    retried,
    'await publish(db.rowOf(job));',
    'await publish(db.readSync(job));',
  ),
  twins(
    'the first item, unlike the next one',
    retried,
    'await publish(job.items[0]);',
    'await publish(job.items[job.position++]);',
  ),
  twins('a list, unlike a queue', retried, 'await publish(job.slice(1));', 'await publish(job.shift());'),
  twins(
    'a list, unlike a stream',
    retried,
    'for (const item of job) await publish(item);',
    'for await (const item of job) await publish(item);',
  ),
  twins(
    'a cache, unlike a set of attempts',
    retried,
    'if (!seen.has(job.id)) seen.add(job.id); await publish(job);',
    'if (seen.has(job.id)) return; seen.add(job.id); await publish(job);',
  ),
  twins(
    'a validation, unlike a test for a duplicate',
    retried,
    'if (await registry.validate(job)) await publish(job);',
    'if (await db.isUnpublished(job.id)) await publish(job);',
  ),
  twins(
    'a count, unlike a status',
    handled,
    'job.attempts++; await publish(job);',
    "job.status = 'failed'; await publish(job);",
  ),
  twins(
    'a pause, unlike a method of the input',
    handled,
    'await sleep(5); await publish(job);',
    'job.fail(); await publish(job);',
  ),
  twins(
    'the same topic, unlike dead letters',
    handled,
    "await publish(job, 'events');",
    "await publish(job, 'dead');",
    // knownMiss: an argument is not compared with the parameter's default value.
    'incorrect',
  ),
  twins(
    'a test of the connection, unlike one of the records',
    handled,
    'if (await db.ping()) await publish(job);',
    'if (await db.lacks(job.id)) await publish(job);',
  ),
  twins(
    'a copy of a callback, unlike another',
    (field) =>
      caller(
        `try { await publish(job.map((row) => row.id)); } catch { await publish(job.map((row) => row.${field})); }`,
      ),
    'id',
    'name',
  ),
  twins(
    'a loop that a success ends, unlike a heartbeat',
    (end) =>
      caller(
        `let isSent = false; while (!isSent) try { await publish(job); ${end} } catch { await sleep(1); }`,
      ),
    'isSent = true;',
    'await sleep(9);',
  ),
  twins(
    'a recursion, unlike one that also follows a success',
    (next) =>
      caller(
        `try { await publish(job); } catch (error) { if (count > 2) throw error; return run(job, count + 1); } ${next}`,
      ),
    '',
    'return run(job);',
  ),
  twins(
    'a retry whose new producer has its settings asserted',
    (next) => `${KAFKAJS}
let producer = make();
await producer.connect();
function assertValid(condition) { if (!condition) throw new Error('invalid'); }
async function publish(messages) {
  try { ${transaction()} } catch (error) { assertValid(process.env.BROKERS); producer = make(); await producer.connect(); throw error; }
}
export async function run(job, other) { ${HERE} try { await publish(job); } catch { await publish(${next}); } }`,
    'job',
    'other',
  ),
  ...[
    'return registry.encode(1, await db.pending(job));',
    'return db.pending(job);',
    'return JSON.stringify([job, await db.claimPending()]);',
  ].map((query) =>
    twins(
      `a helper that encodes, unlike one with the same name and \`${query}\``,
      (body) => `${retried('await publish(await serializeJob(job));')}
async function serializeJob(job) { ${body} }`,
      'await registry.connect(); return registry.encode(1, job);',
      query,
    ),
  ),
  twins(
    "protobuf's encoder, unlike a query builder",
    (body) => `${retried('await publish(await serializeJob(job));')}
async function serializeJob(job) { ${body} }`,
    'return registry.Job.encode(job).finish();',
    "return db.table('outbox').where(job).returning('*');",
  ),
  // knownMiss: a look-up of the schema under another name cannot be told from one that fetches the work.
  twins(
    'an encoder that looks up its schema, unlike one that looks up the work',
    (body) => `${retried('await publish(await serializeJob(job));')}
async function serializeJob(job) { ${body} }`,
    "return registry.encode(await db.idFor('jobs'), job).finish();",
    'return registry.encode(1, await db.pending(job)).finish();',
    'incorrect',
  ),
  twins(
    'a retry library around an encoder with a look-up',
    (call) => `${PUBLISHER}
import pRetry from 'p-retry';
async function serializeJob(job) { return registry.encode(await db.idFor(job.type), job); }
const attempt = async (job) => emit('jobs', [{ value: await ${call}(job) }]);
export const run = (job) => ${HERE} pRetry(() => attempt(job), { retries: 3 });`,
    'serializeJob',
    'db.pending',
  ),
  // knownMiss: a look-up that only adds to the input cannot be told from one that fetches the work.
  twins(
    'an input with data from a query',
    retried,
    'await publish([job, await db.ownerOf(job)]);',
    'await publish([job, await db.pending(job)]);',
    'incorrect',
  ),
];

itTellsApart('no-replay-after-commit', table, ['no-futile-retry']);
