/*
 * The recipes. Their only source is docs/recipes, from which the build makes what the `recipe` command
 * prints.
 */

/** The heading of each recipe, in the order of a page. */
export const RECIPE_HEADINGS = {
  publisher: 'A publisher',
  retry: 'A publisher that retries',
  consumer: 'A consumer',
} as const;

export type RecipeName = keyof typeof RECIPE_HEADINGS;

export const RECIPE_NAMES = Object.keys(RECIPE_HEADINGS) as RecipeName[];

/** The page in docs/recipes for each value of `--client`. */
export const RECIPE_PAGES = {
  kafkajs: 'kafkajs.md',
  confluent: 'confluent.md',
  rdkafka: 'node-rdkafka.md',
  platformatic: 'platformatic.md',
} as const;
