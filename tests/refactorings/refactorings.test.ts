import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { TSESLint } from '@typescript-eslint/utils';
import { afterAll, describe, expect, it } from 'vitest';
import { analysisOf } from '../../src/analysis/index.js';
import { sourceOf } from '../source-of.js';
import { IS_EXHAUSTIVE } from '../thoroughness.js';
import { DIFFERENCES } from './differences.js';
import { REFACTORINGS } from './refactorings.js';
import { Rewriter } from './rewriter.js';

const folder = path.join(import.meta.dirname, '../programs');
const programs = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.[cm]?[jt]sx?$/.test(file))
  .map((file) => file.replaceAll('\\', '/'))
  .sort();

/** All of them take a quarter of an hour. */
const EVERY = IS_EXHAUSTIVE ? 1 : 80;

const kindsIn = (source: TSESLint.SourceCode): string[] =>
  analysisOf(source)?.findings.map(({ kind }) => kind) ?? [];

/** The kinds of findings of which there are more afterwards, and fewer: `+replay -resend`. */
function difference(before: readonly string[], after: readonly string[]): string {
  const count = (kinds: readonly string[], kind: string): number =>
    kinds.filter((one) => one === kind).length;
  return [...new Set([...before, ...after])]
    .filter((kind) => count(before, kind) !== count(after, kind))
    .map((kind) => `${count(after, kind) > count(before, kind) ? '+' : '-'}${kind}`)
    .sort()
    .join(' ');
}

describe('a refactored program', () => {
  let compared = 0;
  afterAll(() => {
    if (EVERY === 1) console.info(`${compared} refactored versions of ${programs.length} programs`);
  });

  it.each(programs.filter((_, index) => index % EVERY === 0))('has the findings that it had: %s', (file) => {
    const source = sourceOf(readFileSync(path.join(folder, file), 'utf8'), file);
    const differences: Record<string, string> = {};
    for (const [name, refactoring] of Object.entries(REFACTORINGS)) {
      const text = new Rewriter(source, /tsx?$/.test(file), refactoring).text();
      if (text === source.text) continue;
      compared++;
      const found = difference(kindsIn(source), kindsIn(sourceOf(text, file)));
      if (found !== '') differences[name] = found;
    }

    expect(differences).toEqual(DIFFERENCES[file] ?? {});
  });
});

it.each(Object.entries(REFACTORINGS))('%s changes some program', (_, refactoring) => {
  const changed = programs.find((file) => {
    const source = sourceOf(readFileSync(path.join(folder, file), 'utf8'), file);
    return new Rewriter(source, /tsx?$/.test(file), refactoring).text() !== source.text;
  });

  expect(changed).toBeDefined();
});
