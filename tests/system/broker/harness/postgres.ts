// A PostgreSQL server on a free loopback port, with its data in a temporary folder.

import { execFile, execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { freePort } from './broker.ts';
import { HOST } from './proxy.ts';
import { eventually } from '../../../harness/wait.ts';

export interface Postgres {
  readonly url: string;
  /** Runs a statement on a connection of its own, and returns the rows. */
  query(sql: string, values?: unknown[]): Promise<unknown[]>;
  /** Runs `work` in a transaction on a connection of its own, and commits it. */
  transaction(work: (session: pg.Client) => Promise<void>): Promise<void>;
  /** Closes all connections, shuts down, and starts again with the same port and data. */
  restart(): Promise<void>;
  /** Ends the server and deletes its data. */
  stop(): Promise<void>;
}

/** Debian keeps the server's programs off the PATH, in a folder for each version. */
const DEBIAN_FOLDER = '/usr/lib/postgresql';

function programPath(name: string): string {
  const versions = existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER).reverse() : [];
  const found = [
    ...(process.env['PATH'] ?? '').split(path.delimiter),
    ...versions.map((version) => path.join(DEBIAN_FOLDER, version, 'bin')),
  ].find((folder) => existsSync(path.join(folder, name)));
  if (found === undefined) {
    throw new Error(
      `This test needs ${name} of PostgreSQL 14 or later on the PATH. Debian and Ubuntu: apt-get install postgresql`,
    );
  }
  return path.join(found, name);
}

/** PostgreSQL refuses to run as root, so root runs it as `nobody`. */
function serverUser(): { uid: number; gid: number } | undefined {
  const id = (flag: string): number => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : undefined;
}

export async function startPostgres(): Promise<Postgres> {
  const [initdb, postgres] = [programPath('initdb'), programPath('postgres')];
  const folder = mkdtempSync(path.join(tmpdir(), 'postgres-'));
  const [password, passwordFile] = [randomUUID(), path.join(folder, 'password')];
  writeFileSync(passwordFile, password);
  const user = serverUser();
  if (user) for (const file of [folder, passwordFile]) chownSync(file, user.uid, user.gid);
  const options = { ...user, cwd: folder };

  let running: ChildProcess | undefined;
  const cleanUp = (): void => {
    running?.kill('SIGQUIT');
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  process.once('exit', cleanUp);

  const access = ['--username=tests', '--auth=scram-sha-256', `--pwfile=${passwordFile}`];
  await promisify(execFile)(
    initdb,
    ['-D', 'data', '--no-sync', '--no-locale', '-E', 'UTF8', ...access],
    options,
  );
  const port = await freePort(30_000);
  const url = `postgres://tests:${password}@${HOST}:${port}/postgres`;

  async function withSession<T>(use: (session: pg.Client) => Promise<T>): Promise<T> {
    const client = new pg.Client(url);
    await client.connect();
    try {
      return await use(client);
    } finally {
      await client.end();
    }
  }

  const query = (sql: string, values?: unknown[]): Promise<unknown[]> =>
    withSession(async (session) => (await session.query<object>(sql, values)).rows);

  async function start(): Promise<void> {
    const args = ['-D', 'data', '-h', HOST, '-p', String(port), '--unix-socket-directories=', '--fsync=off'];
    const child = spawn(postgres, args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
    running = child;
    let log = '';
    child.stderr.on('data', (chunk: Buffer) => (log += chunk.toString()));
    const exited = once(child, 'close').then(() => {
      throw new Error(`PostgreSQL exited while starting:\n${log}`);
    });
    await Promise.race([eventually('PostgreSQL answers', () => query('SELECT')), exited]);
  }

  async function shutDown(): Promise<void> {
    if (running?.kill('SIGINT')) await once(running, 'exit');
  }

  await start();
  return {
    url,
    query,
    transaction: (work) =>
      withSession(async (session) => {
        await session.query('BEGIN');
        await work(session);
        await session.query('COMMIT');
      }),
    restart: () => shutDown().then(start),
    async stop() {
      await shutDown();
      process.off('exit', cleanUp);
      cleanUp();
    },
  };
}
