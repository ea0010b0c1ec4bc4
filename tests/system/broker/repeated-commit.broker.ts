// A relay's commit succeeds, but its responses are lost until it has timed out. The help for a relay says:
// "Try a timed-out commit 3 times before you abort".

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { waitUntil } from '../../harness/wait.ts';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { withRealPackage } from './correct-programs.ts';
import { superviseProcess } from './harness/process.ts';
import { Scenario } from './harness/scenario.ts';

const relayWith = (commit: string): string => `
  import { DatabaseSync } from 'node:sqlite';
  import { setTimeout as sleep } from 'node:timers/promises';
  import Kafka from 'node-rdkafka';

  const db = new DatabaseSync(process.env.DB);
  db.exec(\`CREATE TABLE IF NOT EXISTS outbox (id TEXT PRIMARY KEY, sent INTEGER);
    INSERT OR IGNORE INTO outbox VALUES ('a', 0), ('b', 0)\`);
  const producer = new Kafka.Producer({ 'metadata.broker.list': 'localhost:9092', 'transactional.id': 'orders-0' });
  const call = (fn) => new Promise((resolve, reject) => fn((error) => (error ? reject(error) : resolve())));
  const commit = () =>
    call((done) => producer.commitTransaction(5000, done)).catch((error) => {
      console.error('The commit has failed');
      throw error;
    });

  await call((done) => producer.connect({}, done));
  await call((done) => producer.initTransactions(30_000, done));
  for (;;) {
    const rows = db.prepare('SELECT id FROM outbox WHERE sent = 0').all();
    if (rows.length === 0) {
      await sleep(500);
      continue;
    }
    await call((done) => producer.beginTransaction(done));
    try {
      for (const { id } of rows) producer.produce('orders', null, Buffer.from(id));
      await call((done) => producer.flush(30_000, done));
      ${commit}
    } catch (error) {
      await call((done) => producer.abortTransaction(5000, done)).catch(console.error);
      throw error;
    }
    for (const { id } of rows) db.prepare('UPDATE outbox SET sent = 1 WHERE id = ?').run(id);
    console.error('The rows are marked');
  }`;

const REPEATED_COMMIT = `for (let attempt = 1; ; attempt++) {
  try {
    await commit();
    break;
  } catch (error) {
    if (error.code !== Kafka.CODES.ERRORS.ERR__TIMED_OUT || attempt === 3) throw error;
  }
}`;

const outputOf = (client: TestClient, commit: string): Promise<string[]> =>
  Scenario.run({}, async (scenario) => {
    const files = { 'main.mjs': withRealPackage(client, relayWith(commit)) };
    using folder = mkdtempDisposableSync(path.join(tmpdir(), 'relay-'));
    const env = { DB: path.join(folder.path, 'outbox.db') };
    const relay = superviseProcess(await scenario.startApplication(), 'main.mjs', files, env);
    scenario.intercept = (api) =>
      api === 'EndTxn' && !relay.log().includes('The commit has failed')
        ? { kind: 'lose-response' }
        : undefined;

    await waitUntil('the rows are marked', () => relay.log().includes('The rows are marked'));
    return await scenario.delivered();
  });

describe.concurrent.each(clientsOf('rdkafka'))(
  'after a lost commit response, a relay with $name',
  (client) => {
    it('duplicates its rows if it aborts and exits', async () => {
      expect(await outputOf(client, 'await commit();')).toEqual(['a', 'b', 'a', 'b']);
    });

    it('sends each row once if it repeats the commit', async () => {
      expect(await outputOf(client, REPEATED_COMMIT)).toEqual(['a', 'b']);
    });
  },
);
