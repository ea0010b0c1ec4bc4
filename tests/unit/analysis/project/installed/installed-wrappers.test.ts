import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { fingerprint } from '../../../../../src/analysis/selection/fingerprint.ts';
import { refresh } from '../../../../../src/analysis/project/snapshot.ts';
import { resolveSpecifier } from '../../../../../src/analysis/project/resolution/resolver.ts';
import { hasOnlyUnusedWrappers } from '../../../../../src/analysis/selection/unused-wrappers.ts';
import { checked } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { MANIFEST, MISTAKE, mistake, NEW_PRODUCER } from '../../../../harness/linted-project.ts';
import {
  below,
  builtByEsbuild,
  builtByTsc,
  compiledByTsc,
  SOURCES,
  INSTALLED,
  projectWith,
  RESEND,
  RESENDING,
  SEND,
  withProducer,
  withWriter,
} from '../../../../harness/installed/wrapper.ts';

const BUILT = builtByTsc();
const APP = { 'app.ts': RESENDING };
const DESCRIBED = { modules: { '@acme/kafka': 'kafkajs' } } as const;

const withManifest = (manifest: object) => ({
  ...BUILT,
  'package.json': JSON.stringify({ main: 'dist/index.js', ...manifest }),
});
const withAppended = (file: string, text: string) => ({ ...BUILT, [file]: `${BUILT[file] ?? ''}\n${text}` });

const without = (file: string) => Object.fromEntries(Object.entries(BUILT).filter(([name]) => name !== file));

function linkedFrom(folder: string) {
  const project = projectWith(BUILT, APP, folder);
  mkdirSync(project.path('node_modules/@acme'), { recursive: true });
  symlinkSync(project.path(folder), project.path(INSTALLED), 'junction');
  return project;
}

