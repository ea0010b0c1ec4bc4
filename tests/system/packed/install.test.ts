import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { BIN, INSTALL, packed, run, succeeds } from './fresh-project.ts';
import { committedRepository, served } from './repository.ts';
import { plantSecondAbort } from './second-abort.ts';

const setups = path.join(import.meta.dirname, '../../../examples/setups');
const NAME = 'eslint-plugin-kafka-transactions';
const PNPM = 'npx --yes --prefer-offline pnpm@10';
const YARN_1 = 'npx --yes --prefer-offline yarn@1';
const YARN_4 = 'npx --yes --prefer-offline --package @yarnpkg/cli-dist@4 yarn';

/** Only a producer that calls share is pointed to a recipe. */
const SHARED_PRODUCER = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
export async function publish() {
  const transaction = await producer.transaction();
  await transaction.commit().catch(console.error);
}`;

/** The command for a recipe, as `check` prints it in a project. */
async function recipeCommandOf(check: string, folder: string): Promise<string> {
  const file = path.join(folder, 'shared.js');
  await writeFile(file, SHARED_PRODUCER);
  const { stdout } = await run(`${check} shared.js`, folder);
  await rm(file);
  return /^ +(.* recipe .*--client .*)$/m.exec(stdout)?.[1] ?? 'false';
}

let scratch: string;
let repository: Awaited<ReturnType<typeof committedRepository>>;

beforeAll(async () => {
  scratch = await mkdtemp(path.join(tmpdir(), 'install-'));
  repository = await committedRepository(scratch);
});
afterAll(() => rm(scratch, { recursive: true, force: true }));

/** A project with a mistake in JavaScript and one in TypeScript, in the package `packages/orders`. */
async function newProject(files: Readonly<Record<string, string>> = {}): Promise<string> {
  const folder = await mkdtemp(path.join(scratch, 'project-'));
  for (const example of ['esm', 'typescript']) {
    await cp(path.join(setups, example, 'src'), path.join(folder, 'packages/orders/src'), {
      recursive: true,
    });
  }
  await cp(path.join(setups, 'esm/eslint.config.js'), path.join(folder, 'eslint.config.js'));
  for (const [name, text] of Object.entries({
    'package.json': '{ "private": true, "type": "module" }',
    'packages/orders/package.json': '{ "name": "orders", "type": "module" }',
    ...files,
  })) {
    await writeFile(path.join(folder, name), text);
  }
  return folder;
}

const reporting = (text: string): object => ({ status: 1, stdout: expect.stringContaining(text) as string });

/**
 * Installs the plugin, and expects ESLint and the commands to find the mistakes and to fix them. `exec` runs
 * an installed command.
 */
async function expectWorkingInstall(
  install: string,
  exec: string,
  files?: Readonly<Record<string, string>>,
): Promise<void> {
  const folder = await newProject(files);
  await succeeds(install, folder);

  for (const tool of ['eslint', 'kafka-transactions map']) {
    expect(await run(`${exec}${tool} packages`, folder)).toMatchObject(reporting('no-abort-after-commit'));
  }
  const checked = await run(`${exec}kafka-transactions check packages`, folder);
  expect(checked).toMatchObject(reporting('Checked 2 transactions in 2 of 2 source files'));
  // Yarn is not on the PATH here.
  const command = (await recipeCommandOf(`${exec}kafka-transactions check`, folder)).replace(/^yarn /, exec);
  expect(await succeeds(command, folder)).toContain("from 'kafkajs'");
  for (const file of ['publish.js', 'publish.ts']) {
    await plantSecondAbort(path.join(folder, 'packages/orders/src', file));
  }
  await succeeds(`${exec}eslint --fix packages`, folder);
}

const PNPM_WORKSPACE = { 'pnpm-workspace.yaml': 'packages: [packages/*]' };
const PNPM_ADD = `${PNPM} add --prefer-offline --save-dev --workspace-root`;
const YARN_4_PROJECT = {
  'yarn.lock': '',
  '.yarnrc.yml': 'enableTelemetry: false\nenableImmutableInstalls: false',
};

// Each of these builds the package once more. Without PROVE=all, the README's install covers that.
describe.runIf(IS_EXHAUSTIVE)('from a git URL', () => {
  it('npx checks a project that has nothing installed, and leaves nothing in it', async () => {
    const folder = await newProject({ '.npmrc': 'legacy-peer-deps=true' });
    const before = await readdir(folder, { recursive: true });
    const npx = `npx --yes --prefer-offline --allow-git=root git+file://${repository.folder}`;
    const { stdout, status } = await run(`${npx} check`, folder);

    expect(status).toBe(1);
    expect(stdout).toContain('publish.ts:12:11 error kafka-transactions/no-abort-after-commit');
    expect(stdout).toContain('Checked 2 transactions in 2 of 3 source files, with kafkajs.');
    expect(await succeeds(await recipeCommandOf(`${npx} check`, folder), folder)).toContain("from 'kafkajs'");
    expect(await readdir(folder, { recursive: true })).toEqual(before);
  });

  it('npm installs it', () =>
    expectWorkingInstall(
      `${INSTALL} --save-dev --allow-git=root eslint git+file://${repository.folder}`,
      BIN,
    ));

  it('pnpm installs it in a workspace', async () => {
    const url = `git+file://${repository.folder}#${repository.revision}`;

    await expectWorkingInstall(
      `${PNPM_ADD} --allow-build="${NAME}@${url}" eslint "${url}"`,
      BIN,
      PNPM_WORKSPACE,
    );
  });

  it('Yarn 1 installs it', () =>
    expectWorkingInstall(`${YARN_1} add --dev eslint git+file://${repository.folder}`, BIN));

  // Yarn 4 takes no `file:` URL for a repository.
  it('Yarn 4 installs it', async () => {
    const url = await served(repository.folder);
    const approve = `${YARN_4} config set approvedGitRepositories --json '["${url}"]'`;

    await expectWorkingInstall(
      `${approve} && ${YARN_4} add --dev eslint ${NAME}@git+${url}`,
      `${YARN_4} `,
      YARN_4_PROJECT,
    );
  });
});

describe('the tarball from `npm pack`', () => {
  let tarball: string;

  beforeAll(async () => {
    ({ tarball } = await packed());
    // In a fresh clone, `npm pack` first installs the build's tools.
    if (!IS_EXHAUSTIVE) return;
    await succeeds(`git clone -q ${repository.folder} clone`, scratch);
    const clone = path.join(scratch, 'clone');
    tarball = path.join(clone, (await succeeds('npm pack', clone)).trim());
  });

  it.each<readonly [string, string, string, Record<string, string>]>([
    // Every example is installed with npm.
    ...(IS_EXHAUSTIVE
      ? [
          ['npm', `${INSTALL} --save-dev eslint`, BIN, {}] as const,
          ['Yarn 1', `${YARN_1} add --dev --prefer-offline eslint`, BIN, {}] as const,
          ["Yarn 4 and Plug'n'Play", `${YARN_4} add --dev eslint`, `${YARN_4} `, YARN_4_PROJECT] as const,
        ]
      : []),
    ['pnpm', `${PNPM_ADD} eslint`, BIN, PNPM_WORKSPACE],
  ])('works with %s', async (_, install, exec, files) => {
    await expectWorkingInstall(`${install} ${tarball}`, exec, files);
  });
});
