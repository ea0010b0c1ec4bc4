import { cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { ATOMICALLY, KAFKA_MODULE } from '../../harness/linted-project.ts';
import { posingAs } from '../../harness/older-node.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import { BIN, INSTALL, copied, installed, run, succeeds, type Ended } from './fresh-project.ts';
import { installPreCommit, mirrorOfNode } from './pre-commit.ts';
import { committedRepository, IDENTITY } from './repository.ts';
import { ABORTS_ONCE, withSecondAbort } from './second-abort.ts';

const SLOW = 600_000;
const root = path.join(import.meta.dirname, '../../..');
const setups = path.join(root, 'examples/setups');

/** A transaction that one way out leaves open: whether to commit or to abort there is for a person to say. */
const BAD = `import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });

export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  if (messages.length === 0) return;
  await transaction.commit();
}
`;

/** Adds a mistake that only `strict` reports. */
const withoutId = (code: string): string => code.replace("transactionalId: 'orders', ", '');

const fixable = async (): Promise<string> =>
  withSecondAbort(await readFile(path.join(setups, 'esm/src/publish.js'), 'utf8'));
const good = (setup: string): Promise<string> => readFile(path.join(setups, setup, 'src/publish.js'), 'utf8');

/** What the last commit holds of a file. */
const committed = (folder: string, file: string): Promise<string> =>
  succeeds(`git show HEAD:${file}`, folder);
const commits = async (folder: string): Promise<number> =>
  Number(await succeeds('git rev-list --count HEAD', folder));

const CALLER = `import { atomically } from './helper.js';
export const place = (record) => atomically((tx) => tx.send(record).catch(() => tx.send(record)));
`;

/**
 * Gives a function that commits an edit of a correct helper, whose caller has a mistake and is untracked so
 * far.
 */
async function helperWithCaller(
  folder: string,
  env?: Record<string, string>,
): Promise<() => Promise<number>> {
  await succeeds('git reset -q --hard', folder);
  await writeFile(path.join(folder, 'src/helper.js'), `${KAFKA_MODULE}\nexport ${ATOMICALLY}\n`);
  await writeFile(path.join(folder, 'src/caller.js'), CALLER);
  return async () =>
    (await run('echo // >> src/helper.js && git add src/helper.js && git commit -m helper', folder, env))
      .status;
}

const TRACK_ALL = 'git add -A && git commit --no-verify -m all';

/** The first code block in a language under a heading of the manual. */
async function snippet(page: string, heading: string, language: string): Promise<string> {
  const blocks = blocksUnder(await readFile(path.join(root, page), 'utf8'), heading);
  const block = blocks.find((candidate) => candidate.language === language);
  if (!block) throw new Error(`${page} has no ${language} block under "${heading}"`);
  return block.code;
}

const readmeHooks = (): Promise<string> => snippet('README.md', 'Command line, pre-commit and CI', 'yaml');

/**
 * Checks the recommended set-up: a mistake in a staged file stops the commit, and one in a caller that was
 * not edited stops only the push. The remote is a bare repository on disk.
 */
async function expectCommitAndPushChecks(folder: string, env?: Record<string, string>): Promise<void> {
  const remote = await mkdtemp(path.join(tmpdir(), 'remote-'));
  onTestFinished(() => rm(remote, { recursive: true, force: true }));
  await succeeds('git init -q --bare', remote);
  const push = (): ReturnType<typeof run> => run(`git push ${remote} HEAD:refs/heads/main`, folder, env);
  expect(await push()).toMatchObject({ status: 0 });

  await writeFile(path.join(folder, 'src/staged.mts'), BAD);
  const committing = await run('git add -A && git commit -m staged', folder, env);
  expect(committing.status).toBe(1);
  expect(committing.stdout + committing.stderr).toContain('kafka-transactions/require-transaction-end');

  const commitHelper = await helperWithCaller(folder, env);
  await succeeds(TRACK_ALL, folder);
  expect(await commitHelper()).toBe(0);
  const pushing = await push();
  expect(pushing.status).toBe(1);
  expect(pushing.stdout + pushing.stderr).toMatch(/src\/caller\.js.*no-transactional-send-retry/);

  await succeeds('git rm -q src/caller.js src/helper.js && git commit -m removed', folder, env);
  expect(await push()).toMatchObject({ status: 0 });
}

it('has the hooks of the manual in the example for husky', async () => {
  // The example has ESLint, so it adds the options that the manual names for a team.
  const read = async (file: string): Promise<string> =>
    (await readFile(path.join(setups, 'husky', file), 'utf8')).replace(
      ' --preset eslint --pass-on-unpruned-suppressions',
      '',
    );
  const documented = (language: string): Promise<string> =>
    snippet('docs/integrations.md', 'husky and lint-staged', language);

  for (const hook of ['.husky/pre-commit', '.husky/pre-push']) {
    expect(await documented('sh')).toContain(`echo "${(await read(hook)).trim()}" > ${hook}`);
  }
  expect(JSON.parse(await read('package.json'))).toMatchObject(
    JSON.parse(await documented('json')) as object,
  );
});

describe('husky with lint-staged', () => {
  let folder = '';
  const commit = (): ReturnType<typeof run> => run('git add -A && git commit -m change', folder);

  /** Adds options to the commit hook's command, until the end of the test. */
  async function addToHook(options: string): Promise<void> {
    const file = path.join(folder, 'package.json');
    const manifest = await readFile(file, 'utf8');
    const commitManifest = async (text: string): Promise<void> => {
      await writeFile(file, text);
      await succeeds('git commit --no-verify --amend --no-edit package.json', folder);
    };
    await commitManifest(manifest.replace('--preset eslint', `$& ${options}`));
    onTestFinished(() => commitManifest(manifest));
  }

  beforeAll(async () => {
    ({ folder } = await copied('setups/husky'));
    await succeeds(`git init -q && ${IDENTITY} && echo node_modules > .gitignore`, folder);
    await succeeds(INSTALL, folder);
    await succeeds('git add -A && git commit -m first', folder);
  }, SLOW);
  afterAll(() => rm(folder, { recursive: true, force: true }), SLOW);

  it(
    'lets a good commit pass',
    async () => {
      expect(await commits(folder)).toBe(1);
      expect(await committed(folder, 'src/publish.js')).toBe(await good('husky'));
    },
    SLOW,
  );

  it(
    'with --fix, fixes what can be fixed, and commits it fixed',
    async () => {
      await addToHook('--fix');
      await writeFile(path.join(folder, 'src/fixable.js'), await fixable());

      expect(await commit()).toMatchObject({ status: 0 });
      expect(await committed(folder, 'src/fixable.js')).toContain(ABORTS_ONCE);
    },
    SLOW,
  );

  it.each(['src/bad.js', 'src/bad.ts'])(
    'blocks a commit of %s, and says why',
    async (file) => {
      await writeFile(path.join(folder, file), BAD);
      const { status, stderr, stdout } = await commit();
      await rm(path.join(folder, file));

      expect(status).toBe(1);
      expect(stdout + stderr).toContain('kafka-transactions/require-transaction-end');
      expect(await commits(folder)).toBe(2);
    },
    SLOW,
  );

  it(
    'checks the staged files at a commit, and the project at a push',
    () => expectCommitAndPushChecks(folder),
    SLOW,
  );

  it.runIf(IS_EXHAUSTIVE)(
    'with --dependents --fix, agrees with ESLint and CI from the first baseline to a new mistake',
    async () => {
      await addToHook('--dependents --fix');
      const CHECK = `${BIN}kafka-transactions check --preset eslint`;
      const write = (file: string, text: string): Promise<void> => writeFile(path.join(folder, file), text);
      const read = (file: string): Promise<string> => readFile(path.join(folder, file), 'utf8');
      /** The exit codes of ESLint, the step in CI and the hook. */
      const statuses = async (): Promise<number[]> =>
        [await run(`${BIN}eslint .`, folder), await run(CHECK, folder), await commit()].map(
          ({ status }) => status,
        );
      // Only the setting reveals the mistake behind the wrapper, and `strict` would record another.
      const settings =
        "{ settings: { 'kafka-transactions': { modules: { '@acme/kafka': 'kafkajs' } } } },\n];";
      await write('eslint.config.js', (await read('eslint.config.js')).replace(/\];\n$/, settings));
      await write('src/old.ts', await fixable());
      await write('src/wrapped.ts', (await fixable()).replace("'kafkajs'", "'@acme/kafka'"));
      await write('src/unsafe.js', withoutId(await read('src/publish.js')));

      const refused = await run(`${BIN}kafka-transactions check --suppress-all`, folder);
      expect(refused.status).toBe(2);
      await succeeds(
        /`(npx --no -- kafka-transactions check .*?)`/.exec(refused.stderr)?.[1] ?? 'false',
        folder,
      );
      expect(await read('eslint-suppressions.json')).toContain('src/wrapped.ts');
      await succeeds(`${BIN}eslint . && git add -A && git commit --no-verify -m baseline`, folder);

      const comment = '// eslint-disable-next-line kafka-transactions/require-transaction-end -- reviewed';
      await write('src/reviewed.js', BAD);
      const { stdout } = await run(`${CHECK} --format json`, folder);
      const lines = BAD.split('\n');
      const [{ line }] = (JSON.parse(stdout) as { reports: [{ line: number }] }).reports;
      await write('src/reviewed.js', lines.toSpliced(line - 1, 0, comment).join('\n'));
      expect(await statuses()).toEqual([0, 0, 0]);

      // The hook leaves the recorded error alone, although it has an autofix.
      await write('src/old.ts', `${await read('src/old.ts')}// edited\n`);
      expect(await statuses()).toEqual([0, 0, 0]);

      await succeeds(`${BIN}eslint . --fix --pass-on-unpruned-suppressions`, folder);
      expect(await read('src/reviewed.js')).toContain(comment);
      expect((await run(`${CHECK} --fix`, folder)).stdout).toContain('ESLint fails on that.');
      expect(await statuses()).toEqual([2, 1, 0]);
      await succeeds(`${CHECK} --prune-suppressions`, folder);
      expect(await statuses()).toEqual([0, 0, 0]);

      await write('src/new.js', BAD);
      expect(await statuses()).toEqual([1, 1, 1]);
    },
    SLOW,
  );

  it(
    "with --dependents, is blocked by a helper's caller only once that is tracked",
    async () => {
      await addToHook('--dependents');
      const commitHelper = await helperWithCaller(folder);
      expect(await commitHelper()).toBe(0);

      await succeeds(TRACK_ALL, folder);
      expect(await commitHelper()).toBe(1);
    },
    SLOW,
  );
});

