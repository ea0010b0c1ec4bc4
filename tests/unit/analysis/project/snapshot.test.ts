import { readFileSync, rmSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ESLint } from 'eslint';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import plugin from '../../../../src/index.ts';
import { noteLint, observed, refresh } from '../../../../src/analysis/project/snapshot.ts';
import { invoked } from '../../../harness/invoked.ts';
import {
  ATOMICALLY,
  caller,
  FLOATING,
  KAFKA_MODULE,
  MANIFEST,
  TestProject,
  type Files,
} from '../../../harness/linted-project.ts';

const json = JSON.stringify;
const HELPER = `import { producer } from '../kafka.js'; export ${ATOMICALLY}`;
const HARMLESS = 'export const atomically = (work) => work(console);'.padEnd(HELPER.length);

/**
 * Callers of one helper. Each is linted once, so that only the change itself can tell the plugin to look
 * again.
 */
const callersOf = (specifier: string, count: number): Files =>
  Object.fromEntries(
    Array.from({ length: count }, (_, index) => [
      `${index}.js`,
      caller(`import { atomically } from '${specifier}';`),
    ]),
  );

const projectOf = (files: Files, specifier = './lib/index.js'): TestProject =>
  new TestProject({
    'kafka.js': KAFKA_MODULE,
    'lib/index.js': "export * from './helper.js';",
    'lib/helper.js': HELPER,
    ...callersOf(specifier, 6),
    ...files,
  });

const eslintIn = ({ root }: TestProject): ESLint =>
  new ESLint({ cwd: root, overrideConfigFile: true, overrideConfig: [plugin.configs.strict] });

// With the observations that other test files leave in this process, these projects would count as large.
beforeAll(() => {
  let reads = 0;
  observed(() => ++reads, String)('discards the snapshot');
  refresh();
});

describe('the next lint sees', () => {
  it.each<[string, string, Files, Files]>([
    [
      'a change that keeps the size of an indirect dependency',
      './lib/index.js',
      { 'lib/helper.js': HARMLESS },
      { 'lib/helper.js': HELPER },
    ],
    ['a new file', './lib/new.js', {}, { 'lib/new.js': HELPER }],
    [
      'a new alias',
      '@/helper',
      { 'jsconfig.json': '{}' },
      { 'jsconfig.json': json({ compilerOptions: { paths: { '@/*': ['./lib/*'] } } }) },
    ],
    [
      'a new member',
      'bus',
      { 'package.json': json({ ...MANIFEST, workspaces: ['*'] }) },
      { 'lib/package.json': json({ name: 'bus' }) },
    ],
    [
      'a new dependency on a client',
      './lib/index.js',
      { 'package.json': '{}' },
      { 'package.json': json(MANIFEST) },
    ],
  ])('%s', (_, specifier, before, after) => {
    const project = projectOf(before, specifier);
    expect(project.lint('0.js')).toEqual([]);
    project.write(after);
    expect(project.lint('1.js')).toEqual(FLOATING);
  });

  it('a deleted file', () => {
    const project = projectOf({});
    expect(project.lint('0.js')).toEqual(FLOATING);
    rmSync(project.path('lib/helper.js'));
    expect(project.lint('1.js')).toEqual([]);
  });

  it.each<[string, (eslint: ESLint, file: string) => Promise<ESLint.LintResult[]>]>([
    ['lintFiles()', (eslint, file) => eslint.lintFiles(file)],
    ['lintText()', (eslint, file) => eslint.lintText(readFileSync(file, 'utf8'), { filePath: file })],
  ])('a change after a batch, through %s', async (_, lint) => {
    const project = projectOf({ next: HARMLESS });
    const eslint = eslintIn(project);
    const count = async (file: string): Promise<unknown> =>
      (await lint(eslint, project.path(file)))[0]?.errorCount;

    await eslint.lintFiles('.');
    project.write({ 'lib/helper.js': HARMLESS });
    expect(await count('0.js')).toBe(0);
    project.write({ 'lib/helper.js': HELPER });
    expect(await count('1.js')).toBe(1);
    await rename(project.path('next'), project.path('lib/helper.js'));
    expect(await count('2.js')).toBe(0);
  });
});

