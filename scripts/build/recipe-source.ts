// Reads the recipes from their pages.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { RECIPE_HEADINGS, RECIPE_PAGES, type RecipeName } from '../../src/cli/recipes.js';
import { root } from '../root.js';
import type { RunnerClient } from './runner-source.js';

/** The TypeScript block under a heading of a page in docs/recipes. */
function blockUnder(page: string, heading: string): string {
  const section = readFileSync(path.join(root, 'docs/recipes', page), 'utf8')
    .replaceAll('\r\n', '\n')
    .split(/^## /m)
    .find((text) => text.startsWith(`${heading}\n`));
  const code = /^```ts\n([^]*?)^```$/m.exec(section ?? '')?.[1];
  if (code === undefined) {
    throw new Error(`docs/recipes/${page} has no TypeScript block under "## ${heading}".`);
  }
  return code;
}

/** A shared id lets the next instance end the transaction that the previous one has left open. */
const RELAY_ID_COMMENT = `// All instances of the relay share this id, and no other producer may use it. Only one may run at a time:
// docs/recipes/outbox.md in eslint-plugin-kafka-transactions has a lock and the queries for PostgreSQL.`;

/** A recipe as one module. In the outbox relay, the client's publisher takes the place of its import. */
export function recipeSource(client: RunnerClient, name: RecipeName): string {
  if (name !== 'outbox') return blockUnder(RECIPE_PAGES[client], RECIPE_HEADINGS[name]);
  return blockUnder('outbox.md', 'The relay').replace(/^import .* from '\.\/publisher\.js';\n/m, () =>
    recipeSource(client, 'publisher')
      .replaceAll(/^export /gm, '')
      .replace(/^\/\/ Each instance .*/m, RELAY_ID_COMMENT),
  );
}
