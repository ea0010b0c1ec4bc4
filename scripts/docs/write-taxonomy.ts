// Writes docs/reference/taxonomy.md, and the README's table of categories, from the taxonomy and the client
// profiles.

import { readFile, writeFile } from 'node:fs/promises';
import { taxonomyDocument, withCategories } from './taxonomy-document.js';

await writeFile(new URL('../../docs/reference/taxonomy.md', import.meta.url), await taxonomyDocument());

const readme = new URL('../../README.md', import.meta.url);
await writeFile(readme, await withCategories(await readFile(readme, 'utf8')));
