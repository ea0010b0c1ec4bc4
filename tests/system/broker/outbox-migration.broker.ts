// The migration of docs/recipes/outbox.md, with a real PostgreSQL.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { POSTGRES_INSERT, POSTGRES_MIGRATION, POSTGRES_TABLE } from '../../harness/outbox-page.ts';
import { startPostgres, type Postgres } from './harness/postgres.ts';

let database: Postgres;

beforeAll(async () => {
  database = await startPostgres();
});
afterAll(() => database.stop());

/** Inserts three rows, deletes those that were sent, migrates, and inserts another. */
async function idsAfter(migration: string, sent: number[]): Promise<number[]> {
  await database.query(`DROP TABLE IF EXISTS outbox; ${POSTGRES_TABLE}`);
  await database.query(POSTGRES_INSERT.repeat(3));
  await database.query('DELETE FROM outbox WHERE id = ANY($1)', [sent]);
  await database.query(migration);
  await database.query(POSTGRES_INSERT);
  const rows = (await database.query('SELECT id::int FROM outbox ORDER BY id')) as { id: number }[];
  return rows.map(({ id }) => id);
}

it.each([
  ['that is drained', [1, 2, 3], [5]],
  ['with pending rows', [1], [2, 3, 5]],
  ['in which only an old row is left', [2, 3], [1, 5]],
])('continues the ids of an outbox %s', async (_, sent, ids) => {
  expect(await idsAfter(POSTGRES_MIGRATION, sent)).toEqual(ids);
});

it('continues them through a second migration', async () => {
  expect(await idsAfter(POSTGRES_MIGRATION.repeat(2), [1, 2, 3])).toEqual([6]);
});

it('would restart the ids of a drained outbox with max(id)', async () => {
  const usual = POSTGRES_MIGRATION.replace(/nextval\(.*;/, 'max(id)) FROM outbox;');

  expect(await idsAfter(usual, [1, 2, 3])).toEqual([1]);
});
