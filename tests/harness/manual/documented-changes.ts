import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The programs that a page shows as diffs, before and after their change. */
export const changesIn = (page: string): { before: string; after: string }[] =>
  Array.from(
    readFileSync(path.join(import.meta.dirname, '../../..', page), 'utf8').matchAll(
      /^```diff\n([^]*?)^```/gm,
    ),
    ([, diff = '']) => ({
      before: diff.replaceAll(/^\+.*\n|^[- ]/gm, ''),
      after: diff.replaceAll(/^-.*\n|^[+ ]/gm, ''),
    }),
  );
