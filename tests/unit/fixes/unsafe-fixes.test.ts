import path from 'node:path';
import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import plugin from '../../../src/index.js';
import { checked, read } from '../../harness/checked.js';
import { project } from '../../harness/temporary-project.js';

const SETTINGS = { unsafeFixes: true };

const fixedByESLint = (code: string, settings: object): string =>
  new Linter().verifyAndFix(code, [plugin.configs.strict, { settings: { 'kafka-transactions': settings } }])
    .output;

const ENDLESS_RETRY = `export async function publish(producer, record) {
  await producer.beginTransaction();
  for (;;) {
    try {
      await producer.send(record);
      break;
    } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
    }
  }
  await producer.commitTransaction();
}
`;

const SENT_ONCE = `export async function publish(producer, record) {
  await producer.beginTransaction();
  await producer.send(record);
  await producer.commitTransaction();
}
`;

it('gives eslint --fix an unsafe fix only with the setting', () => {
  expect(fixedByESLint(ENDLESS_RETRY, {})).toBe(ENDLESS_RETRY);
  expect(fixedByESLint(ENDLESS_RETRY, { unsafeFixes: false })).toBe(ENDLESS_RETRY);
  expect(fixedByESLint(ENDLESS_RETRY, SETTINGS)).toBe(SENT_ONCE);
});

it("fixes more functions than ESLint's limit of ten passes", () => {
  const copies = (code: string): string =>
    Array.from({ length: 12 }, (_, index) => code.replace('publish', `publish${index}`)).join('');

  expect(fixedByESLint(copies(ENDLESS_RETRY), SETTINGS)).toBe(copies(SENT_ONCE));
});

it('leaves an editor fix as a suggestion', () => {
  const code = `export async function finish(producer) {
    try {
      await producer.commitTransaction();
    } catch (error) {
      console.error(error);
    }
  }`;
  const cwd = project({ 'package.json': '{ "private": true }', 'finish.js': code });
  const config = [plugin.configs.strict, { settings: { 'kafka-transactions': SETTINGS } }];

  const messages = new Linter({ cwd }).verify(code, config, path.join(cwd, 'finish.js'));

  expect(messages.map(({ fix, suggestions }) => [fix, suggestions?.length])).toEqual([[undefined, 1]]);
});

it('has the effect of --unsafe-fixes in check, which still labels the fix and notes it', async () => {
  const folder = project({ 'package.json': '{ "private": true }', 'publish.js': ENDLESS_RETRY });
  const settings = ['--settings', JSON.stringify(SETTINGS)];

  const { reports } = await checked(folder, ...settings);
  const { notes } = await checked(folder, '--fix', ...settings);

  expect(reports.map(({ fix, suggestions }) => [fix, suggestions[0]?.tier])).toEqual([
    [undefined, 'complete'],
  ]);
  expect(notes.map(({ kind }) => kind)).toEqual(['unsafe-fix']);
  expect(read(folder, 'publish.js')).toBe(SENT_ONCE);
});
