// Reads the recipes from their pages.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { RECIPE_HEADINGS, RECIPE_PAGES, type RecipeClient, type RecipeName } from '../../src/cli/recipes.ts';
import { root } from '../root.ts';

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

/** Replaces a part of a recipe, and fails if an edit of the page has removed that part. */
function replaced(code: string, part: RegExp, replacement: string): string {
  if (!part.test(code)) throw new Error(`A recipe in docs/recipes has no match for ${String(part)}.`);
  return code.replace(part, () => replacement);
}

/** The outbox relay, in which the client's publisher takes the place of its import. */
function relayWith(publisher: string): string {
  const inlined = replaced(
    publisher.replaceAll(/^export /gm, ''),
    /^\/\/ Each instance .*/m,
    RELAY_ID_COMMENT,
  );
  return replaced(blockUnder('outbox.md', 'The relay'), /^import .* from '\.\/publisher\.js';\n/m, inlined);
}

const IMPORTS = /^(?:import .*\n)+\n/;

/** A page shows only the imports and the `transact` of the publisher that retries. */
function withRetry(publisher: string, retry: string): string {
  const transact = replaced(retry, IMPORTS, '');
  const imports = retry.slice(0, -transact.length);
  return replaced(replaced(publisher, IMPORTS, imports), /^async function transact\([^]*?^\}\n/m, transact);
}

/** Producers with one id fence each other, and a service may have several of the recipes. */
const withOwnId = (code: string, id: string): string => replaced(code, /'orders-0'/, `'${id}'`);

function packageRecipe(page: string, name: RecipeName): string {
  const publisher = blockUnder(page, RECIPE_HEADINGS.publisher);
  if (name === 'outbox') return relayWith(withOwnId(publisher, 'orders-outbox'));
  if (name === 'retry') {
    return withRetry(withOwnId(publisher, 'orders-retry-0'), blockUnder(page, RECIPE_HEADINGS.retry));
  }
  return blockUnder(page, RECIPE_HEADINGS[name]);
}

const JAVA_RELAY_START = `export async function relay(outbox: Outbox, createProducer: CreateProducer<ReturnType<typeof toMessage>>) {
  const { publish, close } = createPublisher(createProducer);`;

/** The recipes for the Java client's API are variants of its publisher, which takes `createProducer`. */
function javaRecipe(page: string, name: RecipeName): string {
  const publisher = blockUnder(page, RECIPE_HEADINGS.publisher);
  if (name === 'outbox') {
    return replaced(relayWith(`\n${publisher}`), /^export async function relay\(.*/m, JAVA_RELAY_START);
  }
  if (name === 'retry') {
    const deliver = blockUnder(page, RECIPE_HEADINGS.retry).replaceAll(/^(?=.)/gm, '  ');
    return replaced(publisher, /^ {2}async function deliver\([^]*?^ {2}\}\n/m, deliver);
  }
  if (name === 'consumer') {
    return replaced(publisher, /^\/\/ Commits or aborts\.[^]*/m, blockUnder(page, RECIPE_HEADINGS.consumer));
  }
  return publisher;
}

/** A recipe as one module. */
export function recipeSource(client: RecipeClient, name: RecipeName): string {
  const page = RECIPE_PAGES[client];
  return page === RECIPE_PAGES['kip-1050'] ? javaRecipe(page, name) : packageRecipe(page, name);
}
