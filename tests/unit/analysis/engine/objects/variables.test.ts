import { expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { PROMISIFIED_RDKAFKA } from '../../../../harness/programs/librdkafka.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';

const SWALLOWED = 'require-application-recoverable-path';

it.each([
  'const calls = {}; for (const name of NAMES) calls[name] = promisify(producer[name]).bind(producer);',
  'const calls = {}; for (const name of NAMES) calls[name] = (...args) => promisify((done) => producer[name](...args, done))();',
  'const calls = {}; NAMES.forEach((name) => { calls[name] = promisify(producer[name].bind(producer)); });',
  'const calls = Object.fromEntries(NAMES.map((name) => [name, promisify(producer[name].bind(producer))]));',
])('each closure of a loop has its own variables: %s', (loop) => {
  const text = (handler: string): string => `${PROMISIFIED_RDKAFKA}
    const NAMES = ['beginTransaction', 'produce', 'commitTransaction', 'abortTransaction']; ${loop}
    export async function write(value) {
      await calls.beginTransaction();
      try { await calls.produce('t', null, value, 'k', 0); } catch (error) { await calls.abortTransaction().catch(console.warn); throw error; }
      await calls.commitTransaction()${handler};
    }`;

  expect(projectRulesIn(text(''))).toEqual([]);
  expect(projectRulesIn(text('.catch(console.warn)'))).toEqual([SWALLOWED]);
});

it('a handler sees what is assigned after it was registered', () => {
  const text = `${KAFKA_MODULE} ${ATOMICALLY} import cron from 'node-cron';
    export async function start(cache, record) {
      let isReady = false;
      cron.schedule('* * * * *', async () => { if (isReady) await atomically((tx) => tx.send(record)); });
      await cache.fill();
      isReady = true;
    }`;

  expect(projectRulesIn(text)).toEqual(['no-defunct-producer-reuse']);
});
