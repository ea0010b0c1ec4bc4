import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { mapJson } from './map-json.ts';
import { project } from '../../../harness/temporary-project.ts';

const HELPER = `import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
export async function inTransaction(work) {
  const tx = await producer.transaction();
  try {
    await work(tx);
  } catch (error) {
    await tx.abort().catch(console.warn);
    throw error;
  }
  await tx.commit();
}
`;

const handler = (name: string): string => `export async function ${name}(value) {
  await inTransaction((tx) => tx.send({ topic: 't', messages: [{ value }] }));
}
`;

const service = (helper = HELPER, name = 'transaction.js'): string =>
  project({
    [`kafka/${name}`]: helper,
    'orders.js': `import { inTransaction } from './kafka/${name}';\n${handler('place')}${handler('cancel')}`,
  });

describe('a transaction that a helper in another file runs', () => {
  it('has a table for each caller, with places in both files', async () => {
    const { files, complete } = await mapJson('orders.js', service());
    const [place, cancel] = files[0]?.tables ?? [];
    const file = 'kafka/transaction.js';

    expect(complete).toBe(true);
    expect(place).toMatchObject({
      within: 'place',
      begun: { file, line: 4, column: 20 },
      via: { line: 3, column: 9 },
    });
    expect(cancel).toMatchObject({ within: 'cancel', via: { line: 6 } });
    expect(place?.operations.map(({ code, call }) => [code, call])).toEqual([
      ['producer.transaction()', { file, line: 4, column: 20 }],
      ["tx.send({ topic: 't', messages: [{ value }] })", { line: 3, column: 31 }],
      ['tx.commit()', { file, line: 11, column: 9 }],
      ['tx.abort()', { file, line: 8, column: 11 }],
    ]);
  });

  it.each([
    [[], 'aborts transaction.js:8 → propagates transaction.js:9'],
    [['--markdown'], 'aborts transaction.js:8 → propagates transaction.js:9'],
    [['--html'], 'aborts <span class="at" title="kafka/transaction.js:8:11">transaction.js:8</span>'],
  ])('shows the steps in that file with %j', async (options, steps) => {
    const { out } = await invoked(['map', ...options, 'orders.js'], service(), { env: { COLUMNS: '80' } });

    expect(out).toContain(steps);
    expect(out).toContain('Steps in other files: kafka/transaction.js');
  });

  it.each([[['--markdown']], [['--html']]])("escapes that file's name with %j", async (options) => {
    const { out } = await invoked(['map', ...options, 'orders.js'], service(HELPER, '<i>.js'));

    expect(out).toContain('&lt;i&gt;.js:8');
    expect(out).not.toContain('<i>');
  });

  it("is wrong in the helper's map and open in the caller's if the helper has a mistake", async () => {
    const folder = service(HELPER.replace('.catch(console.warn)', ''));
    const verdicts = async (file: string): Promise<Set<string>> => {
      const { files } = await mapJson(file, folder);
      const abort = files[0]?.tables[0]?.operations.find(({ operation }) => operation === 'abort');
      return new Set(abort?.cells.map(({ verdict }) => verdict));
    };

    expect(await verdicts('kafka/transaction.js')).toEqual(new Set(['wrong', 'impossible']));
    expect(await verdicts('orders.js')).toEqual(new Set(['open', 'impossible']));
  });
});