describe('an installed package', () => {
  it.each([
    [{ peerDependencies: MANIFEST.dependencies }, RESEND],
    [
      { ...MANIFEST, main: undefined, exports: { types: './dist/index.d.ts', default: './dist/index.js' } },
      RESEND,
    ],
    [{ devDependencies: MANIFEST.dependencies }, []],
  ])('with the manifest %j gives %j', (manifest, rules) => {
    expect(projectWith(withManifest(manifest), APP).lint('app.ts')).toEqual(rules);
  });

  it('is named in the same way under npm and pnpm', () => {
    const messages = linkedFrom(`node_modules/.pnpm/@acme+kafka@1.0.0/${INSTALLED}`).messages('app.ts');

    expect(messages).toEqual(projectWith(BUILT, APP).messages('app.ts'));
    expect(messages[0]?.message).toMatch(/`send\(\)` \(@acme\/kafka\/dist\/writer\.js:\d+\)/);
  });

  it('is found in a node_modules above the root of the project', () => {
    const manifest = JSON.stringify({ dependencies: { '@acme/kafka': '^1.0.0' } });
    const project = projectWith(
      BUILT,
      below('service', { ...APP, '.git/HEAD': '', 'package.json': manifest }),
    );

    expect(project.lint('service/app.ts')).toEqual(RESEND);
  });

  it('is followed into another wrapper', () => {
    const outer = { 'package.json': JSON.stringify(MANIFEST), 'index.js': "export * from 'inner';" };

    expect(projectWith(outer, { ...APP, ...below('node_modules/inner', BUILT) }).lint('app.ts')).toEqual(
      RESEND,
    );
  });

  it('in CommonJS gives all of its exports to a default import', () => {
    const text = RESENDING.replace(/import (\{.*\}) (.*)/, 'import all $2 const $1 = all;');

    expect(projectWith(BUILT, { 'app.mjs': text }).lint('app.mjs')).toEqual(RESEND);
  });

  it.each([{ crossFile: false }, DESCRIBED])('is not read with the settings %j', (settings) => {
    expect(projectWith(BUILT, APP).lint('app.ts', settings)).toEqual([]);
  });

  it.each(['carelessly', 'withoutAbort'])('keeps the mistakes of `%s` to itself', async (helper) => {
    const { root } = projectWith(BUILT, {
      'app.ts': withProducer(`await ${helper}(producer, (tx) => ${SEND});`).replace(
        'process.exit(1)',
        'throw error',
      ),
    });

    expect(await checked(root)).toMatchObject({
      reports: [],
      notes: [],
      coverage: [{ file: 'app.ts', transactions: 1 }],
    });
  });

  it.each([
    ['no-operation-outside-transaction', `() => ${SEND.replace('tx', 'producer')}`],
    ['valid-operation-order', '(tx) => tx.commit()'],
  ])('leaves %s to the callback that causes it', (rule, callback) => {
    expect(
      projectWith(BUILT, { 'app.ts': withProducer(`await atomically(producer, ${callback});`) }).lint(
        'app.ts',
      ),
    ).toEqual([rule]);
  });

  it.each([
    [
      'an object',
      'await write(tx, record).catch(() => write(tx, record))',
      'return tx.send(missing.encode(record));',
      RESEND,
    ],
    ['a function', 'await tx.send(await write(record))', 'return missing(tx);', []],
  ])('does not end the path where it lacks %s', (_, use, body, rules) => {
    const wrapper = withAppended(
      'dist/index.js',
      `let missing; exports.write = async (tx, record) => { ${body} };`,
    );
    const head = `import { Kafka } from 'kafkajs'; import { write } from '@acme/kafka'; export const producer = ${NEW_PRODUCER};`;

    expect(
      projectWith(wrapper, { 'app.ts': mistake(head).replace('await tx.send(...record)', use) }).lint(
        'app.ts',
      ),
    ).toEqual([...rules, ...MISTAKE]);
  });

  it('gets a note at its call if the transaction is lost inside it', async () => {
    const wrapper = {
      ...BUILT,
      'dist/transactions.js':
        "exports.atomically = async (producer, work) => require('effects').run(await producer.transaction(), work);",
    };
    const { root } = projectWith(wrapper, { 'app.ts': withProducer('await atomically(producer, value);') });

    expect((await checked(root)).notes).toMatchObject([
      { reason: 'lost-transaction', file: 'app.ts', line: 6 },
    ]);
  });

  it('need not be parsed until some file of the project uses its transactions', () => {
    const text = "import { shared } from '@acme/kafka'; export const log = (record) => shared.send(record);";
    const project = projectWith(builtByTsc({ experimentalDecorators: true }), { 'log.ts': text });
    const isUnused = () => hasOnlyUnusedWrappers(project.path('log.ts'), text, project.root);

    expect(isUnused()).toBe(true);
    project.write(APP);
    refresh();
    expect(isUnused()).toBe(false);
  });

  it('that holds the producer gets advice that the project can follow', () => {
    const project = projectWith(BUILT, {
      'held.ts': withWriter('await writer.write(value).catch(() => process.exit(1));', ''),
      'passed.ts': withProducer(`await atomically(producer, (tx) => ${SEND}).catch(() => {});`),
    });

    expect(project.messages('held.ts')[0]?.message).toContain(
      "After any error, even from the begin or the abort, call `process.exit(1)` (a restart may resend committed records), unless '@acme/kafka' can replace its producer.",
    );
    expect(project.messages('passed.ts')[0]?.message).toContain(
      'After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    );
  });

  it.each([
    // The package calls this function, so the removal of its retry is left to the editor.
    [`async (tx) => { await withRetry(() => ${SEND}); }`, true],
    // The type of the helper's result is unknown, so the program might not compile without the helper.
    [`(tx) => withRetry(() => ${SEND})`, false],
  ])('is not changed by a fix of %s', async (work, hasEditorFix) => {
    const text = withProducer(`await atomically(producer, ${work});`);
    const project = projectWith(BUILT, { 'app.ts': text });
    const { out } = await invoked(['check', '--fix', '--unsafe-fixes'], project.root);

    expect(out.includes('editor fix:')).toBe(hasEditorFix);
    expect(readFileSync(project.path('app.ts'), 'utf8')).toBe(text);
    for (const [name, built] of Object.entries(below(INSTALLED, BUILT))) {
      expect(readFileSync(project.path(name), 'utf8')).toBe(built);
    }
  });

  it('changes the reports and the fingerprint when it is installed or upgraded', () => {
    const project = projectWith({}, APP);
    const versions = [
      {},
      BUILT,
      withManifest({ ...MANIFEST, version: '1.0.1' }),
      { 'dist/errors.js': 'exports.retry = (work) => work();' },
    ];
    const fingerprints = new Set<string>();
    const reports = versions.map((files) => {
      project.write(below(INSTALLED, files));
      const rules = project.lint('app.ts');
      fingerprints.add(fingerprint(project.root));
      return rules;
    });

    expect(reports).toEqual([[], RESEND, RESEND, []]);
    expect(fingerprints.size).toBe(versions.length);
  });
});

describe('a package whose client is optional', () => {
  const OPTIONAL_PEER = {
    peerDependencies: MANIFEST.dependencies,
    peerDependenciesMeta: { kafkajs: { optional: true } },
  };
  const TRANSPORT = `exports.Transport = class {
    connect(options) { this.producer = new (require('kafkajs').Kafka)(options).producer(options.producer); }
    publish(record) { return this.producer.send(record); }
  };`;

  it.each([OPTIONAL_PEER, { optionalDependencies: MANIFEST.dependencies }])(
    'is not read if it keeps its producer to itself, with the manifest %j',
    (manifest) => {
      const project = projectWith({ 'package.json': JSON.stringify(manifest), 'index.js': TRANSPORT }, APP);

      expect(resolveSpecifier('@acme/kafka', project.path('app.ts'), project.root)).toEqual({
        kind: 'package',
        name: '@acme/kafka',
      });
    },
  );

  it('is read if it has transactions', () => {
    expect(projectWith(withManifest(OPTIONAL_PEER), APP).lint('app.ts')).toEqual(RESEND);
  });

  it('is read if it returns a producer', () => {
    const wrapper = {
      'package.json': JSON.stringify(OPTIONAL_PEER),
      'index.js': "exports.open = (options) => new (require('kafkajs').Kafka)({}).producer(options);",
    };
    const head = "import { open } from '@acme/kafka'; const producer = open({ transactionalId: 'a' });";

    expect(projectWith(wrapper, { 'app.ts': mistake(head) }).lint('app.ts')).toContain(MISTAKE[0]);
  });
});

describe('a wrapper that cannot be read', () => {
  const inferred = mistake("import { shared } from '@acme/kafka';", 'shared').replace(
    'send(...record)',
    "send({ topic: 'orders', messages: [record] })",
  );

  it.each([
    ['index.js is minified', () => builtByEsbuild({ minify: true })],
    [
      'transactions.js is compiled to ES5',
      () => ({
        ...BUILT,
        'dist/transactions.js': compiledByTsc(SOURCES['transactions.ts'], { target: 'es5' }),
      }),
    ],
    ['index.js is in a build format that is not supported', () => builtByTsc({ module: 'umd' })],
    ['writer.js is too large (over 1 MB)', () => withAppended('dist/writer.js', ' '.repeat(1e6))],
    ['writer.js cannot be parsed', () => withAppended('dist/writer.js', 'const (')],
    ['index.js is missing or empty', () => without('dist/index.js')],
    [
      'index.js is missing or empty',
      () => ({ ...BUILT, 'dist/index.js': '', 'dist/index.d.ts': 'export declare class Writer {}' }),
    ],
    ['writer.js is missing or empty', () => without('dist/writer.js')],
    ['index.js cannot be parsed', () => withAppended('dist/index.js', 'const (')],
    [
      'index.js has the Kafka client bundled into it',
      () => withAppended('dist/index.js', '// node_modules/kafkajs/index.js\nvar require_kafkajs;'),
    ],
  ])('gets one note if %s', async (cause, build) => {
    const { root } = projectWith(build(), { ...APP, 'second.ts': RESENDING, 'third.ts': inferred });
    const { notes, reports } = await checked(root);

    expect(notes.filter(({ kind }) => kind === 'unchecked')).toMatchObject([
      {
        reason: 'unreadable-package',
        file: 'app.ts',
        line: 1,
        message: expect.stringContaining(`because @acme/kafka/dist/${cause}. `) as string,
      },
    ]);
    expect(reports.filter(({ file }) => file === 'third.ts').map(({ rule }) => rule)).toEqual(MISTAKE);
  });

  it('fails --error-on-unchecked, until the settings describe it', async () => {
    const { root } = linkedFrom('../kafka');

    expect(await checked(root, '--error-on-unchecked')).toMatchObject({
      code: 1,
      notes: [
        {
          message:
            "Transactions through '@acme/kafka' are not checked, because it is linked from outside the project. Install the package from a tarball or a registry, or describe it in the setting `modules`.",
        },
      ],
    });
    expect(
      await checked(root, '--error-on-unchecked', '--settings', JSON.stringify(DESCRIBED)),
    ).toMatchObject({ code: 0, notes: [] });
  });

  it('gets a note behind another wrapper', async () => {
    const outer = { 'package.json': JSON.stringify(MANIFEST), 'index.js': "export * from 'inner';" };
    const { root } = projectWith(outer, {
      ...APP,
      ...below('node_modules/inner', builtByEsbuild({ minify: true })),
    });

    expect((await checked(root)).notes[0]?.message).toContain('inner/dist/index.js is minified');
  });

  it('gets a note if its manifest is invalid', async () => {
    const { root } = projectWith(withAppended('package.json', ','), APP);

    expect((await checked(root)).notes[0]?.message).toContain('@acme/kafka/package.json cannot be parsed');
  });

  it('gets no note if it has only types', async () => {
    const manifest = JSON.stringify({ ...MANIFEST, main: '', types: 'index.d.ts' });
    const wrapper = { 'package.json': manifest, 'index.d.ts': "export type { Transaction } from 'kafkajs';" };
    const { root } = projectWith(wrapper, { 'app.ts': "import type { Transaction } from '@acme/kafka';" });

    expect((await checked(root)).notes).toEqual([]);
  });

  it.each([
    ['requires a client', '', [expect.stringContaining("it is in an archive of Yarn's Plug'n'Play")]],
    ['has an optional client', '  peerDependenciesMeta:\n    kafkajs:\n      optional: true\n', []],
  ])("under Plug'n'Play is judged by the lockfile if it %s", async (_, meta, messages) => {
    const lockfile = `__metadata:\n  version: 8\n\n"@acme/kafka@npm:^1.0.0":\n  peerDependencies:\n    kafkajs: ^2.2.4\n${meta}`;
    const { root } = projectWith({}, { ...APP, '.pnp.cjs': '', 'yarn.lock': lockfile });

    expect((await checked(root)).notes.map(({ message }) => message)).toEqual(messages);
  });

  it('gets no note if it has no transactions', async () => {
    const { root } = projectWith({ ...BUILT, 'dist/index.js': ';if(a)b()'.repeat(200) }, APP);

    expect((await checked(root)).notes).toEqual([]);
  });
});
