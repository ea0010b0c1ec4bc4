import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import type { TSESLint } from '@typescript-eslint/utils';
import { analysisOf, type FileContext } from '../../../src/analysis/index.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { NAMED } from './links.ts';
import { NOISE } from './noise.ts';
import { REFACTORINGS } from './refactorings.ts';
import { LOGGER_WORDS, OTHER_WORDS, rename, renameHelpersTo, UNRELATED_PROPERTIES } from './renaming.ts';
import { Rewriter, type Refactoring } from './rewriter.ts';
import { split, SPLITS } from './splitting.ts';

const folder = path.join(import.meta.dirname, '../../corpus/programs');

/**
 * About one in `every` labelled programs. It is chosen by name, so that a new program does not change the
 * sample.
 */
export const programsOneIn = (every: number): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter(
      (file) => /\.[cm]?[jt]sx?$/.test(file) && (IS_EXHAUSTIVE || crc32(path.basename(file)) % every === 0),
    )
    .sort();

export const textAt = (file: string): string => readFileSync(path.join(folder, file), 'utf8');

export const programAt = (file: string): TSESLint.SourceCode => sourceOf(textAt(file), file);

/** An ignored failure is left out: an unknown call that is added to its handler may keep the records. */
export const kindsIn = (source: TSESLint.SourceCode, context?: FileContext): string[] =>
  analysisOf(source, context)?.findings.flatMap(({ kind }) => (kind === 'ignored-failure' ? [] : kind)) ?? [];

/** Gives the kinds of the findings after a change; undefined if the change does not apply to the program. */
export type Change = (source: TSESLint.SourceCode, file: string) => readonly string[] | undefined;

export const rewriting =
  (refactoring: Refactoring): Change =>
  (source, file) => {
    const text = new Rewriter(source, /tsx?$/.test(file), refactoring).text();
    return text === source.text ? undefined : kindsIn(sourceOf(text, file));
  };

export const splitting =
  (isMoved: Parameters<typeof split>[1], link = NAMED): Change =>
  (source, file) => {
    const extension = path.extname(file);
    const parts = split(source, isMoved, link);
    if (!parts) return undefined;
    const cwd = mkdtempSync(path.join(tmpdir(), 'split-'));
    try {
      const files = Object.entries(parts).map(([name, text]) => ({
        filename: path.join(cwd, name + extension),
        text: text.replace(/(?<=['`]\.\/(?:moved|barrel))(?=['`])/g, extension),
      }));
      for (const { filename, text } of files) writeFileSync(filename, text);
      return files.flatMap(({ filename, text }) =>
        kindsIn(sourceOf(text, file), { cwd, filename, settings: {} }),
      );
    } finally {
      rmSync(cwd, { recursive: true });
    }
  };

export const REWRITES: Record<string, Change> = Object.fromEntries(
  Object.entries(REFACTORINGS).map(([name, refactoring]) => [name, rewriting(refactoring)]),
);

export const ADDITIONS: Record<string, Change> = Object.fromEntries(
  Object.entries(NOISE).map(([name, addition]) => [name, rewriting(addition)]),
);

export const MOVES: Record<string, Change> = Object.fromEntries(
  Object.entries(SPLITS).map(([name, isMoved]) => [name, splitting(isMoved)]),
);

export const RENAMES: Record<string, Change> = {
  rename: rewriting(rename),
  'helpers named like loggers': rewriting(renameHelpersTo(LOGGER_WORDS)),
  'helpers named like locks and parsers': rewriting(renameHelpersTo(OTHER_WORDS)),
  'imported helpers named like loggers': (source, file) => {
    const text = new Rewriter(source, /tsx?$/.test(file), renameHelpersTo(LOGGER_WORDS)).text();
    const move = splitting(SPLITS['move-helpers']);
    const [before, after] = [source, sourceOf(text, file)].map((program) => move(program, file));
    // What the move itself changes is tested with the moves.
    return after && before?.join() === after.join() ? kindsIn(source) : after;
  },
  'unrelated properties': (source, file) =>
    kindsIn(sourceOf(`${source.text}\n${UNRELATED_PROPERTIES}`, file)),
};

/**
 * For each change that alters the findings, the kinds of which there are more and fewer afterwards:
 * `+replay -resend`.
 */
export function differencesIn(
  file: string,
  changes: Record<string, Change>,
  baseline?: Change,
): Record<string, string> {
  const source = programAt(file);
  const before = baseline?.(source, file) ?? kindsIn(source);
  const count = (kinds: readonly string[], kind: string): number =>
    kinds.filter((one) => one === kind).length;
  return Object.fromEntries(
    Object.entries(changes).flatMap(([name, change]) => {
      const after = change(source, file) ?? before;
      const changed = [...new Set([...before, ...after])]
        .filter((kind) => count(before, kind) !== count(after, kind))
        .map((kind) => `${count(after, kind) > count(before, kind) ? '+' : '-'}${kind}`);
      return changed.length === 0 ? [] : [[name, changed.sort().join(' ')]];
    }),
  );
}
