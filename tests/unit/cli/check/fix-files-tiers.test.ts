import { describe, expect, it } from 'vitest';
import { checked, read } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const HEAD = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({});
const CREATE = { transactionalId: 't', idempotent: true, maxInFlightRequests: 1 };
`;
const swallowing = (
  after = '',
): string => `${HEAD}export async function publish(/** @type {import('kafkajs').Producer} */ producer, record) {
  const tx = await producer.transaction();
  try {
    await tx.commit();
  } catch (error) {
    console.error(error);
  }${after}
}
`;

describe('a partial suggestion', () => {
  const DESCRIPTION =
    'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.';

  it('is shown as one for the editor', async () => {
    const folder = project({ 'a.js': swallowing() });
    const { out } = await invoked(['check'], folder);

    expect((await checked(folder)).reports).toMatchObject([
      { suggestions: [{ tier: 'partial', description: DESCRIPTION }] },
    ]);
    expect(out).toContain('editor fix: Rethrow `error`.');
    expect(out).not.toContain('--unsafe-fixes');
  });

  it('is not applied by --unsafe-fixes', async () => {
    const folder = project({ 'a.js': swallowing() });

    expect(await checked(folder, '--fix', '--unsafe-fixes')).toMatchObject({ code: 1, fixed: [] });
    expect(read(folder, 'a.js')).toBe(swallowing());
  });
});

it('says why a report has no change', async () => {
  const folder = project({ 'a.js': swallowing('\n  record.release();') });
  const noFixReason = 'A rethrow would skip clean-up or other work.';

  expect((await checked(folder)).reports).toMatchObject([{ suggestions: [], noFixReason }]);
  expect((await invoked(['check'], folder)).out).toContain(`no fix: ${noFixReason}\n`);
});

it('leaves it to the user to replace a kept producer, and notes it once the suggestion is applied', async () => {
  const code = `${HEAD}export class Orders {
  producer = kafka.producer(CREATE);
  async publish(record) {
    await this.producer.connect();
    const tx = await this.producer.transaction();
    try {
      await tx.send(record);
      await tx.commit();
    } catch (error) {
      await tx.abort();
      throw error;
    }
  }
}
`;
  const { reports, fixed } = await checked(project({ 'a.js': code }), '--fix', '--unsafe-fixes');
  const { range = [0, 0], text = '' } = reports[0]?.suggestions[0] ?? {};
  const edited = code.slice(0, range[0]) + text + code.slice(range[1]);

  expect([reports.map(({ rule }) => rule), fixed]).toEqual([['no-abort-after-commit'], []]);
  expect(await checked(project({ 'a.js': edited }))).toMatchObject({
    reports: [],
    notes: expect.arrayContaining([expect.objectContaining({ kind: 'kept-producer' })]) as unknown,
  });
});

it('notes an injected producer, whether or not a caller is seen to keep it', async () => {
  const orders = `export const createOrders = (/** @type {import('kafkajs').Producer} */ producer) => ({
  async publish() {
    const tx = await producer.transaction();
    await tx.commit();
  },
});`;
  const main = `${HEAD}import { createOrders } from './orders.js';
const orders = createOrders(kafka.producer(CREATE));
export const handle = () => orders.publish();`;
  const manifest = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };

  expect((await checked(project({ ...manifest, 'orders.js': orders }))).notes).toMatchObject([
    { kind: 'kept-producer' },
  ]);
  expect((await checked(project({ ...manifest, 'orders.js': orders, 'main.js': main }))).notes).toMatchObject(
    [{ kind: 'kept-producer' }],
  );
});