it('names a revision for pre-commit that is in the history and has the hooks', async () => {
  const config = await readFile(path.join(setups, 'pre-commit/.pre-commit-config.yaml'), 'utf8');
  const revision = /rev: (\S+)/.exec(config)?.[1] ?? '';

  // A tag is not in every clone, and pre-commit never updates a branch.
  expect(revision).toMatch(/^[\da-f]{40}$/);
  if ((await succeeds('git rev-parse --is-shallow-repository', root)).trim() === 'true') return;
  await succeeds(`git merge-base --is-ancestor ${revision} HEAD`, root);
  expect(await succeeds(`git show ${revision}:.pre-commit-hooks.yaml`, root)).toContain(
    'id: kafka-transactions',
  );
});

it('has a hook for pre-commit with each preset', async () => {
  const { folder, remove } = await installed('setups/esm');
  onTestFinished(remove);
  await writeFile(path.join(folder, 'src/bad.ts'), BAD);
  await writeFile(path.join(folder, 'src/unsafe.js'), withoutId(await good('pre-commit')));
  await succeeds('git init -q', folder);
  const manifest = await readFile(path.join(root, '.pre-commit-hooks.yaml'), 'utf8');
  const statuses: Record<string, number[]> = {};
  for (const { id, entry } of parseYaml(manifest) as { id: string; entry: string }[]) {
    const ends = [
      await run(`${BIN}${entry} src/bad.ts`, folder),
      await run(`${BIN}${entry} src/unsafe.js`, folder),
    ];
    statuses[id] = ends.map(({ status }) => status);
  }

  expect(statuses).toEqual({ 'kafka-transactions': [1, 0], 'kafka-transactions-strict': [1, 1] });
});

