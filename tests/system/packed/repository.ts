import { once } from 'node:events';
import { mkdtemp, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import { succeeds } from './fresh-project.ts';

const root = path.join(import.meta.dirname, '../../..');

/** Lets git commit in a new repository. */
export const IDENTITY = 'git config user.name Somebody && git config user.email somebody@example.com';

/**
 * Commits the working tree to a new repository, since installers take only what is committed.
 *
 * @param parent - The folder in which to create it.
 */
export async function committedRepository(parent: string): Promise<{ folder: string; revision: string }> {
  const folder = await mkdtemp(path.join(parent, 'repository-'));
  await succeeds(
    `git ls-files -z --cached --others --exclude-standard -- . ':!tests' | xargs -0 cp --parents -t ${folder}`,
    root,
  );
  await succeeds(`git init -q && ${IDENTITY} && git add -A && git commit -qm all`, folder);
  return { folder, revision: (await succeeds('git rev-parse HEAD', folder)).trim() };
}

/**
 * Serves a repository on loopback until the test ends, as static files, which git can clone.
 *
 * @param folder - The repository.
 * @returns Its URL.
 */
export async function served(folder: string): Promise<string> {
  await succeeds('git repack -adq && git update-server-info', folder);
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '', 'http://127.0.0.1');
    readFile(path.join(folder, pathname.replace('/plugin.git/', '/.git/'))).then(
      (content) => response.end(content),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/plugin.git`;
}
