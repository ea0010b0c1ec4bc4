/*
 * Runs the real package behind a model, and lints a program that uses it in the same way. The rules must
 * report exactly if the package does the harm.
 */
import { setImmediate } from 'node:timers/promises';
import { compileFunction } from 'node:vm';
import { onTestFinished, vi } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { RESEND } from '../../../../harness/main-rules.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

export const FLOATING = 'no-floating-transaction-call';

export const rulesWithDependencies = (code: string, dependencies: Record<string, string>): string[] =>
  new TestProject({
    'package.json': JSON.stringify({ dependencies: { kafkajs: '2', ...dependencies } }),
    'main.js': code,
  }).lint('main.js');

export const publisherWith = (setUp: string, work: string): string => `${KAFKAJS} ${setUp}
const producer = make();
await producer.connect();
export async function publish(record) {
  try {
    const tx = await producer.transaction();
    ${work}
    await tx.commit();
  } catch (error) {
    process.exit(1);
  }
}`;

/** Runs the body of an asynchronous function with these variables, until all timers have fired. */
export async function runWithFakeTimers(body: string, scope: Record<string, unknown>): Promise<void> {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const start = compileFunction(`return (async () => { ${body} })().catch(() => {});`, Object.keys(scope));
  const finished: unknown = Reflect.apply(start, undefined, Object.values(scope));
  await setImmediate();
  await vi.runAllTimersAsync();
  await finished;
}

export const slowly = (): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, 1000));

/** The rules for what the code really does while its first send is slow. */
export async function harmOf(code: string, library: Record<string, unknown>): Promise<string[]> {
  const harm = new Set<string>();
  let pending = 0;
  const tx = {
    async send() {
      if (pending++ > 0) harm.add(RESEND);
      await slowly();
      pending--;
      return [];
    },
    commit: () => pending > 0 && harm.add(FLOATING),
  };
  await runWithFakeTimers(`${code} tx.commit();`, { ...library, tx, record: {} });
  return [...harm];
}

export type Exported = (...args: unknown[]) => unknown;

export async function exportOf(specifier: string, name: string): Promise<Exported> {
  const module = (await import(specifier)) as Record<string, Exported | undefined>;
  const found = module[name] ?? (module['default'] as unknown as typeof module)[name];
  if (!found) throw new Error(`${specifier} has no ${name}`);
  return found;
}

export const sending = (imports: string, send: string): string => `${KAFKAJS} ${imports}
  export async function publish(record) {
    const producer = make();
    try { await producer.connect(); ${transaction(`await ${send};`)} } finally { await producer.disconnect(); }
  }`;
