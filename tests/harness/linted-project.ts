import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { onTestFinished } from 'vitest';
import type { KafkaTransactionsSettings } from '../../src/settings.ts';
import { STRICT_ON_MISTAKES } from './presets.ts';

export type Files = Readonly<Record<string, string | Uint8Array>>;

export const MANIFEST = { dependencies: { kafkajs: '^2.2.4' } };

/** Files in a temporary folder, which is removed after the test. */
export class TestProject {
  readonly root: string;

  private readonly preset;

  constructor(files: Files, preset = STRICT_ON_MISTAKES) {
    this.preset = preset;
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'kafka-transactions-')));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    this.root = join(folder, 'project');
    this.write({ 'package.json': JSON.stringify(MANIFEST), ...files });
  }

  path(file: string): string {
    return join(this.root, file);
  }

  write(files: Files): void {
    for (const [file, content] of Object.entries(files)) {
      mkdirSync(dirname(this.path(file)), { recursive: true });
      writeFileSync(this.path(file), content);
    }
  }

  messages(
    file: string,
    settings: KafkaTransactionsSettings = {},
    text = readFileSync(this.path(file), 'utf8'),
  ): Linter.LintMessage[] {
    return new Linter({ cwd: this.root }).verify(
      text,
      [
        { files: ['**/*.{ts,mts,cts,tsx}'], languageOptions: { parser } },
        { ...this.preset, settings: { 'kafka-transactions': settings } },
      ],
      this.path(file),
    );
  }

  /** The rules that report in a file. */
  lint(file: string, settings?: KafkaTransactionsSettings, unsaved?: string): string[] {
    return this.messages(file, settings, unsaved).map(
      ({ ruleId, message }) => ruleId?.replace('kafka-transactions/', '') ?? message,
    );
  }
}

export const NEW_PRODUCER =
  "new Kafka({ brokers: [] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";

export const KAFKA_MODULE = `import { Kafka } from 'kafkajs';
export const producer = ${NEW_PRODUCER};`;

/**
 * A function that aborts after a failed commit. Its text alone does not show that the producer is Kafka's,
 * because neither spread arguments nor the name `source` are evidence.
 */
export const mistake = (imports: string, producer = 'producer'): string => `${imports}
async function place(record) {
  const source = ${producer}, tx = await source.transaction();
  try {
    await tx.send(...record);
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(() => {});
    throw error;
  }
}`;

export const MISTAKE = ['no-abort-after-commit'];

/** A correct helper that runs a callback in a transaction. */
export const ATOMICALLY = `async function atomically(work) {
  const tx = await producer.transaction();
  try {
    await work(tx);
  } catch (error) {
    await tx.abort().catch(() => {});
    throw error;
  }
  await tx.commit();
}`;

/** A caller of that helper that drops the promise of a send. No word in it speaks of transactions. */
export const caller = (imports: string, helper = 'atomically'): string => `${imports}
async function place(record) {
  await ${helper}(async (tx) => {
    tx.send(record);
  });
}`;

export const FLOATING = ['no-floating-transaction-call'];
