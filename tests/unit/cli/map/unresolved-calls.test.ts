import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { mapJson } from './map-json.ts';

const FORMATS = [[[]], [['--markdown']], [['--html']]];
const KAFKA_PROJECT = JSON.stringify({ dependencies: { kafkajs: '2' } });

describe('a call that looks like a transaction', () => {
  // With a plain argument, the send would identify the client, and the transaction would be checked.
  const WRAPPED = `import { bus } from '@acme/bus';
export async function publish(record) {
  const tx = await bus.transaction();
  await tx.send(...record);
  await tx.commit();
}`;

  it('is listed with the module that the settings should describe', async () => {
    const json = await mapJson('a.js', project({ 'a.js': WRAPPED, 'package.json': KAFKA_PROJECT }));

    expect(json).toMatchObject({ complete: false, files: [{ complete: false }] });
    expect(json.files[0]?.unresolved).toEqual([
      {
        place: { line: 3, column: 20 },
        code: 'bus.transaction()',
        setting: 'modules',
        message:
          "`bus.transaction()` was not analysed: its receiver could not be traced to a Kafka client. If it is a producer, describe '@acme/bus' in `settings['kafka-transactions'].modules`.",
      },
    ]);
  });

  it('is listed with a hint about types if its receiver is a parameter', async () => {
    const code = 'export const begin = (producer) => producer.transaction();';
    const { files } = await mapJson('a.js', project({ 'a.js': code, 'package.json': KAFKA_PROJECT }));

    expect(files[0]?.unresolved).toMatchObject([{ code: 'producer.transaction()', setting: 'types' }]);
  });

  it.each(FORMATS)('is shown with %j, and does not change the exit code', async (options) => {
    const folder = project({ 'a.js': WRAPPED, 'package.json': KAFKA_PROJECT });
    const { out, code } = await invoked(['map', ...options, 'a.js'], folder);

    expect(out).toMatch(/not fully analysed[^]*a\.js:3:20[^]*bus\.transaction\(\)/i);
    expect(code).toBe(0);
  });

  it.each([
    ['in a project without Kafka', WRAPPED, '{}'],
    [
      'on a database',
      "import db from 'knex';\nexport const save = (row) => db.transaction((trx) => trx.insert(row));",
      KAFKA_PROJECT,
    ],
    [
      'on a database, next to a send',
      "import db from 'knex';\nexport async function save(mailer) { const trx = await db.transaction(); await mailer.send(); await trx.commit(); }",
      KAFKA_PROJECT,
    ],
    [
      'that the analysis has followed',
      "import { Kafka } from 'kafkajs';\nexport const begin = () => new Kafka({}).producer({ transactionalId: 't' }).transaction();",
      KAFKA_PROJECT,
    ],
  ])('is not listed %s', async (_, code, manifest) => {
    const json = await mapJson('a.js', project({ 'a.js': code, 'package.json': manifest }));

    expect(json).toMatchObject({ complete: true, files: [{ unresolved: [] }] });
  });
});

it('maps a producer of unknown origin', async () => {
  const code = `export function publish(producer, record) {
  producer.initTransactions();
  producer.beginTransaction();
  producer.send(record);
  producer.commitTransaction();
}`;
  const { complete, files } = await mapJson('a.js', project({ 'a.js': code }));

  expect(complete).toBe(true);
  expect(files[0]?.tables.at(-1)).toMatchObject({ of: 'transaction', client: 'kip-1050' });
});
