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

const NOT_IDEMPOTENT = `import { Producer } from '@platformatic/kafka';
export async function publish(messages) {
  const producer = new Producer({ transactionalId: 'orders', producerId: -1n, producerEpoch: -1 });
  try {
    const transaction = await producer.beginTransaction();
    await transaction.send({ messages });
    await transaction.commit();
  } finally {
    await producer.close();
  }
}
`;

const IDEMPOTENT = NOT_IDEMPOTENT.replace('producerEpoch: -1', '$&, idempotent: true');

it('gives eslint --fix an unsafe fix only with the setting', () => {
  expect(fixedByESLint(NOT_IDEMPOTENT, {})).toBe(NOT_IDEMPOTENT);
  expect(fixedByESLint(NOT_IDEMPOTENT, { unsafeFixes: false })).toBe(NOT_IDEMPOTENT);
  expect(fixedByESLint(NOT_IDEMPOTENT, SETTINGS)).toBe(IDEMPOTENT);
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
  const folder = project({ 'package.json': '{ "private": true }', 'publish.js': NOT_IDEMPOTENT });
  const settings = ['--settings', JSON.stringify(SETTINGS)];

  const { reports } = await checked(folder, ...settings);
  const { notes } = await checked(folder, '--fix', ...settings);

  expect(reports.map(({ fix, suggestions }) => [fix, suggestions[0]?.tier])).toEqual([
    [undefined, 'complete'],
  ]);
  expect(notes.map(({ kind }) => kind)).toEqual(['unsafe-fix']);
  expect(read(folder, 'publish.js')).toBe(IDEMPOTENT);
});
