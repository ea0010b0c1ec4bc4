import { execFileSync } from 'node:child_process';
import path from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { CLIENT_TYPES } from '../client-types.js';
import ownManifest from '../../package.json' with { type: 'json' };
import { invoked } from '../cli/invoked.js';
import { project } from '../cli/project.js';
import { FORMS, printed } from './printed.js';
import { RUNNER_CLIENTS, runnerFile, runnerSource, type RunnerClient } from './runners.js';

const manifest = (...names: readonly string[]): string =>
  JSON.stringify({ dependencies: Object.fromEntries(names.map((name) => [name, '*'])) });

const inProject = (text: string, ...args: readonly string[]) =>
  invoked(['runner', ...args], project({ 'package.json': text, '.git': '' }));

const versioned = (client: RunnerClient): string =>
  runnerSource(client).replace('0.0.0-source', ownManifest.version);

describe('kafka-transactions runner', () => {
  it.each([
    ['kafkajs', 'kafkajs'],
    ['@confluentinc/kafka-javascript', 'confluent'],
    ['node-rdkafka', 'rdkafka'],
    ['@platformatic/kafka', 'platformatic'],
  ] as const)('prints the TypeScript module for %s in package.json', async (name, client) => {
    expect(await inProject(manifest('typescript', name))).toEqual({
      code: 0,
      out: versioned(client),
      err: '',
    });
  });

  it.each([
    ['kafkajs-fixes', []],
    ['@platformatic/rdkafka', []],
    ['@confluentinc/kafka-javascript', ['--client', 'rdkafka']],
  ])('takes the types from %s', async (name, args) => {
    const { out } = await inProject(manifest(name), ...args);

    expect([...out.matchAll(/^import type .* from '(.*)';$/gm)].map(([, from]) => from)).toEqual([name]);
  });

  it.each([
    ['{}', '--cjs'],
    ['{ "type": "module" }', '--js'],
  ])('says that it prints TypeScript in the JavaScript package %s, and names %s', async (text, flag) => {
    expect(await inProject(text, '--client', 'kafkajs')).toEqual({
      code: 0,
      out: versioned('kafkajs'),
      err: `note: Printed TypeScript, but this project has no tsconfig.json. For JavaScript, add ${flag}.\n`,
    });
    expect((await inProject(text, '--client', 'kafkajs', flag)).err).toBe('');
  });

  it('has no note below a tsconfig.json', async () => {
    const root = project({ 'tsconfig.json': '{}', 'orders/package.json': manifest('kafkajs') });

    expect((await invoked(['runner'], path.join(root, 'orders'))).err).toBe('');
  });

  it('finds the client at the root of a workspace', async () => {
    const root = project({ 'package.json': manifest('node-rdkafka'), 'orders/package.json': manifest() });

    expect((await invoked(['runner'], path.join(root, 'orders'))).out).toBe(versioned('rdkafka'));
  });

  it.each([
    [
      manifest(),
      [],
      'Found no Kafka client in package.json. Pass --client kafkajs|confluent|rdkafka|platformatic.',
    ],
    [
      manifest('kafkajs', 'node-rdkafka'),
      [],
      'package.json has several Kafka clients: kafkajs, node-rdkafka. Pass --client kafkajs|rdkafka.',
    ],
    [
      manifest(),
      ['--client', 'java'],
      "Unknown client 'java'. Pass --client kafkajs|confluent|rdkafka|platformatic.",
    ],
    [manifest('kafkajs'), ['--js', '--cjs'], 'Choose one of --js and --cjs.'],
    [manifest('kafkajs'), ['runner.ts'], "Unexpected argument 'runner.ts'."],
    ['{', [], 'Cannot read '],
  ])('refuses %s with %j', async (text, args, message) => {
    const { code, out, err } = await inProject(text, ...args);

    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(`kafka-transactions: ${message}`);
  });

  it.each(FORMS)('is named in the note of check on a copy from 0.3.0, as %s', async (form) => {
    const current = await printed('kafkajs', form);
    const root = project({
      'package.json': manifest('kafkajs'),
      [`new.${form}`]: current,
      [`old.${form}`]: current.replace(` ${ownManifest.version}`, ''),
    });
    const { out } = await invoked(['check', '--format', 'json'], root);
    const { notes } = JSON.parse(out) as { notes: { kind: string }[] };

    expect(notes.filter(({ kind }) => kind === 'outdated-runner')).toEqual([
      {
        kind: 'outdated-runner',
        file: `old.${form}`,
        message: `This runner is from 0.3.0, and can lose or double records when a leader moves or sends overlap. Print it again with \`kafka-transactions runner --client kafkajs${form === 'ts' ? '' : ` --${form}`}\`.`,
      },
    ]);
  });

  it('is named in that note even if nothing in the copy is analysed', async () => {
    const [head = ''] = runnerSource('rdkafka').replace(' 0.0.0-source', '').split('\n\n');
    const { out } = await invoked(['check', '--format', 'json'], project({ 'old.js': head }));

    expect(JSON.parse(out)).toMatchObject({ notes: [{ kind: 'outdated-runner', file: 'old.js' }] });
  });

  it.each([
    [[], 0],
    [['--rule', 'no-outdated-runner:error'], 1],
    [['--rule', 'no-outdated-runner:off'], 0],
  ])('is named once by check %j on a faulty copy, which exits with %i', async (args, expected) => {
    const root = project({
      'old.js': (await printed('kafkajs', 'js')).replace(ownManifest.version, '0.5.0'),
    });
    const { code, out } = await invoked(['check', '--format', 'concise', ...args], root);

    expect([code, out.match(/runner --client kafkajs --js/g)?.length]).toEqual([expected, 1]);
  });

  it('has no note on a sound copy from 0.4.0 whose producer has no type', async () => {
    const head = runnerSource('confluent').replace('0.0.0-source', '0.4.0').split('\n', 2).join('\n');
    const code =
      'export async function begin(producer) { const tx = await producer.transaction(); await tx.commit(); }';
    const root = project({
      'package.json': manifest('kafkajs'),
      'runner.js': `${head}\n${code}`,
      'own.js': code,
    });
    const { out } = await invoked(['check', '--format', 'json'], root);

    expect(JSON.parse(out)).toMatchObject({ notes: [{ kind: 'unchecked', file: 'own.js' }] });
  });

  it('has help', async () => {
    expect((await invoked(['runner', '--help'], '.')).out).toContain('--client NAME');
  });

  it('prints JavaScript that Node.js loads with no package installed', async () => {
    const files: Record<string, string> = {};
    for (const client of RUNNER_CLIENTS) {
      files[`${client}.mjs`] = await printed(client, 'js');
      files[`${client}.cjs`] = await printed(client, 'cjs');
    }
    const script = `for (const file of process.argv.slice(1)) {
      const { createTransactionRunner, TransactionError } = await import('./' + file);
      console.log(createTransactionRunner.name, TransactionError.name);
    }`;
    const output = execFileSync(
      process.execPath,
      ['--input-type=module', '-e', script, ...Object.keys(files)],
      {
        cwd: project(files),
        encoding: 'utf8',
      },
    );

    expect(output).toBe('createTransactionRunner TransactionError\n'.repeat(8));
  });

  // `npm run types` checks the parts with this project's stricter options.
  it('prints TypeScript that compiles under `strict` for ES2017', () => {
    // The types of Node.js would bring a newer library with them.
    const host = ts.createCompilerHost({});
    host.readFile = (file) => (/lib\.es(?:201[89]|202|next)/.test(file) ? '' : ts.sys.readFile(file));
    const program = ts.createProgram(
      RUNNER_CLIENTS.map(runnerFile),
      {
        strict: true,
        noUnusedLocals: true,
        noUnusedParameters: true,
        target: ts.ScriptTarget.ES2017,
        lib: ['lib.es2017.d.ts'],
        module: ts.ModuleKind.NodeNext,
        types: ['node'],
        skipLibCheck: true,
        ...CLIENT_TYPES,
      },
      host,
    );

    expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => messageText)).toEqual([]);
  });
});
