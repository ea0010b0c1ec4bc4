// Writes docs/reference/taxonomy.md from the taxonomy and the client profiles.

import { writeFile } from 'node:fs/promises';
import { taxonomyDocument } from './taxonomy-document.ts';

await writeFile(new URL('../../docs/reference/taxonomy.md', import.meta.url), await taxonomyDocument());
