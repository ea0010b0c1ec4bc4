// Changes to other people's code, stored without any of that code.

import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export interface Patch {
  readonly file: string;
  /** The hash of the text to which the ranges refer. */
  readonly sha256: string;
  /** In ascending order. Each replaces `[start, end]` with a text, like a fix in ESLint. */
  readonly edits: readonly { readonly range: readonly number[]; readonly text: string }[];
}

export function applyPatch(folder: string, { file, sha256, edits }: Patch): void {
  const target = path.join(folder, file);
  const source = readFileSync(target, 'utf8');
  if (createHash('sha256').update(source).digest('hex') !== sha256) {
    throw new Error(`${file} differs from the pinned commit, in its text or its line endings.`);
  }
  writeFileSync(
    target,
    edits.reduceRight(
      (result, { range: [start, end], text }) => result.slice(0, start) + text + result.slice(end),
      source,
    ),
  );
}
