// The table, the start-up and the relay of docs/recipes/outbox.md, as processes with a real PostgreSQL.

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { moduleFormsOf } from '../../../scripts/build/module-forms.ts';
import {
  POSTGRES_INSERT,
  POSTGRES_MIGRATION,
  POSTGRES_START_UP,
  POSTGRES_TABLE,
} from '../../harness/outbox-page.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import { CLIENTS, IS_EXTRA } from './clients/index.ts';
import { printedRecipe } from './correct-programs.ts';
import { startPostgres, type Postgres } from './harness/postgres.ts';
import { startProcess, type Process } from './harness/process.ts';
import { Scenario } from './harness/scenario.ts';
import { signal, waitUntil } from '../../harness/wait.ts';

// The folder of the native clients has no pg.
const MAIN = (await moduleFormsOf(POSTGRES_START_UP)).js.replace("'pg'", `'${import.meta.resolve('pg')}'`);

const BATCH_SIZE = 100;
const NUMBERS = Array.from({ length: 250 }, (_, index) => String(index + 1));

/** Withholds the response to the next commit, so that a batch is committed and not yet marked as sent. */
function holdNextCommit(scenario: Scenario): { reached: () => Promise<void>; release: () => void } {
  const released = signal();
  let isReached = false;
  scenario.intercept = (api) => {
    if (api !== 'EndTxn' || isReached) return undefined;
    isReached = true;
    return { kind: 'delay-response', until: released.done };
  };
  return { reached: () => waitUntil('a batch is committed', () => isReached), release: released.fire };
}

const clients = sampleOf(CLIENTS, IS_EXTRA ? 1 : CLIENTS.length);

