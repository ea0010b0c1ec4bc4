/* The limits of the selection count only code that can reach a transaction. */
import { describe, expect, it } from 'vitest';
import { MAX_INDEXED_FILES, MAX_SEARCHED_FILES } from '../../../../../src/analysis/coverage-limits.ts';
import { stepsOfSearches } from '../../../../../src/analysis/core.ts';
import { skipReasonOf } from '../../../../../src/analysis/index.ts';
import { isInLargePackage } from '../../../../../src/analysis/selection/names/distance.ts';
import { checked } from '../../../../harness/checked.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { transaction } from '../../../../harness/twins.ts';

type Files = Record<string, string>;

const copies = (count: number, text: string): Files =>
  Object.fromEntries(Array.from({ length: count }, (_, n) => [`copy${n}.js`, text]));

const retried = (call: string): string => `try { await ${call}; } catch { await ${call}; }`;

const BUS: Files = {
  'kafka.js': `${KAFKA_MODULE} await producer.connect(); export async function publish(messages) { ${transaction()} }`,
  'bus.js':
    "import { publish } from './kafka.js'; export class Bus { create(rows) { return publish(rows); } }",
};

const creator = (options: string): string =>
  `import { Bus } from './bus.js'; import { Job } from './job.js'; export const job = new Job({ ${options} });`;

const TWO_INJECTORS: Files = {
  ...BUS,
  'a.js': creator('bus: new Bus(), audit: new Bus()'),
  'z.js': creator('bus: new Bus()'),
  'job.js': `export class Job {
    constructor({ bus, audit }) { this.bus = bus; this.audit = audit; }
    async run(rows) { await this.bus.create(rows); }
    async record(rows) { if (this.audit) { ${retried('this.audit.create(rows)')} } }
  }`,
};

const DISTANT_METHOD: Files = {
  ...BUS,
  'parts.js':
    "import { Bus } from './bus.js'; export class Parts { static build() { return { bus: new Bus() }; } }",
  'context.js':
    "import { Parts } from './parts.js'; const parts = Parts.build(); export const context = () => ({ parts });",
  'app.js': "import { context } from './context.js'; export const getBus = () => context().parts.bus;",
  'job.js': `import { getBus } from './app.js'; export async function run(rows) { ${retried('getBus().create(rows)')} }`,
};

const checkJob = (files: Files) => checked(new TestProject(files).root, 'job.js');

describe.each([
  ['two injectors', TWO_INJECTORS],
  ['a distant method', DISTANT_METHOD],
])('the reports of a service with %s', (_, files) => {
  it.each([
    ['unrelated files', copies(50, 'export const add = (table) => table.create();')],
    ['comments in related files', copies(15, "import './kafka.js'; // create\n/** @type {number} create */")],
  ])('stay the same with %s', async (_, padding) => {
    const { reports } = await checkJob(files);

    expect(reports).not.toEqual([]);
    expect((await checkJob({ ...files, ...padding })).reports).toEqual(reports);
  });
});

it('a package with a few long callers is large', () => {
  const callers = copies(6, `import './kafka.js'; ${'work(item);\n'.repeat(600)}`);
  const project = new TestProject({ ...BUS, ...callers });

  expect(isInLargePackage(project.path('bus.js'), project.root)).toBe(true);
});

it('a package with too many files to index is large for the files that are left out', () => {
  const project = new TestProject({ ...BUS, ...copies(MAX_INDEXED_FILES, '') });

  expect(isInLargePackage(project.path('kafka.js'), project.root)).toBe(true);
  expect(isInLargePackage(project.path('bus.js'), project.root)).toBe(false);
});

describe('a method that is four files away in a very large package', () => {
  const chain = (count: number): Files => ({
    ...DISTANT_METHOD,
    ...copies(count, "import './kafka.js';"),
    'outer.js': "import { getBus } from './app.js'; export const current = () => getBus();",
    'job.js': `import { current } from './outer.js'; export async function run(rows) { ${retried('current().create(rows)')} }`,
  });

  const skipReasonAmong = (count: number) => {
    const files = chain(count);
    const project = new TestProject(files);
    const context = { filename: project.path('job.js'), cwd: project.root, settings: {} };
    return skipReasonOf(sourceOf(files['job.js'] ?? ''), context);
  };

  it('selects its caller among 200 related files', () => {
    expect(skipReasonAmong(200)).toBeUndefined();
  });

  // knownMiss: in a large package, `outer.js` is too far from Kafka to be executed.
  it('is not followed there', async () => {
    expect((await checkJob(chain(200))).reports).toEqual([]);
  });

  it('does not select it among 300, so that names cannot flood an import cycle', () => {
    expect(skipReasonAmong(300)).toBe('transaction-not-used');
  });
});

describe('a package with more injectors than the search executes', () => {
  const service = (count: number, comment = ''): Files => ({
    ...BUS,
    ...copies(
      count,
      "import { Bus } from './bus.js'; import { run } from './job.js'; export const start = (rows) => run(new Bus(), rows);",
    ),
    'job.js': `${comment}\nexport async function run(bus, rows) { ${retried('bus.create(rows)')} }`,
  });

  it('counts the steps of the search, which do not grow with further files', async () => {
    const stepsFor = async (count: number): Promise<number> => {
      const before = stepsOfSearches();
      await checkJob(service(count));
      return stepsOfSearches() - before;
    };
    const steps = await stepsFor(MAX_SEARCHED_FILES + 10);

    expect(steps).toBeGreaterThan(0);
    expect(await stepsFor(2 * MAX_SEARCHED_FILES)).toBe(steps);
  });

  it('gets one note and the same reports, whichever files are checked', async () => {
    const files = service(MAX_SEARCHED_FILES + 10);
    const [alone, all] = [
      await checkJob(files),
      await checked(new TestProject(files).root, 'copy99.js', 'copy0.js', 'job.js'),
    ];

    expect(alone.reports).not.toEqual([]);
    expect(all.reports.filter(({ file }) => file === 'job.js')).toEqual(alone.reports);
    for (const { notes } of [alone, all]) {
      expect(notes.filter(({ reason }) => reason === 'step-limit')).toMatchObject([
        {
          file: 'job.js',
          message:
            "The search for injected publishers covers 200 files of this package, and left out copy9.js. If this file is passed a publisher, annotate that parameter with the publisher's class, so that its calls are checked.",
        },
      ]);
    }
  });

  it('gets no note once the parameter has a type', async () => {
    const { reports, notes } = await checkJob(
      service(MAX_SEARCHED_FILES + 10, "/** @param {import('./bus.js').Bus} bus */"),
    );

    expect(reports).not.toEqual([]);
    expect(notes.filter(({ reason }) => reason === 'step-limit')).toEqual([]);
  });
});