describe('the hosted hook, beside an older `nodejs`', () => {
  /** A project that is about to make its first commit, with these hooks from a copy of this repository. */
  async function projectWith(hooks: object): Promise<{ folder: string; commit: () => Promise<Ended> }> {
    const scratch = await realpath(await mkdtemp(path.join(tmpdir(), 'hosted-hook-')));
    onTestFinished(() => rm(scratch, { recursive: true, force: true }), SLOW);
    const env = await installPreCommit(path.join(scratch, 'home'), 'pre-commit', [posingAs('20.0.0')]);
    const repository = await committedRepository(scratch);
    const folder = path.join(scratch, 'project');
    await cp(path.join(setups, 'pre-commit'), folder, { recursive: true });
    const repos = [{ repo: repository.folder, rev: repository.revision, ...hooks }];
    await writeFile(path.join(folder, '.pre-commit-config.yaml'), JSON.stringify({ repos }));
    await succeeds(`git init -q && ${IDENTITY} && pre-commit install`, folder, env);
    return { folder, commit: () => run('git add -A && git commit -m change', folder, env) };
  }

  async function remedy(): Promise<{ hooks: [{ language_version: string }] }> {
    const yaml = await snippet('docs/integrations.md', 'pre-commit with an older Node.js', 'yaml');
    return parseYaml(yaml) as { hooks: [{ language_version: string }] };
  }

  it("passes a good commit and blocks a bad one, with the manual's `language_version`", async () => {
    const { hooks } = await remedy();
    const { folder, commit } = await projectWith({ hooks });
    const mirror = await mirrorOfNode(path.dirname(folder), hooks[0].language_version);
    await writeFile(path.join(folder, 'setup.cfg'), `[nodeenv]\nmirror = ${mirror}\n`);

    const first = await commit();
    expect(first.status, first.stderr).toBe(0);

    await writeFile(path.join(folder, 'src/bad.ts'), BAD);
    const { status, stderr } = await commit();
    expect(status).toBe(1);
    expect(stderr).toContain('kafka-transactions/require-transaction-end');
  });

  it.runIf(IS_EXHAUSTIVE)('is not installed without it, and names that remedy', async () => {
    const { hooks } = await remedy();
    const { commit } = await projectWith({ hooks: [{ id: 'kafka-transactions' }] });
    const { status, stderr } = await commit();

    expect(status).toBe(1);
    expect(stderr).toContain(`add "language_version: ${hooks[0].language_version}" to the hook`);
  });
});

