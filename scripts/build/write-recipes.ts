// Part of the build: writes each recipe to dist/recipes, as TypeScript, as an ES module and as CommonJS.

import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { RECIPE_CLIENTS, RECIPE_NAMES } from '../../src/cli/recipes.ts';
import { moduleFormsOf } from './module-forms.ts';
import { recipeSource } from './recipe-source.ts';

const OUTPUT = path.join(import.meta.dirname, '../../dist/recipes');

mkdirSync(OUTPUT, { recursive: true });
for (const client of RECIPE_CLIENTS) {
  for (const name of RECIPE_NAMES) {
    for (const [form, text] of Object.entries(await moduleFormsOf(recipeSource(client, name)))) {
      writeFileSync(path.join(OUTPUT, `${client}.${name}.${form}.txt`), text);
    }
  }
}
