// Runs the install commands of the README and the manual as they are written, with each supported major
// version of npm.

import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import semver from 'semver';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { BIN, INSTALL, run, succeeds } from './fresh-project.ts';
import { committedRepository, IDENTITY } from './repository.ts';

const root = path.join(import.meta.dirname, '../../..');

/** The first shell block after a heading. */
function commandsUnder(page: string, heading: string): string {
  const text = readFileSync(path.join(root, page), 'utf8');
  const commands = new RegExp(`# ${heading}\n.*?\`\`\`sh\n(.*?)\n\`\`\``, 's').exec(text)?.[1];
  if (commands === undefined) throw new Error(`${page} has no commands under "${heading}"`);
  return commands;
}

/** Saves the README's first ESLint configuration under a heading in a project. */
async function useConfigurationUnder(heading: string, folder: string): Promise<void> {
  const blocks = blocksUnder(readFileSync(path.join(root, 'README.md'), 'utf8'), heading);
  const configuration = blocks.find(({ language }) => language === 'js');
  await writeFile(path.join(folder, 'eslint.config.mjs'), configuration?.code ?? '');
}

const CHECK = commandsUnder('README.md', 'Command line, pre-commit and CI');
const README = `${commandsUnder('README.md', 'Setup')}\n${CHECK}`;
const REPORTED = { status: 1, stdout: expect.stringContaining('no-abort-after-commit') as string };

let scratch: string;
let repositoryUrl: string;

beforeAll(async () => {
  scratch = await mkdtemp(path.join(tmpdir(), 'documented-install-'));
  repositoryUrl = `file://${(await committedRepository(scratch)).folder}`;
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

/** Installs npm, and returns a PATH that starts with it. */
async function installNpm(major: number): Promise<string> {
  const npm = path.join(scratch, `npm-${major}`);
  await succeeds(`${INSTALL} --prefix ${npm} npm@${major}`, scratch);
  return [path.join(npm, BIN), process.env['PATH']].join(path.delimiter);
}

/** A project with one mistake. Its parent folder is empty, because the manual clones into it. */
async function newProject(): Promise<string> {
  const folder = path.join(await mkdtemp(path.join(scratch, 'user-')), 'project');
  await cp(path.join(root, 'examples/setups/esm/src'), path.join(folder, 'src'), { recursive: true });
  await writeFile(path.join(folder, 'package.json'), '{ "private": true, "type": "module" }');
  return folder;
}

/**
 * A registry on loopback that offers a package named `kafka-transactions`, and records the requests for its
 * tarball.
 */
async function registryWithNamesake(): Promise<{ url: string; downloads: string[] }> {
  const downloads: string[] = [];
  const server = createServer((request, response) => {
    if (request.url?.endsWith('.tgz')) downloads.push(request.url);
    const [name, version] = ['kafka-transactions', '1.0.0'];
    const release = { name, version, bin: { [name]: 'main.js' }, dist: { tarball: `${url}/namesake.tgz` } };
    response.end(
      JSON.stringify({ name, 'dist-tags': { latest: version }, versions: { [version]: release } }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, downloads };
}

/**
 * A repository with the real `prepare` script and nothing to build. Its `test:install` creates the file
 * `marker`.
 */
async function repositoryWithPrepareScript(): Promise<{ folder: string; marker: string }> {
  const folder = await mkdtemp(path.join(scratch, 'prepare-'));
  const marker = `${folder}.marker`;
  for (const name of ['src', 'esm', 'runners', 'docs/recipes', 'scripts/build']) {
    await mkdir(path.join(folder, name), { recursive: true });
    await writeFile(path.join(folder, name, 'empty'), '');
  }
  for (const file of ['scripts/prepare.mjs', 'esm/node-version.js']) {
    await cp(path.join(root, file), path.join(folder, file));
  }
  const scripts = { prepare: 'node scripts/prepare.mjs', build: 'true', 'test:install': `touch ${marker}` };
  await writeFile(
    path.join(folder, 'package.json'),
    JSON.stringify({ name: 'plugin', version: '1.0.0', scripts }),
  );
  await succeeds(
    `${INSTALL} --ignore-scripts && git init -q && ${IDENTITY} && git add -A && git commit -qm all`,
    folder,
  );
  return { folder, marker };
}

for (const major of IS_EXHAUSTIVE ? [10, 11, 12] : [12]) {
  describe(`npm ${major}`, () => {
    let env: Record<string, string>;

    beforeAll(async () => {
      env = { PATH: await installNpm(major), REPOSITORY_URL: repositoryUrl };
      expect(semver.major(await succeeds('npm --version', scratch, env))).toBe(major);
    });

    it("installs the package and reports a mistake with the README's commands", async () => {
      const folder = await newProject();

      expect(await run(README, folder, env)).toMatchObject(REPORTED);
      await useConfigurationUnder('Setup', folder);
      expect(await run('npx eslint .', folder, env)).toMatchObject(REPORTED);

      await succeeds(commandsUnder('README.md', 'TypeScript'), folder, env);
      await useConfigurationUnder('TypeScript', folder);
      await cp(path.join(root, 'examples/three-mistakes/src/orders.js'), path.join(folder, 'src/typed.ts'));
      expect(await run('npx eslint .', folder, env)).toMatchObject({
        status: 1,
        stdout: expect.stringMatching(/typed\.ts\n.*no-transactional-send-retry/) as string,
      });
      // A teammate's install builds the package again.
      if (IS_EXHAUSTIVE) {
        expect(await run(`npm ci --allow-git=root && ${CHECK}`, folder, env)).toMatchObject(REPORTED);
      }
    });

    it.runIf(IS_EXHAUSTIVE)('installs a tarball, after which `npm ci` needs no option', async () => {
      const folder = await newProject();
      await succeeds(commandsUnder('docs/integrations.md', 'From a tarball'), folder, env);

      expect(await run(`npm ci && ${CHECK}`, folder, env)).toMatchObject(REPORTED);
    });

    // npm 10 builds a package from git despite `--ignore-scripts`.
    it.runIf(major > 10)('names the remedy if the install has skipped the build', async () => {
      const folder = await newProject();
      await succeeds(`${INSTALL} --allow-git=root --ignore-scripts git+${repositoryUrl}`, folder, env);

      expect(await run(CHECK, folder, env)).toEqual({
        status: 2,
        stdout: '',
        stderr: expect.stringMatching(/^kafka-transactions: .*--ignore-scripts=false.*\.$/m) as string,
      });
    });

    it("downloads no unrelated package if the README's install fails", async () => {
      const folder = await newProject();
      const { url, downloads } = await registryWithNamesake();
      const { stderr } = await run(README, folder, {
        ...env,
        REPOSITORY_URL: `file://${folder}/missing`,
        npm_config_registry: url,
        // npx assumes this in CI. A `yes=false` in the developer's own .npmrc would hide a missing `--no`.
        npm_config_yes: 'true',
        npm_config_cache: path.join(folder, 'cache'),
      });

      expect(downloads).toEqual([]);
      expect(stderr).toContain('npx canceled due to missing packages');
    });

    it.runIf(IS_EXHAUSTIVE)(
      "installs the test packages in a contributor's `npm ci`, and not in a user's",
      async () => {
        const { folder, marker } = await repositoryWithPrepareScript();
        const lock = `npm install --allow-git=root --package-lock-only --ignore-scripts git+file://${folder}`;
        await succeeds(`${lock} && npm ci --allow-git=root`, await newProject(), env);
        expect(existsSync(marker)).toBe(false);

        await succeeds('npm ci', folder, env);
        expect(existsSync(marker)).toBe(true);
      },
    );
  });
}