// Each client has its own server, and its tests take turns with it.
describe.concurrent.each(clients)('the outbox relay with PostgreSQL and $name', (client) => {
  let database: Postgres;

  beforeAll(async () => {
    database = await startPostgres();
  });
  beforeEach(async () => {
    await database.query(`DROP TABLE IF EXISTS outbox; ${POSTGRES_TABLE}`);
  });
  afterAll(() => database.stop());

  const hasRows = async (source: string): Promise<boolean> =>
    (await database.query(`SELECT FROM ${source}`)).length > 0;

  const untilAllSent = (): Promise<void> =>
    waitUntil('no row is pending', async () => !(await hasRows('outbox WHERE NOT set_aside')));

  /** Starts an instance, and waits until it has the lock or has asked for it. */
  async function startInstance(scenario: Scenario, name: string, main = MAIN): Promise<Process> {
    const files = {
      'package.json': '{ "type": "module" }',
      'main.js': main,
      'relay.js': await printedRecipe(client, 'outbox', 'js'),
    };
    const env = { DATABASE_URL: database.url, PGAPPNAME: scenario.name(name) };
    const instance = startProcess(await scenario.startApplication(), 'main.js', files, env);
    await waitUntil(`the ${name} instance has started`, async () => {
      const sessions = `pg_stat_activity WHERE application_name = '${env.PGAPPNAME}' AND query ~ 'lock|outbox'`;
      if (!(await hasRows(sessions))) throw new Error(instance.log());
      return true;
    });
    return instance;
  }

  /** Starts two instances, and returns while the active one waits for the commit of its first batch. */
  async function startTwoInstances(scenario: Scenario) {
    await scenario.cluster.liftRecordLimit(scenario.outputTopic);
    const active = await startInstance(scenario, 'active');
    const standby = await startInstance(scenario, 'standby');
    const { reached, release } = holdNextCommit(scenario);
    await database.query("INSERT INTO outbox (topic, key, payload) SELECT $1, 'k', unnest($2::jsonb[])", [
      scenario.outputTopic,
      NUMBERS,
    ]);
    await reached();
    return { active, standby, release };
  }

  const IN_TURN = { concurrent: false };

  it('sends each row once and in order through a migration and a SIGTERM', IN_TURN, () =>
    Scenario.run({}, async (scenario) => {
      const { active, standby, release } = await startTwoInstances(scenario);
      await database.query(POSTGRES_MIGRATION);
      // Without the lock, or with one that depends on the table, the standby would now read the same batch.
      const now = new Date().toISOString();
      await waitUntil('the standby has polled again', () =>
        hasRows(`pg_stat_activity WHERE application_name ~ 'standby' AND query_start > '${now}'`),
      );
      expect(
        await database.query(
          "SELECT DISTINCT application_name FROM pg_stat_activity WHERE query ~ '^SELECT id'",
        ),
        'the instances that read rows',
      ).toEqual([{ application_name: scenario.name('active') }]);
      active.kill('SIGTERM');
      release();

      expect(await active.exitCode(), active.log()).toBe(0);
      await untilAllSent();
      expect(await scenario.delivered(), active.log() + standby.log()).toEqual(NUMBERS);
    }),
  );

  it('exits when the database restarts, and then repeats at most one batch', IN_TURN, () =>
    Scenario.run({}, async (scenario) => {
      const { active, standby, release } = await startTwoInstances(scenario);
      await database.restart();
      release();

      expect([await active.exitCode(), await standby.exitCode()]).toEqual([1, 1]);
      await startInstance(scenario, 'restarted');
      await untilAllSent();
      const delivered = await scenario.delivered();
      expect([...new Set(delivered)]).toEqual(NUMBERS);
      expect(delivered.length).toBeLessThanOrEqual(NUMBERS.length + BATCH_SIZE);
    }),
  );

  // Other systems have no TCP_USER_TIMEOUT.
  it.runIf(process.platform === 'linux')('loses the lock if it freezes during a large read', IN_TURN, () =>
    Scenario.run({}, async (scenario) => {
      await scenario.cluster.liftRecordLimit(scenario.outputTopic);
      const main = MAIN.replace("tcp_user_timeout = '2min'", "tcp_user_timeout = '2s'");
      const frozen = await startInstance(scenario, 'frozen', main);
      await startInstance(scenario, 'standby');
      const values = NUMBERS.slice(0, 12);
      await database.transaction(async (session) => {
        // Together, these rows exceed the buffers of both sockets.
        await session.query(
          'INSERT INTO outbox (topic, payload, headers) SELECT $1, unnest($2::jsonb[]), $3',
          [scenario.outputTopic, values, { padding: 'x'.repeat(800_000) }],
        );
        await session.query('LOCK outbox');
        await waitUntil('a poll waits for the table', () => hasRows('pg_locks WHERE NOT granted'));
        frozen.kill('SIGSTOP');
      });
      await untilAllSent();
      frozen.kill('SIGCONT');

      expect(await frozen.exitCode(), frozen.log()).toBe(1);
      expect(await scenario.delivered()).toEqual(values);
    }),
  );

  it('makes the second insert for a key wait until the first is committed', IN_TURN, async () => {
    let second: Promise<unknown> | undefined;
    await database.transaction(async (session) => {
      await session.query(POSTGRES_INSERT.replaceAll(/BEGIN;|COMMIT;/g, ''));
      second = database.query(POSTGRES_INSERT);
      await waitUntil('it waits or has committed', () =>
        hasRows('pg_locks WHERE NOT granted UNION ALL SELECT FROM outbox'),
      );

      expect(await hasRows('outbox')).toBe(false);
    });
    await second;

    expect(await database.query('SELECT FROM outbox')).toHaveLength(2);
  });

  it('names each bad row, and continues once it is corrected', IN_TURN, () =>
    Scenario.run({}, async (scenario) => {
      const topic = scenario.outputTopic;
      const relay = await startInstance(scenario, 'only');
      const untilLogged = (text: string) =>
        waitUntil(`"${text}" is logged`, () => relay.log().includes(text));
      const insert = (...values: unknown[]) =>
        database.query('INSERT INTO outbox (topic, payload, headers) VALUES ($1, $2, $3)', values);

      await insert(topic, '{"total": 9007199254740993}', { version: 1 });
      await untilLogged('Row 1 is set aside Error: The headers must be');
      // The relay logs before it marks the row, and must not undo the correction below.
      await untilAllSent();
      await database.query('UPDATE outbox SET headers = $1, set_aside = false', [{ version: '1' }]);
      await untilAllSent();

      // The loss of the pool's idle connection must not end the relay.
      await database.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query ~ '^DELETE'");
      await insert(topic, JSON.stringify('x'.repeat(5000)), null);
      await untilLogged('Row 2 is set aside');

      // The broker would create this topic if the producer asked it to.
      await insert(scenario.name('misspelt'), null, null);
      await untilLogged(`Cannot publish row 3 to ${scenario.name('misspelt')}\n`);
      await database.query('UPDATE outbox SET topic = $1', [topic]);
      await untilAllSent();

      expect(await database.query('SELECT id FROM outbox')).toEqual([{ id: '2' }]);
      expect(await scenario.cluster.committedRecords(topic)).toMatchObject([
        {
          value: Buffer.from('{"total": 9007199254740993}'),
          headers: { 'outbox-id': Buffer.from('1'), version: Buffer.from('1') },
        },
        { value: null, headers: { 'outbox-id': Buffer.from('3') } },
      ]);
    }),
  );
});
