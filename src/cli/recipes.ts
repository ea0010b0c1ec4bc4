/*
 * The recipes. Their only source is docs/recipes, from which the build makes what the `recipe` command
 * prints.
 */

/** The heading of each recipe on a client's page, in order. */
export const RECIPE_HEADINGS = {
  publisher: 'A publisher',
  retry: 'A publisher that retries',
  consumer: 'A consumer',
} as const;

export const CLIENT_RECIPE_NAMES = Object.keys(RECIPE_HEADINGS) as (keyof typeof RECIPE_HEADINGS)[];

/** The outbox relay has one page for all clients. */
export const RECIPE_NAMES = [...CLIENT_RECIPE_NAMES, 'outbox'] as const;

export type RecipeName = (typeof RECIPE_NAMES)[number];

/** The page in docs/recipes for each value of `--client`. */
export const RECIPE_PAGES = {
  kafkajs: 'kafkajs.md',
  confluent: 'confluent.md',
  rdkafka: 'node-rdkafka.md',
  platformatic: 'platformatic.md',
  'kip-1050': 'java-api.md',
} as const;

export type RecipeClient = keyof typeof RECIPE_PAGES;

export const RECIPE_CLIENTS = Object.keys(RECIPE_PAGES) as RecipeClient[];
