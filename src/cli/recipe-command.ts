/* `kafka-transactions recipe`: prints one recipe as a module, or a client's page of the manual. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { packageFolder } from './invocation.ts';
import { parsed } from './options.ts';
import {
  chooseModule,
  MODULE_OPTIONS,
  moduleOptionsHelp,
  moduleText,
  writeCaveats,
  type ModuleChoice,
} from './printed-module.ts';
import {
  CLIENT_RECIPE_NAMES,
  RECIPE_CLIENTS,
  RECIPE_HEADINGS,
  RECIPE_NAMES,
  RECIPE_PAGES,
  type RecipeName,
} from './recipes.ts';
import { withoutLocalLinks } from './rule-pages.ts';
import type { Io } from './terminal/io.ts';
import { UsageError } from './usage-error.ts';

const RECIPE_HELP = `Usage: kafka-transactions recipe [options] [${RECIPE_NAMES.join('|')}]

Prints a short program that handles every error of a transaction, to copy into your source.

  publisher   queues its calls, and replaces the producer after an error
  retry       the same, and retries the errors after which nothing can have been committed
  consumer    consumes, transforms and produces, and exits after an error
  outbox      relays the rows of a database table at least once, one batch at a time

Without a name, prints the client's page in Markdown, with its pitfalls and recipes.

For a wrapper with the Java client's API, pass --client kip-1050. Its recipes keep the producer
after an abortable error, as KIP-1050 allows.

${moduleOptionsHelp(RECIPE_CLIENTS)}`;

const recipeText = (name: RecipeName, choice: ModuleChoice): string =>
  moduleText(`recipes/${choice.client}.${name}`, choice);

/** The sections of a page of the manual, each starting with its `## ` heading. */
const sectionsOf = (page: string): string[] =>
  withoutLocalLinks(readFileSync(path.join(packageFolder(), 'docs', page), 'utf8')).split(/^(?=## )/m);

/** A client's page, with each recipe's code block in the chosen language, and "Using a recipe" at its end. */
function pageText(choice: ModuleChoice): string {
  const language = choice.form === 'ts' ? 'ts' : 'js';
  const usage = sectionsOf('getting-started.md').filter((section) => section.startsWith('## Using a recipe'));
  // The page for the Java client's API has instructions of its own.
  const shared = choice.imported ? ['\n', ...usage] : [];
  return [...sectionsOf(`recipes/${RECIPE_PAGES[choice.client]}`), ...shared]
    .map((section) => {
      const name = CLIENT_RECIPE_NAMES.find((recipe) =>
        section.startsWith(`## ${RECIPE_HEADINGS[recipe]}\n`),
      );
      return name
        ? section.replace(/^```ts\n[^]*?^(?=```$)/m, () => `\`\`\`${language}\n${recipeText(name, choice)}`)
        : section;
    })
    .join('');
}

export function recipeCommand(args: readonly string[], io: Io): number {
  const { values, positionals } = parsed(args, MODULE_OPTIONS, RECIPE_HELP);
  const [given, other] = positionals;
  if (other !== undefined) {
    throw new UsageError(`Unexpected argument '${other}'. Name one recipe, and the client with --client.`);
  }
  const name = RECIPE_NAMES.find((recipe) => recipe === given);
  if (given !== undefined && !name) {
    throw new UsageError(
      `There is no recipe '${given}'. The recipes are ${RECIPE_NAMES.join(', ')}. Name the client with --client.`,
    );
  }
  const choice = chooseModule(values, RECIPE_CLIENTS, io.cwd);

  io.stdout.write(name ? recipeText(name, choice) : pageText(choice));
  writeCaveats(choice, io);
  return 0;
}