it('callbacks in one turn of the event loop each see their own change', async () => {
  const project = projectOf({});
  const helpers = [HELPER, HARMLESS, HELPER, HARMLESS, HELPER, HARMLESS];
  const results = helpers.map(
    (text, index) =>
      new Promise((resolve) =>
        setImmediate(() => {
          project.write({ 'lib/helper.js': text });
          resolve(project.lint(`${index}.js`));
        }),
      ),
  );

  expect(await Promise.all(results)).toEqual([FLOATING, [], FLOATING, [], FLOATING, []]);
});

describe('in a large project, the check for changes', () => {
  /** The number of checks that `lint` causes after a.js was linted. */
  function checksBy(lint: () => void): number {
    vi.useFakeTimers({ toFake: ['performance'] });
    let [reads, stamp] = [0, 'before'];
    onTestFinished(() => {
      vi.useRealTimers();
      vi.unstubAllEnvs();
      stamp = 'after';
      refresh();
    });
    refresh();
    const probe = observed(
      () => ++reads,
      () => stamp,
    );
    for (let index = 0; index < 300; index++) probe(String(index));
    noteLint('a.js');
    reads = 0;
    lint();
    return reads / 300;
  }

  it.each([
    ['is shared by the next file', 'b.js', 0, '', 0],
    ['is repeated for the same file', 'a.js', 0, '', 1],
    ['is repeated after its lifetime', 'b.js', 2001, '', 1],
    ['is repeated for every file on request', 'b.js', 0, 'false', 1],
    ['is not repeated in a declared single run', 'a.js', 2001, 'true', 0],
  ])('%s', (_, file, delay, setting, expected) => {
    const checks = checksBy(() => {
      vi.stubEnv('KAFKA_TRANSACTIONS_SINGLE_RUN', setting);
      vi.advanceTimersByTime(delay);
      noteLint(file);
    });

    expect(checks).toBe(expected);
  });
});

it.each(['check', 'map'])('`%s` checks for changes once, however many files it reads', async (command) => {
  const { root } = projectOf({});
  // The stamp of a new file changes when it is two seconds old.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  await invoked([command, '.'], root);
  let reads = 0;
  observed(
    () => ++reads,
    () => 'unchanged',
  )('probe');
  await invoked([command, '.'], root);

  expect(reads).toBe(2);
});

describe('results do not depend on the order of files', () => {
  const resultsOf = (files: Files, order: readonly string[]): Record<string, string[]> => {
    const project = new TestProject(files);
    return Object.fromEntries(order.map((file) => [file, project.lint(file)]));
  };

  it('in an import cycle', () => {
    const files = {
      'kafka.js': KAFKA_MODULE,
      'lib/a.js':
        "import { b } from './b.js'; import { atomically } from './helper.js'; export const a = (work) => atomically(work), c = (work) => b(work);",
      'lib/b.js': "import { a } from './a.js'; export const b = (work) => a(work);",
      'lib/helper.js': HELPER,
      'one.js': caller("import { b } from './lib/b.js';", 'b'),
      'two.js': caller("import { c } from './lib/a.js';", 'c'),
    };
    const order = Object.keys(files);

    expect(resultsOf(files, order)).toMatchObject({ 'one.js': FLOATING, 'two.js': FLOATING });
    expect(resultsOf(files, order.toReversed())).toEqual(resultsOf(files, order));
  });

  it('with a root inside another', () => {
    const files = {
      'kafka.js': KAFKA_MODULE,
      'inner/.git/HEAD': '',
      'inner/index.js': "export * from '../lib/helper.js';",
      'lib/helper.js': HELPER,
      'inner/one.js': caller("import { atomically } from './index.js';"),
      'two.js': caller("import { atomically } from './inner/index.js';"),
    };
    const expected = { 'inner/one.js': [], 'two.js': FLOATING };

    expect(resultsOf(files, ['inner/one.js', 'two.js'])).toEqual(expected);
    expect(resultsOf(files, ['two.js', 'inner/one.js'])).toEqual(expected);
  });
});

it('memory stays flat while a dependency keeps changing', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const project = projectOf({});
  const heapAfter = (from: number, to: number): number => {
    for (let round = from; round < to; round++) {
      // Each version would keep half a megabyte, in its IR and in what is known of its imports.
      project.write({ 'lib/helper.js': `${HELPER} import 'p${round}${'x'.repeat(500_000)}';` });
      expect(project.lint('0.js')).toEqual(FLOATING);
    }
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = heapAfter(0, 2);

  expect(heapAfter(2, 18) - before).toBeLessThan(4_000_000);
});
