// Writes docs/reference/taxonomy.md, and the table of categories in docs/recovery.md, from the taxonomy and
// the client profiles.

import { readFile, writeFile } from 'node:fs/promises';
import { taxonomyDocument, withCategories } from './taxonomy-document.js';

await writeFile(new URL('../../docs/reference/taxonomy.md', import.meta.url), await taxonomyDocument());

const recovery = new URL('../../docs/recovery.md', import.meta.url);
await writeFile(recovery, await withCategories(await readFile(recovery, 'utf8')));
