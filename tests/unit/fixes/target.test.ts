import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { afterAll, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { afterFirstOffer } from '../../harness/offered.ts';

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
    await transaction.send({ topic: 'copy', messages: [message] });
    const partitions = [{ partition, offset: message.offset }];
    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
  } catch (error) {
    await transaction.abort().catch(console.warn);
    throw error;
  }
  await transaction.commit();
}
`;

const BIGINT = 'offset: (BigInt(message.offset) + 1n).toString() }';
const NUMBER = 'offset: String(Number(message.offset) + 1) }';

function fixed(tsconfig: string, ecmaVersion: Linter.EcmaVersion = 'latest') {
  writeFileSync(path.join(folder, 'tsconfig.json'), tsconfig);
  const config = [{ files: ['**/*.ts'], languageOptions: { parser, ecmaVersion } }, plugin.configs.strict];
  const lint = (text: string): Linter.LintMessage[] =>
    new Linter({ cwd: folder }).verify(text, config, path.join(folder, 'src/forward.ts'));
  const output = afterFirstOffer(code, lint(code)[0]) ?? code;
  return { output, messages: lint(output) };
}

it.each([
  ['{ "compilerOptions": { "target": "ESNext" } }', BIGINT],
  ['{ "compilerOptions": { "target": "ES2020" } }', BIGINT],
  ['{ "compilerOptions": { "target": "es6" } }', NUMBER],
  ['{ "compilerOptions": { "target": "es2017", "lib": ["ES2022", "dom"] } }', NUMBER],
  ['{ "compilerOptions": { "target": "es2022", "lib": ["es2018", "es2021.string"] } }', NUMBER],
  ['{ "extends": "./base.json" }', NUMBER],
  ['{ "compilerOptions": { "target": "es5" } }', NUMBER],
  ['{}', NUMBER],
  ['{ "extends": "not-installed/tsconfig.json" }', NUMBER],
  ['{ "extends": "not-installed/tsconfig.json", "compilerOptions": { "target": "es2022" } }', BIGINT],
  ['{ "files": [], "references": [{ "path": "./app.json" }] }', BIGINT],
])('writes what the target of %s has', (tsconfig, offset) => {
  const { output, messages } = fixed(tsconfig);

  expect(output).toContain(offset);
  expect(messages).toEqual([]);
});

it('respects an ecmaVersion that is older than the tsconfig', () => {
  const { output } = fixed('{ "compilerOptions": { "target": "esnext" } }', 2019);

  expect(output).toContain(NUMBER);
});

it.each([
  ['3.5.3', NUMBER],
  ['^5.4.0', BIGINT],
])('takes esnext for what TypeScript %s knows', (typescript, offset) => {
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ devDependencies: { typescript } }));

  expect(fixed('{ "compilerOptions": { "target": "esnext" } }').output).toContain(offset);
});
