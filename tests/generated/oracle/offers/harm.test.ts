import { describe, expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../../harness/thoroughness.ts';
import { dialectOf } from '../generated/dialects/index.ts';
import { ANNOUNCEMENT } from '../generated/surroundings.ts';
import { harmOf } from './harm.ts';
import { offersIn } from './offers.ts';
import { servicePrograms } from './service-programs.ts';

/** How many programs are tried, and the least number of fixes and suggestions in them. */
const TRIED = [
  { client: 'kafkajs', programs: IS_EXHAUSTIVE ? 150 : 60, least: IS_EXHAUSTIVE ? 60 : 25 },
  { client: 'confluent', programs: 20, least: 5 },
  { client: 'platformatic', programs: 20, least: 5 },
  { client: 'rdkafka', programs: 20, least: 2 },
] as const;

const SCALE = IS_EXHAUSTIVE ? 10 : 1;

it.each(TRIED)(
  'no fix or suggestion harms a generated $client service',
  { timeout: 180_000 * SCALE },
  async ({ client, programs, least }) => {
    let offered = 0;
    for (const program of await servicePrograms(client, programs * SCALE)) {
      for (const { rule, id, line, changed } of offersIn(program.text)) {
        offered++;
        const isAboutRetry = rule === 'no-transactional-send-retry';
        const harm = await harmOf(program, changed, isAboutRetry ? 'always' : 'once');
        expect.soft(harm, `${program.text}\n${rule} ${id} on line ${line} makes it\n${changed}`).toEqual([]);
      }
    }
    expect(offered).toBeGreaterThanOrEqual(least);
  },
);

describe('the comparison', () => {
  const dialect = dialectOf('kafkajs');
  const text = `${dialect.head}
const app = require('application');
const channel = { send: (record) => producer.send({ topic: 'audit', ...record }) };
async function work(order, response) {
  const tx = await producer.transaction();
  try {
    await channel.send({ messages: [{ value: order.id }] });
    await ${dialect.send('order.id')};
    await tx.commit();
  } catch (error) {
    await tx.abort();
    ${ANNOUNCEMENT};
  }
  app.release();
  response.end();
}
exports.run = async (order, items, next, a, b, kind, response) => {
  work(order, response);
};`;
  const harmAfter = (old: string, put: string): Promise<string[]> =>
    harmOf({ dialect, text, tests: [], flags: [], hasItems: false }, text.replace(old, put));

  it('passes a change that throws another error', async () => {
    expect(await harmAfter('await tx.abort', 'if (!tx.isActive()) throw error; await tx.abort')).toEqual([]);
  });

  it('finds a send that is moved past its wrapper', async () => {
    expect(await harmAfter('channel.send({ m', 'tx.send({ m')).toContainEqual(
      expect.stringMatching(/^no longer calls send\("audit"/),
    );
  });

  it('finds a rethrow that skips a clean-up and a response, and that no caller handles', async () => {
    expect(await harmAfter(ANNOUNCEMENT, `${ANNOUNCEMENT}; throw error`)).toEqual([
      'leaves a rejection unhandled when send fails',
      'skips app.release() when send fails',
      'does not respond when send fails',
    ]);
  });

  it('finds a guard that lets a commit be announced as aborted', async () => {
    expect(await harmAfter('tx.abort()', 'tx.abort().catch(console.error)')).toEqual([
      'announces an abort after a commit when commit fails',
    ]);
  });
});
