// Reads the recipes from their pages.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { RECIPE_HEADINGS, RECIPE_PAGES, type RecipeName } from '../../src/cli/recipes.js';
import { root } from '../root.js';
import type { RunnerClient } from './runner-source.js';

export const recipePage = (client: RunnerClient): string =>
  readFileSync(path.join(root, 'docs/recipes', RECIPE_PAGES[client]), 'utf8').replaceAll('\r\n', '\n');

/** The TypeScript block under the recipe's heading. */
export function recipeSource(client: RunnerClient, name: RecipeName): string {
  const heading = RECIPE_HEADINGS[name];
  const section = recipePage(client)
    .split(/^## /m)
    .find((text) => text.startsWith(`${heading}\n`));
  const code = /^```ts\n([^]*?)^```$/m.exec(section ?? '')?.[1];
  if (code === undefined) {
    throw new Error(`docs/recipes/${RECIPE_PAGES[client]} has no TypeScript block under "## ${heading}".`);
  }
  return code;
}
