import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { mapPages } from '../../../../scripts/docs/map-pictures.ts';
import { OPERATIONS } from '../../../../src/taxonomy/index.ts';
import { stepWords, STEP_KINDS } from '../../../../src/cli/map/words.ts';

const root = path.resolve(import.meta.dirname, '../../../..');
const imageOf = (name: string): string => readFileSync(path.join(root, 'docs/images', name), 'utf8');

describe('the pictures of the map (run npm run docs -- pictures to update them)', () => {
  let pages: { terminal: string; page: string };
  beforeAll(() => {
    pages = mapPages();
  });

  it('show the current terminal output', () => {
    expect(pages.terminal).toBe(imageOf('map-terminal.html'));
  });

  it('show the current HTML page', () => {
    expect(pages.page).toBe(imageOf('map-page.html'));
  });
});

describe('docs/cli.md', () => {
  const text = readFileSync(path.join(root, 'docs/cli.md'), 'utf8');

  it('explains every step', () => {
    // Creating and closing a producer have no line in a map.
    const lines = OPERATIONS.filter((operation) => operation !== 'create' && operation !== 'close');
    const shown = lines.flatMap((operation) => STEP_KINDS.map((kind) => stepWords(kind, operation)));
    const table = text.slice(text.indexOf('### Steps'), text.indexOf('## `runner`'));

    for (const words of new Set(shown)) expect(table).toContain(words);
  });
});
