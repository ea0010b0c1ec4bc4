/* An application gets the same reports from each build of a wrapper as from its sources. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../../harness/linted-project.ts';
import {
  below,
  builtByEsbuild,
  builtByTsc,
  builtByTsdown,
  compiledByTsc,
  projectWith,
  RESEND,
  RESENDING,
  SEND,
  SOURCES,
  withProducer,
  withWriter,
} from '../../../../../harness/installed/wrapper.ts';

const APPLICATIONS: Record<string, [text: string, rules: string[]]> = {
  'correct.ts': [withWriter('await writer.writeAll(value);'), []],
  'retry-helper.ts': [RESENDING, RESEND],
  'callback.ts': [withProducer(`await atomically(producer, (tx) => withRetry(() => ${SEND}));`), RESEND],
  'classifier.ts': [
    withWriter(
      'await writer.write(value).catch(() => process.exit(1));',
      'if (errors.actionFor(error) === errors.Action.Restart) process.exit(1);',
    ),
    ['require-application-recoverable-path'],
  ],
  'late-abort.ts': [
    withWriter('await writer.write(value);', 'await writer.discard(); process.exit(1);'),
    ['no-abort-after-commit'],
  ],
  'injected.ts': [
    `import type { Writer } from '@acme/kafka';
    export async function publish(writer: Writer, value) {
      await writer.start();
      await writer.write(value).catch(() => writer.write(value)).catch(() => process.exit(1));
      await writer.finish();
    }`,
    RESEND,
  ],
  'type-alias.ts': [
    `import type { Unit } from '@acme/kafka';
    export const add = (unit: Unit, record) => unit.send(record).catch(() => unit.send(record));`,
    RESEND,
  ],
  'required.cjs': [
    `const kafka = require('@acme/kafka');
    exports.publish = (value) => kafka.atomically(kafka.shared, (tx) => kafka.withRetry(() => ${SEND}));`,
    RESEND,
  ],
};

const files = Object.fromEntries(Object.entries(APPLICATIONS).map(([name, [text]]) => [name, text]));
const expected = Object.entries(APPLICATIONS).map(([name, [, rules]]) => [name, ...rules].join(' '));
const reportsIn = (project: TestProject) =>
  Object.keys(files).map((name) => [name, ...project.lint(name)].join(' '));

const LEGACY = { experimentalDecorators: true, emitDecoratorMetadata: true };

describe('the callers of a wrapper are checked', () => {
  it('with its sources in the project', () => {
    const tsconfig = JSON.stringify({ compilerOptions: { paths: { '@acme/kafka': ['./kafka'] } } });

    expect(
      reportsIn(new TestProject({ 'tsconfig.json': tsconfig, ...below('kafka', SOURCES), ...files })),
    ).toEqual(expected);
  });

  it.each([
    { target: 'es2016', ...LEGACY },
    { target: 'es2016', importHelpers: true, useDefineForClassFields: true },
    { target: 'es2020', module: 'es2020', importHelpers: true, ...LEGACY },
    { target: 'es2022' },
  ])('when tsc has built it with %j', (options) => {
    expect(reportsIn(projectWith(builtByTsc(options), files))).toEqual(expected);
  });

  it.each<Parameters<typeof builtByEsbuild>[0]>([
    { target: 'es2016', keepNames: true, tsconfigRaw: { compilerOptions: LEGACY } },
    { target: 'es2022' },
    // A dynamic import makes esbuild wrap each module in a function.
    {
      entryPoints: [],
      entryNames: 'index',
      stdin: {
        contents: "export * from './index'; export const load = () => import('./index');",
        resolveDir: '.',
      },
    },
    { target: 'es2019', bundle: false, entryPoints: ['*.ts'] },
    { target: 'es2016', format: 'esm', splitting: true, entryPoints: ['*.ts'] },
  ])('when esbuild has built it with %j', (options) => {
    expect(reportsIn(projectWith(builtByEsbuild(options), files))).toEqual(expected);
  });

  it.each([
    ['cjs', 'es2016'],
    ['esm', 'es2022'],
  ] as const)('when tsdown has built it as %s for %s', async (format, target) => {
    expect(reportsIn(projectWith(await builtByTsdown(format, target), files))).toEqual(expected);
  });
});

it('follows the decorators and the injected classes of a compiled service', () => {
  const service = `import { Injectable } from '@nestjs/common';
  import { Writer } from './writer';
  function Transactional(target, key, descriptor) {
    const method = descriptor.value;
    descriptor.value = async function (value) {
      await this.writer.start();
      await method.call(this, value);
      await this.writer.finish();
    };
  }
  @Injectable()
  export class Service {
    constructor(private writer: Writer) {}
    @Transactional
    async publish(value) { await this.writer.write(value); }
  }`;
  const wrapper = { ...builtByTsc(LEGACY), 'dist/index.js': compiledByTsc(service, LEGACY) };
  const text = `import type { Service } from '@acme/kafka';
  export const publish = (service: Service, value) => service.publish(value).catch(() => {});`;

  expect(projectWith(wrapper, { 'app.ts': text }).lint('app.ts')).toEqual([
    'require-application-recoverable-path',
  ]);
});
