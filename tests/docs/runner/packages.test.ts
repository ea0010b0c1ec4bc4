/* A runner that several services share through a package. */
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { MANIFEST, NEW_PRODUCER, TestProject, type Files } from '../../harness/linted-project.ts';
import { DIALECTS } from '../../harness/runner/programs.ts';
import { RUNNER_CLIENTS, runnerSource, type RunnerClient } from '../../harness/runner/runners.ts';

const INSTALLED = 'node_modules/@acme/kafka';
const REPLAY = ['no-replay-after-commit'];

const INDEX = `import { Kafka } from 'kafkajs';
import { createTransactionRunner } from './runner.js';
export * from './runner.js';
export const createOrderRunner = () => createTransactionRunner(() => ${NEW_PRODUCER});`;

const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

/** The package as tsc builds it, without sources or comments. */
function built(client: RunnerClient, module = ts.ModuleKind.CommonJS, manifest: object = MANIFEST): Files {
  const compilerOptions = { module, target: ts.ScriptTarget.ES2020, removeComments: true };
  return {
    'package.json': JSON.stringify({ ...manifest, main: 'dist/index.js', types: 'dist/index.d.ts' }),
    'dist/index.d.ts': "export * from './runner.js';",
    'dist/index.js': ts.transpile(INDEX, compilerOptions),
    'dist/runner.js': ts.transpile(runnerSource(client), compilerOptions),
  };
}

const caller = (
  client: RunnerClient,
  giveUp: string,
  runner = 'createTransactionRunner(createProducer)',
): string => `${DIALECTS[client].head}
import { createOrderRunner, createTransactionRunner, TransactionError } from '@acme/kafka';
const runner = ${runner};
export async function publish(value) {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await runner.run((transaction) => Promise.all([${DIALECTS[client].send}, ${DIALECTS[client].send}]));
    } catch (error) {
      if (attempt === 3 || ${giveUp}) throw error;
    }
  }
}`;

/** The reports on a caller that retries every failure, and on one that retries only aborted work. */
function reportsWith(files: Files, client: RunnerClient = 'kafkajs', runner?: string): string[][] {
  const project = new TestProject({
    ...files,
    'wrong.ts': caller(client, '!(error instanceof TransactionError)', runner),
    'right.ts': caller(client, "error.outcome !== 'aborted'", runner),
  });
  return [project.lint('wrong.ts'), project.lint('right.ts')];
}

describe('the callers of a runner are checked', () => {
  const sources = {
    'package.json': JSON.stringify({ ...MANIFEST, name: '@acme/kafka', main: 'dist/index.js' }),
    'src/index.ts': INDEX,
    'src/runner.ts': runnerSource('kafkajs'),
  };

  it('in a package of the workspace', () => {
    const manifest = JSON.stringify({ workspaces: ['packages/*'] });

    expect(reportsWith({ 'package.json': manifest, ...below('packages/kafka', sources) })).toEqual([
      REPLAY,
      [],
    ]);
  });

  it('in an installed package with sources', () => {
    expect(reportsWith(below(INSTALLED, sources))).toEqual([REPLAY, []]);
  });

  it("in an installed package that needs only the client's types", () => {
    const manifest = { devDependencies: MANIFEST.dependencies };

    expect(reportsWith(below(INSTALLED, built('kafkajs', undefined, manifest)))).toEqual([REPLAY, []]);
  });

  it('by the type in the declaration files of an installed package', () => {
    const declarations = ts.transpileDeclaration(runnerSource('kafkajs'), {
      compilerOptions: { removeComments: true },
    }).outputText;
    const project = new TestProject({
      ...below(INSTALLED, { ...built('kafkajs'), 'dist/runner.d.ts': declarations }),
      'app.ts': `import type { TransactionRunner } from '@acme/kafka';
      export const publish = (runner: TransactionRunner, record) => runner.run((tx) => tx.send(record)).catch(() => runner.run((tx) => tx.send(record)));`,
    });

    expect(project.lint('app.ts')).toEqual(REPLAY);
  });

  it.each(RUNNER_CLIENTS)('in an installed package that is compiled, for %s', (client) => {
    expect(reportsWith(below(INSTALLED, built(client)), client)).toEqual([REPLAY, []]);
  });

  it.each([ts.ModuleKind.CommonJS, ts.ModuleKind.ES2022])(
    "through the package's own factory, in format %i",
    (module) => {
      expect(
        reportsWith(below(INSTALLED, built('kafkajs', module)), 'kafkajs', 'createOrderRunner()'),
      ).toEqual([REPLAY, []]);
    },
  );
});

describe('an installed package is not taken for a runner', () => {
  it('if it depends on no client', () => {
    expect(reportsWith(below(INSTALLED, built('kafkajs', undefined, {})))).toEqual([[], []]);
  });

  it('if its function only has the name of the runner', () => {
    const other = `export class TransactionError extends Error {}
    export function createTransactionRunner(create) {
      return { async run(work) { const tx = await create().transaction(); await work(tx); await tx.commit(); } };
    }`;

    // It is read as any other wrapper. Unlike the runner, it neither connects the producer nor queues the
    // sends.
    const rules = ['valid-operation-order', 'no-parallel-sends', 'valid-operation-order'];

    expect(reportsWith(below(INSTALLED, { ...built('kafkajs'), 'dist/runner.js': other }))).toEqual([
      rules,
      rules,
    ]);
  });
});
