/*
 * Points a report or a note to the recipe that shows its remedy. A rule's message has no room for that, so
 * `check` adds it.
 */
import { dirname } from 'node:path';
import { valueFor } from '../../analysis/checks/finding-kind.js';
import type { Finding } from '../../analysis/result.js';
import type { ClientId } from '../../clients/index.js';
import { clientsAt, type Client } from '../client-choice.js';
import type { RecipeName } from '../recipes.js';
import type { SourceFile } from '../source-file.js';
import { DESCRIPTORS } from '../kind-descriptors.js';
import { asksForExit, asksForNewProducer } from './recreation.js';
import type { RecipePointer } from './result.js';

const DESCRIPTIONS: Readonly<Record<RecipeName, string>> = {
  publisher: 'For a publisher that queues its calls and replaces its producer',
  retry: 'For a publisher that retries only errors from before the commit',
  consumer: 'For a consumer that exits and restarts without duplicates',
};

/** Whether a help text asks for what a recipe does. */
function agreesWith(recipe: RecipeName, help: string): boolean {
  switch (recipe) {
    case 'consumer':
      return asksForExit(help);
    case 'publisher':
      return asksForNewProducer(help) || /\bqueue\b/i.test(help);
    case 'retry':
      return /with a new producer|^Repeat the transaction|^Limit the attempts/.test(help);
  }
}

function recipeFor(finding: Finding, help: string): RecipeName | undefined {
  const { isInConsumer, startsConsumer, hasRunner, producerOwner } = finding;
  if (hasRunner || producerOwner !== undefined) return undefined;
  const recipe = valueFor(DESCRIPTORS[finding.kind].recipe, finding);
  if (isInConsumer || startsConsumer) return recipe && 'consumer';
  if (recipe && agreesWith(recipe, help)) return recipe;
  return asksForNewProducer(help) ? 'publisher' : recipe;
}

/**
 * A producer that is known only by its methods may belong to kafkajs or to Confluent's client. The file's
 * package.json can tell.
 */
function clientOf(id: Exclude<ClientId, 'kip-1050'>, { path }: SourceFile): Client | undefined {
  if (id !== 'kafkajs-like') return id;
  const clients = clientsAt(dirname(path)).filter((one) => one === 'kafkajs' || one === 'confluent');
  return clients.length === 1 ? clients[0] : undefined;
}

function languageFlagOf({ path, text }: SourceFile): string[] {
  if (/\.[cm]?tsx?$/.test(path)) return [];
  const isCommonJs = /\brequire\(|\bexports\b/.test(text) && !/^\s*(?:import|export)[\s{*]/m.test(text);
  return [path.endsWith('.cjs') || isCommonJs ? '--cjs' : '--js'];
}

/**
 * The command that prints a recipe for a client, in the language of a file. Undefined for an API that has no
 * recipes.
 *
 * @param invocation - The start of the command line.
 */
export function recipePointer(
  name: RecipeName,
  id: ClientId,
  file: SourceFile,
  invocation: string,
): RecipePointer | undefined {
  if (id === 'kip-1050') return undefined;
  const client = clientOf(id, file);
  const args = client ? [name, '--client', client, ...languageFlagOf(file)] : ['--help'];
  const recipeCommand = [invocation, 'recipe', ...args].join(' ');
  const action = client ? 'run' : 'choose your client from';
  return { recipe: `${DESCRIPTIONS[name]}, ${action}: ${recipeCommand}`, recipeCommand };
}

export function recipePointerFor(
  finding: Finding,
  help: string,
  file: SourceFile,
  invocation: string,
): RecipePointer | undefined {
  const recipe = recipeFor(finding, help);
  const pointer = recipe && recipePointer(recipe, finding.client, file, invocation);
  if (!pointer || agreesWith(recipe, help)) return pointer;
  return {
    ...pointer,
    recipe: pointer.recipe.replace(/^For/, 'Alternatively, for'),
    recipeIsAlternative: true,
  };
}

/** Whether a report or a note tells a consumer to exit, as its recipe does. */
export const pointsToConsumer = ({ recipe = '' }: Partial<RecipePointer>): boolean =>
  recipe.startsWith(DESCRIPTIONS.consumer);
