import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import { describe, expect, it } from 'vitest';
import { sourceOf } from '../../harness/source-of.ts';
import { kindsIn, programAt, programsOneIn } from './comparison.ts';

/** A program whose last exported asynchronous function is private instead, and a call of that function. */
function withCall(file: string): { file: string; text: string; call: string }[] {
  const { ast, text } = programAt(file);
  const fn = ast.body
    .flatMap((statement) =>
      statement.type === T.ExportNamedDeclaration && statement.declaration?.type === T.FunctionDeclaration
        ? statement.declaration
        : [],
    )
    .findLast(({ async, generator }) => async && !generator);
  if (!fn?.id) return [];
  const call = `${fn.id.name}(${fn.params.map((_, index) => `input_${index}()`).join()})`;
  return [{ file, text: text.slice(0, fn.parent.range[0]) + text.slice(fn.range[0]), call }];
}

const floating = programsOneIn(1).filter((file) => file.includes('no-floating-transaction-call'));
const programs = [...new Set([...programsOneIn(24), ...floating])].flatMap(withCall);

describe.each([
  ['ends', ''],
  ['survives', '.catch(console.error)'],
])('a program that is called from `while (true)`, and %s after an error', (_, handler) => {
  it.each(programs)('keeps its findings: $file', ({ file, text, call }) => {
    const kindsUnder = (test: string): string[] =>
      kindsIn(sourceOf(`${text}\nwhile (${test}) await ${call}${handler};`, file));
    const endless = kindsUnder('true');

    // A script that ends after a swallowed error passes for a success. An endless one cannot.
    const expected = kindsUnder('isRunning()').filter((kind) => handler === '' || kind !== 'swallowed');

    expect(endless).toEqual(expect.arrayContaining(expected));
  });
});
