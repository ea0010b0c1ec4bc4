// Runs programs before and after `check` restarts them, on a client whose first send is written and then
// times out. A lenient client accepts the resend. A strict one refuses it, as Java's does.

import path from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { read } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const README = read(path.join(import.meta.dirname, '../../../..'), 'README.md');
const README_EXAMPLE = (/^```diff\n([^]*?)^```/m.exec(README)?.[1] ?? '').replaceAll(/^\+.*\n|^ /gm, '');

const keeping = (creation: string): string => `import { KafkaProducer, createProducer } from 'java-kafka';
const producer = ${creation}({ 'transactional.id': 'orders' });
${README_EXAMPLE.replace('(producer, record)', '(value)').replaceAll('(record)', "({ topic: 'orders', value })")}`;

async function play(code: string, call: string, isStrict: boolean): Promise<[string, string[]]> {
  const committed: string[] = [];
  let open: string[] | undefined;
  let [sends, hasFailed] = [0, false];
  const failure = (name: string): Promise<never> => Promise.reject(Object.assign(new Error(name), { name }));
  class KafkaProducer {
    async beginTransaction(): Promise<void> {
      if (open) await failure('IllegalStateException');
      [open, hasFailed] = [[], false];
    }
    async send({ value }: { value: string }): Promise<void> {
      if (!open || (isStrict && hasFailed)) return failure('KafkaException');
      open.push(value);
      hasFailed = ++sends === 1;
      if (hasFailed) await failure('TimeoutException');
    }
    commitTransaction(): void {
      committed.push(...(open ?? []));
      open = undefined;
    }
    abortTransaction(): void {
      open = undefined;
    }
  }
  const script = `${code.replaceAll(/^import .*|^export /gm, '')}\n${call}`;
  const result = runInNewContext(script, {
    KafkaProducer,
    createProducer: () => new KafkaProducer(),
  }) as Promise<void>;
  const [{ status }] = await Promise.allSettled([result]);
  return [status, committed];
}

const IMPORTER = { 'main.js': "import { publish } from './publish.js'; await publish('a');" };
/** What `npm init -y` writes. */
const NEW_PROJECT = { 'package.json': '{ "name": "shop", "version": "1.0.0", "main": "index.js" }' };
const UNSAFE = ['--unsafe-fixes'];

it.each([
  ["the README's example", README_EXAMPLE, "publish(new KafkaProducer(), { value: 'a' })", NEW_PROJECT, []],
  ['a producer from `new`', keeping('new KafkaProducer'), "publish('a')", IMPORTER, UNSAFE],
  ["a producer from a package's factory", keeping('createProducer'), "publish('a')", IMPORTER, UNSAFE],
])('commits the record once after the fix: %s', async (_name, before, call, files, flags) => {
  const manifest = '{ "private": true, "type": "module", "dependencies": { "java-kafka": "1.0.0" } }';
  const cwd = project({ 'package.json': manifest, 'publish.js': before, ...files });
  await invoked(['check', '--fix', ...flags], cwd);
  const after = read(cwd, 'publish.js');

  expect(await play(before, call, false)).toEqual(['fulfilled', ['a', 'a']]);
  expect(await play(before, call, true)).toEqual(['rejected', []]);
  expect(await play(after, call, false)).toEqual(['fulfilled', ['a']]);
  expect(await play(after, call, true)).toEqual(['fulfilled', ['a']]);
});
