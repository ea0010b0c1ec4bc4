/* The sources of a small Kafka wrapper, and its builds by the real compilers. */
import { readFileSync } from 'node:fs';
import { buildSync, type BuildOptions } from 'esbuild';
import ts from 'typescript';
import { MANIFEST, TestProject, type Files } from '../linted-project.ts';

export const INSTALLED = 'node_modules/@acme/kafka';

export const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));

export const SOURCES = {
  'index.ts': `export * from './writer';
export * from './transactions';
export { default as createProducer, shared } from './factory';
export { retry as withRetry } from './errors';
export * as errors from './errors';
export { Kafka } from 'kafkajs';`,

  'factory.ts': `import kafkajs, { type Producer } from 'kafkajs';
const DEFAULTS = { idempotent: true, maxInFlightRequests: 1 };
export default function createProducer({ brokers, ...options }: any): Producer {
  return new kafkajs.Kafka({ brokers: brokers ?? [] }).producer({ ...DEFAULTS, ...options });
}
export const shared: Producer = createProducer({ transactionalId: 'shared' });`,

  'errors.ts': `export enum Action { Ignore, Restart }
export const actionFor = (error: any): Action =>
  error?.type === 'INVALID_PRODUCER_EPOCH' ? Action.Restart : Action.Ignore;
export const retry = async (work: () => Promise<unknown>, { attempts = 3 }: any = {}): Promise<unknown> => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      if (attempt >= attempts) throw error;
    }
  }
};`,

  'writer.ts': `import { Injectable } from '@nestjs/common';
import { Span } from 'tracing';
import type { Producer, Transaction } from 'kafkajs';
import createProducer from './factory';

class Connection {
  protected producer: Producer = createProducer({ transactionalId: 'writer' });
  async open(): Promise<void> { await this.producer.connect(); }
  async close(): Promise<void> { await this.producer.disconnect(); }
}

@Injectable()
export class Writer extends Connection {
  static topic = 'orders';
  #current?: Transaction;
  async #send(value: string): Promise<void> { await this.#current!.send({ topic: Writer.topic, messages: [{ value }] }); }
  @Span()
  async start(): Promise<void> { this.#current = await this.producer.transaction(); }
  write = async (value: string): Promise<void> => { await this.#send(value); };
  async writeAll(values: any): Promise<void> { for await (const value of values) await this.#send(value); }
  async finish(): Promise<void> { await this.#current!.commit(); }
  async discard(): Promise<void> { await this.#current?.abort(); }
  async close(): Promise<void> { await super.close(); }
}`,

  'transactions.ts': `import type { Producer, Transaction } from 'kafkajs';
export type Unit = Transaction;
type Work = (unit: Unit) => Promise<unknown>;

export async function atomically(producer: Producer, work: Work): Promise<void> {
  const tx = await producer.transaction();
  try {
    await work(tx);
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.commit();
}

export async function carelessly(producer: Producer, work: Work): Promise<void> {
  const tx = await producer.transaction();
  try {
    await work(tx).catch(() => work(tx));
    await tx.commit();
  } catch {
    await tx.abort();
  }
}

export async function withoutAbort(producer: Producer, work: Work): Promise<void> {
  const tx = await producer.transaction();
  await work(tx);
  await tx.commit();
}`,
};

const eachSource = (extension: string, compile: (text: string) => string): Record<string, string> =>
  Object.fromEntries(
    Object.entries(SOURCES).map(([name, text]) => [`dist/${name.replace('.ts', extension)}`, compile(text)]),
  );

const METADATA = {
  'package.json': JSON.stringify({
    ...MANIFEST,
    name: '@acme/kafka',
    version: '1.0.0',
    main: 'dist/index.js',
  }),
  ...eachSource('.d.ts', (text) => ts.transpileDeclaration(text, {}).outputText),
};

export const compiledByTsc = (text: string, options: object = {}): string =>
  ts.transpile(
    text,
    ts.convertCompilerOptionsFromJson({ module: 'commonjs', target: 'es2022', ...options }, '.').options,
  );

export const builtByTsc = (options?: object): Record<string, string> => ({
  ...METADATA,
  ...eachSource('.js', (text) => compiledByTsc(text, options)),
});

export function builtByEsbuild(options: BuildOptions = {}): Record<string, string> {
  const { root } = new TestProject(SOURCES);
  const { outputFiles = [] } = buildSync({
    absWorkingDir: root,
    entryPoints: ['index.ts'],
    outdir: 'dist',
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'cjs',
    target: 'es2022',
    write: false,
    ...options,
  });
  return {
    ...METADATA,
    ...Object.fromEntries(outputFiles.map(({ path, text }) => [path.slice(root.length + 1), text])),
  };
}

export async function builtByTsdown(format: 'cjs' | 'esm', target: string): Promise<Record<string, string>> {
  const tsconfig = JSON.stringify({ compilerOptions: { experimentalDecorators: true } });
  const project = new TestProject({ ...SOURCES, 'tsconfig.json': tsconfig });
  const { build } = await import('tsdown');
  await build({
    cwd: project.root,
    config: false,
    entry: ['index.ts'],
    inputOptions: { external: ['kafkajs', '@nestjs/common', 'tracing'] },
    outExtensions: () => ({ js: '.js' }),
    logLevel: 'silent',
    dts: false,
    format,
    target,
  });
  return { ...METADATA, 'dist/index.js': readFileSync(project.path('dist/index.js'), 'utf8') };
}

/** A project that depends on the wrapper alone, and not on a client. */
export const projectWith = (wrapper: Files, files: Files, folder = INSTALLED): TestProject =>
  new TestProject({
    'package.json': JSON.stringify({ dependencies: { '@acme/kafka': '^1.0.0' } }),
    ...below(folder, wrapper),
    ...files,
  });

export const SEND = "tx.send({ topic: 'orders', messages: [{ value }] })";

export const withProducer = (
  body: string,
): string => `import { atomically, carelessly, createProducer, withoutAbort, withRetry } from '@acme/kafka';
const producer = createProducer({ transactionalId: 'orders' });
export const start = () => producer.connect();
export async function publish(value) {
  try {
    ${body}
  } catch (error) {
    process.exit(1);
  }
}`;

export const withWriter = (
  work: string,
  handler = 'await writer.close(); process.exit(1);',
): string => `import { errors, withRetry, Writer } from '@acme/kafka';
const writer = new Writer();
export const start = () => writer.open();
export async function publish(value) {
  try {
    await writer.start();
    ${work}
    await writer.finish();
  } catch (error) {
    ${handler}
  }
}`;

export const RESENDING = withWriter('await withRetry(() => writer.write(value));');
export const RESEND = ['no-transactional-send-retry'];
