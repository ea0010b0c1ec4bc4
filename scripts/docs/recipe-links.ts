// The line at the top of each rule's page that links to the recovery page and the recipes.

import { RECIPE_PAGES } from '../../src/cli/recipes.ts';

const HEADER_END = '<!-- end auto-generated rule header -->';
const LABELS = {
  kafkajs: 'kafkajs',
  confluent: 'Confluent',
  rdkafka: 'node-rdkafka',
  platformatic: 'Platformatic',
  'kip-1050': 'Java API',
} as const;

const links = Object.entries(LABELS).map(
  ([client, label]) => `[${label}](../recipes/${RECIPE_PAGES[client as keyof typeof LABELS]})`,
);

/** Adds the line to the generated header, if the page has one. */
export const withRecipeLinks = (page: string): string =>
  page
    .replace(/^📖 .*\n+/mu, '')
    .replace(
      HEADER_END,
      `📖 [Recovering after an error](../recovery.md). Recipes: ${links.join(', ')}.\n\n${HEADER_END}`,
    );
