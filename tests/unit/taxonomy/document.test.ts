import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { taxonomyDocument } from '../../../scripts/docs/taxonomy-document.ts';

it('docs/reference/taxonomy.md says what the taxonomy says: else run npm run docs', async () => {
  const written = await readFile(new URL('../../../docs/reference/taxonomy.md', import.meta.url), 'utf8');
  expect(written).toBe(await taxonomyDocument());
});
