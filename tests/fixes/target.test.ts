import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { afterAll, expect, it } from 'vitest';
import plugin from '../../src/index.js';

const folder = mkdtempSync(path.join(tmpdir(), 'target-'));
writeFileSync(path.join(folder, 'base.json'), '{ "compilerOptions": { "target": "ES2019" } } // shared');
writeFileSync(
  path.join(folder, 'app.json'),
  '{ "compilerOptions": { "target": "ES2022" }, "include": ["src"] }',
);

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const code = `import type { EachMessagePayload, Producer } from 'kafkajs';
export async function forward(producer: Producer, { topic, partition, message }: EachMessagePayload) {
  const transaction = await producer.transaction();
  try {
    const partitions = [{ partition, offset: message.offset }];
    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`;

const AGGREGATE = "throw new AggregateError([error, abortError], 'the transaction was not aborted');";
const PLAIN =
  "throw Object.assign(new Error('the transaction was not aborted'), { errors: [error, abortError] });";
const BIGINT = 'offset: (BigInt(message.offset) + 1n).toString() }';
const NUMBER = 'offset: String(Number(message.offset) + 1) }';

function fixed(tsconfig: string, ecmaVersion: Linter.EcmaVersion = 'latest'): Linter.FixReport {
  writeFileSync(path.join(folder, 'tsconfig.json'), tsconfig);
  const config = [{ files: ['**/*.ts'], languageOptions: { parser, ecmaVersion } }, plugin.configs.strict];
  return new Linter({ cwd: folder }).verifyAndFix(code, config, path.join(folder, 'src/forward.ts'));
}

it.each([
  ['{ "compilerOptions": { "target": "ESNext" } }', AGGREGATE, BIGINT],
  ['{ "compilerOptions": { "target": "es2021" } }', AGGREGATE, BIGINT],
  ['{ "compilerOptions": { "target": "ES2020" } }', PLAIN, BIGINT],
  ['{ "compilerOptions": { "target": "es6" } }', PLAIN, NUMBER],
  ['{ "compilerOptions": { "target": "es2017", "lib": ["ES2022", "dom"] } }', AGGREGATE, NUMBER],
  ['{ "compilerOptions": { "target": "es2022", "lib": ["es2018", "es2021.string"] } }', PLAIN, NUMBER],
  ['{ "extends": "./base.json" }', PLAIN, NUMBER],
  ['{}', PLAIN, NUMBER],
  ['{ "extends": "not-installed/tsconfig.json" }', PLAIN, NUMBER],
  [
    '{ "extends": "not-installed/tsconfig.json", "compilerOptions": { "target": "es2022" } }',
    AGGREGATE,
    BIGINT,
  ],
  ['{ "files": [], "references": [{ "path": "./app.json" }] }', AGGREGATE, BIGINT],
])('writes what the target of %s has', (tsconfig, guard, offset) => {
  const { output, messages } = fixed(tsconfig);

  expect(output).toContain(guard);
  expect(output).toContain(offset);
  expect(messages).toEqual([]);
});

it('respects an ecmaVersion that is older than the tsconfig', () => {
  const { output } = fixed('{ "compilerOptions": { "target": "esnext" } }', 2019);

  expect(output).toContain(PLAIN);
  expect(output).toContain(NUMBER);
});

it('writes no guard for ES5', () => {
  const { output, messages } = fixed('{ "compilerOptions": { "target": "es5" } }');

  expect(output).toContain(NUMBER);
  expect(messages.map(({ ruleId }) => ruleId)).toEqual(['kafka-transactions/no-unguarded-abort']);
});
