import path from 'node:path';
import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { checked, read } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';

const SETTINGS = { unsafeFixes: true };

const fixedByESLint = (code: string, settings: object): string =>
  new Linter().verifyAndFix(code, [plugin.configs.strict, { settings: { 'kafka-transactions': settings } }])
    .output;

const UNORDERED = `import { Kafka } from 'kafkajs';
export async function publish(record) {
  const producer = new Kafka({}).producer({ transactionalId: 'orders', idempotent: true });
  await producer.connect();
  try {
    const transaction = await producer.transaction();
    await transaction.send(record);
    await transaction.commit();
  } finally {
    await producer.disconnect();
  }
}
`;

const ORDERED = UNORDERED.replace('idempotent: true', '$&, maxInFlightRequests: 1');

it('gives eslint --fix an unsafe fix only with the setting', () => {
  expect(fixedByESLint(UNORDERED, {})).toBe(UNORDERED);
  expect(fixedByESLint(UNORDERED, { unsafeFixes: false })).toBe(UNORDERED);
  expect(fixedByESLint(UNORDERED, SETTINGS)).toBe(ORDERED);
});

it("fixes more functions than ESLint's limit of ten passes", () => {
  const rollBacks = (body: string): string =>
    Array.from({ length: 12 }, (_, index) => `export async function undo${index}(tx) {${body}}\n`)
      .map((code) => `/** @param {import('kafkajs').Transaction} tx */\n${code}`)
      .join('');
  const abort = 'await tx.abort();';
  const withDeadBranch = ` try { ${abort} } catch (error) { if (error.type === 'TRANSACTION_ABORTABLE') return; throw error; } `;

  expect(fixedByESLint(rollBacks(withDeadBranch), SETTINGS)).toBe(rollBacks(` ${abort} `));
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
  const folder = project({ 'package.json': '{ "private": true }', 'publish.js': UNORDERED });
  const settings = ['--settings', JSON.stringify(SETTINGS)];

  const { reports } = await checked(folder, ...settings);
  const { notes } = await checked(folder, '--fix', ...settings);

  expect(reports.map(({ fix, suggestions }) => [fix, suggestions[0]?.tier])).toEqual([
    [undefined, 'complete'],
  ]);
  expect(notes.map(({ kind }) => kind)).toEqual(['unsafe-fix']);
  expect(read(folder, 'publish.js')).toBe(ORDERED);
});
