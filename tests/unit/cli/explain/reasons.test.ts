/* `explain` names the line that causes a silence: without the code on that line, there is a report. */
import { expect, it } from 'vitest';
import { consumerProgram } from '../../../harness/consumer-program.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const HEAD = `${KAFKAJS}
import { EventEmitter } from 'node:events';
import { Worker } from 'bullmq';
import { db, server } from 'platform';
let producer = make();
await producer.connect();
async function publish(messages) { ${transaction()} }`;

const timer = (setUp: string, inHandler: string, before = '', period = 60_000) => `${HEAD}
${setUp}
/* eslint-disable kafka-transactions/no-ignored-failure -- the subject is the producer */
setInterval(async () => {
  ${before}
  try { await publish([]); } catch (error) { ${inHandler} }
}, ${period});`;

const EXIT = 'process.exit(1);';
const CLOSE = 'await producer.disconnect();';
const REPLACE = `${CLOSE} producer = make(); await producer.connect();`;

const explained = (text: string) => invoked(['explain', 'a.js'], project({ 'a.js': text }));

it.each([
  [
    'a listener that is added here',
    timer('const events = new EventEmitter(); CAUSE', "events.emit('failed', error);"),
    `events.on('failed', () => { ${EXIT} });`,
  ],
  ['this exits, or stops', timer('let failures = 0;', 'failures++;', 'CAUSE'), `if (failures > 0) ${EXIT}`],
  ['stops what would make the next call', timer('', `${CLOSE} CAUSE`), 'server.close();'],
  ['other code may notice', timer('CAUSE', CLOSE), 'export const isUp = () => producer.isConnected();'],
  [
    'when the producer disconnects',
    timer('CAUSE', CLOSE),
    `producer.on('producer.disconnect', () => { ${EXIT} });`,
  ],
  [
    'a busy flag',
    timer('let isBusy = false; export const set = (to) => { isBusy = to; };', EXIT, 'CAUSE', 100),
    'if (isBusy) return; isBusy = true;',
  ],
  [
    'judging only by names',
    timer('async function prepare() { CAUSE }', EXIT, 'await prepare();', 100),
    'await db.acquire();',
  ],
  [
    "gets the queue's failures",
    `${HEAD} const worker = new Worker('q', (job) => publish(job.data)); CAUSE`,
    `worker.on('failed', () => { ${EXIT} });`,
  ],
  [
    'this may move the consumer',
    consumerProgram({ inHandler: `${REPLACE} throw error;`, after: 'CAUSE' }),
    'export const rewind = (to) => input.seek(to);',
  ],
])('says "%s"', async (reason, program, cause) => {
  const text = program.replace('CAUSE', `\n${cause}\n`);
  const { code, out } = await explained(text);

  expect(code).toBe(0);
  expect(out).toMatch(new RegExp(`a\\.js:${text.split('\n').indexOf(cause) + 1} .*${reason}`));
  expect(out).not.toContain('Nothing stopped');
  expect((await explained(program.replace('CAUSE', ''))).code).toBe(1);
});

it.each([
  ['counts as a heartbeat', `while (true) try { await publish([{ value: 'up' }]); } catch { ${REPLACE} }`],
  [
    'take the same side of this test',
    `await publish([]).catch((error) => { if (error instanceof RangeError) return; ${EXIT} });`,
  ],
])('says "%s" of the last line', async (reason, last) => {
  const { out } = await explained(`${HEAD}\n${last}`);

  expect(out).toMatch(new RegExp(`a\\.js:${HEAD.split('\n').length + 1} .*${reason}`));
});

it('says how the entry point is called, and gives the kind of each finding', async () => {
  const { out } = await explained(timer('', EXIT, '', 100));

  expect(out).toContain('the callback of an interval, so it runs again unless it throws, and can overlap');
  expect(out).toMatch(/no-concurrent-transactions: .* \[concurrent\/ticks\]/);
});

it.each(['', 'extends Worker'])('agrees with the note on the method of `class Job %s`', async (base) => {
  const cwd = project({
    'a.js': `${HEAD} export class Job ${base} { work(messages) { return publish(messages); } }`,
  });

  expect((await invoked(['check', '-f', 'json'], cwd)).out).toContain('no recovery was found');
  expect((await invoked(['explain', 'a.js'], cwd)).out).toContain(
    'not known whether the callers use it again',
  );
});

it("does not point a timer's note to the publisher, which would queue its runs", async () => {
  const cwd = project({ 'a.js': timer("import { giveUp } from './gone.js';", 'giveUp(error);', '', 100) });
  const { out } = await invoked(['check', '-f', 'json', '--rule', 'no-concurrent-transactions: off'], cwd);
  const { notes } = JSON.parse(out) as { notes: unknown[] };

  expect(notes).toMatchObject([{ kind: 'kept-producer' }]);
  expect(notes[0]).toHaveProperty('recipeCommand', 'kafka-transactions recipe outbox --client kafkajs --js');
});
