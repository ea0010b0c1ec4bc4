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

/** The recipes that a client lacks, each with what to do instead. */
const MISSING_RECIPES: Partial<Record<RecipeClient, Partial<Record<RecipeName, string>>>> = {
  'kip-1050': {
    consumer:
      "There is no consumer recipe for the Java client's API, because wrappers differ in how they consume. " +
      'Turn off auto-commit, and await `initTransactions()` before you read. ' +
      "Add the input's next offset to each transaction with `sendOffsetsToTransaction()`. " +
      'After any error, call `process.exit(1)`, and have a supervisor restart the process.',
  },
};

/** What to tell someone who asks for a recipe that the client lacks. Undefined if it has the recipe. */
export const adviceInPlaceOf = (client: RecipeClient, name: RecipeName): string | undefined =>
  MISSING_RECIPES[client]?.[name];

export const recipesOf = (client: RecipeClient): RecipeName[] =>
  RECIPE_NAMES.filter((name) => adviceInPlaceOf(client, name) === undefined);