// The newest release installs a hook from git. Version 3 packs it first. Each builds the package once more.
describe.runIf(IS_EXHAUSTIVE).each(['pre-commit', 'pre-commit<4'])('the newest %s', (requirement) => {
  let folder = '';
  let repository = '';
  let revision = '';
  let env: Record<string, string> = {};
  const commit = (): ReturnType<typeof run> => run('git add -A && git commit -m change', folder, env);

  beforeAll(async () => {
    folder = await realpath(await mkdtemp(path.join(tmpdir(), 'hooks-')));
    env = await installPreCommit(`${folder}-home`, requirement);
    ({ folder: repository, revision } = await committedRepository(tmpdir()));
    await cp(path.join(setups, 'pre-commit'), folder, { recursive: true });
    const config = path.join(folder, '.pre-commit-config.yaml');
    const text = await readFile(config, 'utf8');
    await writeFile(
      config,
      text.replace(/repo: .*/, `repo: ${repository}`).replace(/rev: .*/, `rev: ${revision}`),
    );
    await succeeds(`git init -q && ${IDENTITY} && pre-commit install --install-hooks`, folder, env);
    await succeeds('git add -A && git commit -m first', folder, env);
  }, SLOW);
  afterAll(async () => {
    for (const place of [folder, repository, `${folder}-home`]) {
      await rm(place, { recursive: true, force: true });
    }
  }, SLOW);

  it(
    'lets a good commit pass',
    async () => {
      expect(await commits(folder)).toBe(1);
      expect(await committed(folder, 'src/publish.js')).toBe(await good('pre-commit'));
    },
    SLOW,
  );

  it(
    'fixes what can be fixed, and lets it be looked at before it is committed',
    async () => {
      await writeFile(path.join(folder, 'src/fixable.ts'), await fixable());
      const { status, stderr, stdout } = await commit();

      expect(status).toBe(1);
      expect(stdout + stderr).toContain('files were modified by this hook');
      expect(await commit()).toMatchObject({ status: 0 });
      expect(await committed(folder, 'src/fixable.ts')).toContain(ABORTS_ONCE);
    },
    SLOW,
  );

  it(
    'blocks a bad commit, and says why',
    async () => {
      await writeFile(path.join(folder, 'src/bad.ts'), BAD);
      const { status, stderr, stdout } = await commit();

      expect(status).toBe(1);
      expect(stdout + stderr).toContain('kafka-transactions/require-transaction-end');
      expect(await commits(folder)).toBe(2);
    },
    SLOW,
  );

  it(
    "is blocked by a helper's tracked caller, which --ignore-pattern leaves out and `exclude` does not",
    async () => {
      const commitHelper = await helperWithCaller(folder, env);
      const configure = async (fields: object): Promise<void> => {
        const repos = [{ repo: repository, rev: revision, hooks: [{ id: 'kafka-transactions', ...fields }] }];
        await writeFile(path.join(folder, '.pre-commit-config.yaml'), JSON.stringify({ repos }));
        await succeeds(TRACK_ALL, folder);
      };
      expect(await commitHelper()).toBe(0);

      await configure({ exclude: '^src/caller' });
      expect(await commitHelper()).toBe(1);

      await configure({ args: ['--ignore-pattern', 'src/caller.js'] });
      expect(await commitHelper()).toBe(0);
    },
    SLOW,
  );

  it(
    "checks the staged files at a commit, and the project at a push, with the README's hooks",
    async () => {
      const project = await installed('setups/esm');
      onTestFinished(project.remove);
      await writeFile(path.join(project.folder, 'src/publish.js'), await good('pre-commit'));
      await writeFile(path.join(project.folder, '.pre-commit-config.yaml'), await readmeHooks());
      await succeeds(
        `git init -q && ${IDENTITY} && echo node_modules > .gitignore && ${TRACK_ALL} && pre-commit install`,
        project.folder,
        env,
      );

      await expectCommitAndPushChecks(project.folder, env);
    },
    SLOW,
  );

  it(
    'does the same with the published hook, if its entry is overridden',
    async () => {
      const project = await realpath(await mkdtemp(path.join(tmpdir(), 'hooks-')));
      onTestFinished(() => rm(project, { recursive: true, force: true }));
      await cp(path.join(setups, 'pre-commit'), project, { recursive: true });
      const firstLines = (await readmeHooks()).split('\n').slice(0, 2).join('\n');
      const page = await readFile(path.join(root, 'docs/integrations.md'), 'utf8');
      const hooks = blocksUnder(page, 'pre-commit without installing the package').at(-1)?.code ?? '';
      const repos = [{ repo: repository, rev: revision, ...(parseYaml(hooks) as object) }];
      await writeFile(
        path.join(project, '.pre-commit-config.yaml'),
        `${firstLines}\nrepos: ${JSON.stringify(repos)}`,
      );
      await succeeds(`git init -q && ${IDENTITY} && ${TRACK_ALL} && pre-commit install`, project, env);

      await expectCommitAndPushChecks(project, env);
    },
    SLOW,
  );

  // try-repo installs everything once more; run uses the environment that is there.
  it.each(['run', 'try-repo'])(
    'offers both presets to pre-commit %s',
    async (command) => {
      const hooks = [{ id: 'kafka-transactions' }, { id: 'kafka-transactions-strict' }];
      await writeFile(
        path.join(folder, 'both.yaml'),
        JSON.stringify({ repos: [{ repo: repository, rev: revision, hooks }] }),
      );
      const from = command === 'run' ? '--config both.yaml' : repository;
      const good = await readFile(path.join(folder, 'src/publish.js'), 'utf8');
      await writeFile(path.join(folder, 'src/unsafe.js'), withoutId(good));
      const { stdout } = await run(`pre-commit ${command} ${from} --files src/unsafe.js`, folder, env);

      expect(stdout).toMatch(/^Kafka transactions\.+Passed$/m);
      expect(stdout).toMatch(/^Kafka transactions \(strict\)\.+Failed$/m);
      expect(stdout).toContain('kafka-transactions/valid-transactional-producer');
    },
    SLOW,
  );
});
