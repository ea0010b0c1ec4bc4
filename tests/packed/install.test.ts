import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { INSTALL, run, succeeds } from './fresh-project.js';
import { committedRepository } from './repository.js';

const example = path.join(import.meta.dirname, '../../examples/setups/esm');
const PNPM = 'npx --yes --prefer-offline pnpm@10 add --prefer-offline';

let scratch: string;
let repository: Awaited<ReturnType<typeof committedRepository>>;

beforeAll(async () => {
  scratch = await mkdtemp(path.join(tmpdir(), 'install-'));
  repository = await committedRepository(scratch);
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

/** Runs an install command in an empty project, and expects the plugin and its command to find the example's mistake. */
async function expectWorkingInstall(command: string): Promise<void> {
  const folder = await mkdtemp(path.join(scratch, 'project-'));
  await writeFile(path.join(folder, 'package.json'), '{ "private": true, "type": "module" }');
  await succeeds(command, folder);
  for (const name of ['eslint.config.js', 'src'])
    await cp(path.join(example, name), path.join(folder, name), { recursive: true });

  for (const tool of ['eslint', 'kafka-transactions map']) {
    expect(await run(`node_modules/.bin/${tool} src`, folder)).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('no-abort-after-commit') as string,
    });
  }
  await succeeds('node_modules/.bin/eslint --fix src', folder);
}

describe('an install from a git URL', () => {
  it('works with npm', async () => {
    await expectWorkingInstall(`${INSTALL} --save-dev eslint git+file://${repository.folder}`);
  });

  it('works with pnpm', async () => {
    const url = `git+file://${repository.folder}#${repository.revision}`;

    await expectWorkingInstall(
      `${PNPM} --save-dev --allow-build="eslint-plugin-kafka-transactions@${url}" eslint "${url}"`,
    );
  });
});

describe('the tarball from `npm pack` in a fresh clone', () => {
  let tarball: string;

  beforeAll(async () => {
    await succeeds(`git clone -q ${repository.folder} clone`, scratch);
    const clone = path.join(scratch, 'clone');
    tarball = path.join(clone, (await succeeds('npm pack', clone)).trim());
  });

  it.each([
    ['npm', INSTALL],
    ['pnpm', PNPM],
  ])('works with %s', async (_, install) => {
    await expectWorkingInstall(`${install} --save-dev eslint ${tarball}`);
  });
});
