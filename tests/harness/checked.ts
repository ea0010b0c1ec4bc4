import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { CheckResult } from '../../src/cli/check/result.ts';
import { invoked } from './invoked.ts';
import { TestProject, type Files } from './linted-project.ts';

export const KAFKAJS = `import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
`;
const body = (commit: string): string => `export async function publish(value) {
  try {
    const tx = await producer.transaction();
    ${commit}
  } catch (error) {
    process.exit(1);
  }
}
`;
export const CORRECT = KAFKAJS + body('await tx.commit();');
/** One mistake on line 6, which has a suggestion. */
export const FLOATING = KAFKAJS + body('tx.commit();');
export const RULE = 'no-floating-transaction-call';

/** `--fix` makes this correct. */
export const FIXABLE = KAFKAJS + body(`try { await tx.abort(); } catch { await tx.abort(); }`);
export const FIXED = KAFKAJS + body('await tx.abort();');
export const FIXABLE_RULE = 'no-abortable-handling-around-abort';

const adding = (send: string): string => `/** @param {import('kafkajs').Transaction} tx */
export async function add(tx, record) {
  ${send}
}
`;
/** Only `--unsafe-fixes` makes this correct, because a wrapper could make its resend run. */
export const DEAD_RESEND = adding(
  "try { await tx.send(record); } catch (error) { if (error.code !== 'ETIMEDOUT') throw error; await tx.send(record); }",
);
export const SENT_ONCE = adding('await tx.send(record);');

export const read = (folder: string, file: string): string => readFileSync(path.join(folder, file), 'utf8');

export async function checked(folder: string, ...args: string[]): Promise<CheckResult & { code: number }> {
  const { code, out } = await invoked(['check', '--format', 'json', ...args], folder);
  return { code, ...(JSON.parse(out) as CheckResult) };
}

export const placesIn = ({ reports }: CheckResult): string[] =>
  reports.map(({ file, line, rule }) => `${file}:${line} ${rule}`);

export async function noteTextsOn(files: Files): Promise<string> {
  const { out } = await invoked(['check', '-f', 'json'], new TestProject(files).root);
  return (JSON.parse(out) as { notes: { message: string }[] }).notes.map(({ message }) => message).join('\n');
}
