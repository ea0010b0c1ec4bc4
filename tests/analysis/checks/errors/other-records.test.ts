/* Ordinary code that resembles a replay, each beside a real one. */
import { expect, it } from 'vitest';
import { TestProject } from '../../project/project.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../twins.js';

const PUBLISHER = `${KAFKAJS}
export async function publish(event) {
  const producer = make();
  try {
    await producer.connect();
    ${transaction("await tx.send({ topic: 't', messages: [{ value: JSON.stringify(event) }] });")}
  } finally { await producer.disconnect(); }
}`;

const caller = (body: string): string => `${PUBLISHER}
import { db } from 'infrastructure';
export async function run(job) { ${HERE} ${body} }`;

const afterChange = (change: string): string =>
  caller(`try { await publish(job); } catch { ${change}; await publish(job); }`);

const pooled =
  (create: string, producer: string) =>
  (requeue: string): string => `${KAFKAJS}
const idle = [];
async function open() { const producer = make(); await producer.connect(); return producer; }
async function publish(messages) {
  const slot = idle.pop() ?? ${create};
  try {
    ${transaction(undefined, producer)}
    idle.push(slot);
  } catch (error) { await ${producer}.disconnect(); throw error; }
}
export async function run(batches) {
  const queue = [...batches];
  ${HERE} while (queue.length > 0) { const batch = queue.shift(); try { await publish(batch); } catch { ${requeue} } }
}`;

const timer = (body: string): string => caller(`const beat = async () => { ${body} }; await beat();`);
const RETRY_BY_TIMER = 'try { await publish(job.text); } catch { setTimeout(beat, 10); }';

itTellsApart(
  'no-replay-after-commit',
  [
    twins(
      'a requeued batch, unlike a pooled producer',
      pooled('await open()', 'slot'),
      'queue.push(batch);',
      '',
    ),
    twins(
      'a requeued batch, unlike a pooled wrapper',
      pooled('{ producer: await open() }', 'slot.producer'),
      'queue.push(batch);',
      '',
    ),
    ...[
      'try { await publish(job.text); } catch {} setTimeout(beat, 60_000);',
      'try { await publish(job.text); } catch {} finally { setTimeout(beat, 60_000); }',
      'return publish(job.text).catch(console.error).then(() => setTimeout(() => beat(), 60_000));',
    ].map((beat) => twins(`a retry by timer, unlike \`${beat}\``, timer, RETRY_BY_TIMER, beat)),
    twins(
      'a timer whose input only a success changes, unlike a heartbeat',
      (change) => timer(`try { await publish(job.text); ${change} } catch {} setTimeout(beat, 60_000);`),
      'await job.advance();',
      'await db.touch();',
    ),
    twins(
      'fields that were copied once, unlike those copied after a method call',
      (second) =>
        caller(
          `const event = { state: job.state }; try { await publish(event); } catch { job.markFailed(); await publish(${second}); }`,
        ),
      'event',
      '{ state: job.state }',
    ),
    twins(
      "a method of another part, unlike one of the fields' owner",
      (receiver) =>
        caller(
          `const audit = () => publish({ state: job.state }); try { await audit(); } catch { ${receiver}.update(); await audit(); }`,
        ),
      'job.lease',
      'job',
    ),
    twins(
      "a job's data after a method call, unlike its state",
      (field) =>
        caller(
          `const send = () => publish(job.${field}); try { await send(); } catch { await job.save(); await send(); }`,
        ),
      'data',
      'state',
    ),
    twins(
      'counted attempts that save their row, unlike a second event',
      (calls) => caller(`const send = () => publish({ total: job.total }); ${calls}`),
      'for (let n = 0; n < 3; n++) try { return await send(); } catch { await job.save(); }',
      'try { await send(); } catch { await job.refund(); await send(); }',
    ),
    // knownMiss: the timer also runs after a success, and the flag that then stops it is not considered.
    twins(
      'a timer that stops once it has sent, unlike a heartbeat',
      (test) =>
        `let isSent = false; ${timer(`${test} try { await publish(job.text); isSent = true; } catch {} setTimeout(beat, 10);`)}`,
      'if (isSent) return;',
      '',
      'incorrect',
    ),
    ...['(job.attempts ?? 0) + 1', '1 + (job.attempts || 0)', 'job.attempts - 1'].map((count) =>
      twins(
        `\`${count}\`, unlike a reversal`,
        afterChange,
        `job.attempts = ${count}`,
        'job.sum = job.sum * -1',
      ),
    ),
    twins(
      'a function from a retry factory, unlike one that runs once',
      (handler) => `${PUBLISHER}
const wrap = (task) => async (...args) => { try { await task(...args); } catch (error) { ${handler} } };
export async function run(job) { ${HERE} await wrap(() => publish(job))(); }`,
      'await task(...args);',
      'throw error;',
    ),
  ],
  ['no-futile-retry'],
);

const reportsOn = (files: Record<string, string>): string[] =>
  new TestProject({ 'bus.js': PUBLISHER, ...files }).lint('app.js');

it("accepts a status that follows an error's message in another file", () => {
  const app = `import { publish } from './bus.js';
const note = (job, text) => publish({ id: job.id, text }).catch(console.error);
export async function run(job) {
  try { await job.work(); await note(job, 'done'); } catch (error) {
    await note(job, error.message);
    await note(job, 'giving up');
  }
}`;

  expect(reportsOn({ 'app.js': app })).toEqual([]);
});

it.each([
  ['({ id: poll.id })', true],
  ['({ id: String(poll.id), votes: poll.votes.map((vote) => vote.id), at: new Date().toISOString() })', true],
  ['envelope(poll)', true],
  ['db.get(poll.id)', false],
  ['poll.votes.splice(0, 10)', false],
  ['({ id: poll.id, total })', false],
  ['totals[poll.id]', false],
  // knownFalse: only a read of a field counts as a use of a constant's state.
  ['({ id: poll.id, ...totals })', true],
])('judges a mapper that is named like a query by its body, `%s`', (body, isReplay) => {
  const files = {
    'events.js': `import db from 'db';
let total = 0;
const totals = {};
export const count = (id) => { totals[id] = ++total; };
const envelope = (data) => ({ data });
export const pollEvent = (poll) => ${body};`,
    'app.js': `import { publish } from './bus.js'; import { pollEvent } from './events.js';
export async function close(poll) {
  for (let n = 0; n < 3; n++) try { return await publish(pollEvent(poll)); } catch (error) { console.error(error); }
}`,
  };

  expect(reportsOn(files)).toEqual(isReplay ? ['no-replay-after-commit'] : []);
});

it('accepts a pool whose publisher swallows the errors of a stream of records', () => {
  const app = pooled(
    'await open()',
    'slot',
  )('')
    .replace('throw error;', '')
    .replace(/const queue[^]*/, 'for await (const batch of batches) await publish(batch); }');

  expect(reportsOn({ 'app.js': app })).toEqual([]);
});
