/*
 * Points a report or a note to the recipe that shows its remedy. A rule's message has no room for that, so
 * `check` adds it.
 */
import { dirname } from 'node:path';
import { possibleClients } from '../../clients/derived-facts.ts';
import { valueFor } from '../../analysis/checks/finding-kind.ts';
import type { Finding, Footprint } from '../../analysis/result.ts';
import { profileOf, type ClientId } from '../../clients/index.ts';
import { clientsAt } from '../client-choice.ts';
import { RECIPE_CLIENTS, type RecipeClient, type RecipeName } from '../recipes.ts';
import type { SourceFile } from '../source-file.ts';
import { CLI_DESCRIPTORS } from '../kind-descriptors.ts';
import { servesConsumer } from '../../rules/messages/recovery-advice.ts';
import type { Remedy } from '../../rules/messages/remedies.ts';
import type { RecipePointer, Report } from './result.ts';

const DESCRIPTIONS: Readonly<Record<RecipeName, string>> = {
  publisher: 'a publisher that queues its calls and replaces its producer',
  retry: 'a publisher that retries only errors from before the commit',
  consumer: 'a consumer that exits and restarts without duplicates',
  outbox: 'an outbox relay that sends one batch at a time, with ids that let readers skip duplicates',
};

const SHOWN_REMEDIES: Readonly<Record<RecipeName, readonly Remedy[]>> = {
  publisher: ['recreate', 'queue'],
  retry: ['retry'],
  consumer: ['exit', 'resume'],
  outbox: ['recreate', 'one-run-at-a-time'],
};

/** Whether a recipe shows one of the remedies that a help text asks for. */
const agreesWith = (recipe: RecipeName, remedies: readonly Remedy[]): boolean =>
  SHOWN_REMEDIES[recipe].some((remedy) => remedies.includes(remedy));

/** The consumer recipe for the Java client's API is KIP-1050's own loop, which suits any report in one. */
const isInPollLoop = (finding: Finding): boolean =>
  servesConsumer(finding) && profileOf(finding.client).consumer?.isPolled === true;

/** These recipes queue their calls, so each tick of a timer would queue the same unsent rows again. */
const isQueueing = (recipe: RecipeName | undefined): boolean => recipe === 'publisher' || recipe === 'retry';

/**
 * The recipe for a transaction that a timer runs, which must not queue its calls. The outbox relay suits it
 * only if nothing but the timer's own ticks can overlap.
 */
function recipeForTimer(recipe: RecipeName | undefined, { timerOverlap }: Finding): RecipeName | undefined {
  const canBeRelay = recipe === 'outbox' || recipe === 'publisher';
  if (canBeRelay && timerOverlap === 'ticks') return 'outbox';
  return recipe === 'outbox' || isQueueing(recipe) ? undefined : recipe;
}

function recipeFor(finding: Finding, remedies: readonly Remedy[]): RecipeName | undefined {
  // The recipes create the producer, which is the job of the runner or the package here.
  if (finding.hasRunner || finding.producerOwner !== undefined) return undefined;

  if (isInPollLoop(finding)) return 'consumer';

  const usual = valueFor(CLI_DESCRIPTORS[finding.kind].recipe, finding); // the recipe for this kind of mistake
  // In a consumer, the consumer recipe takes the place of any other.
  if (servesConsumer(finding)) return usual || remedies.includes('exit') ? 'consumer' : undefined;

  // If the help asks for a new producer and the usual recipe shows none of its remedies, use the publisher.
  const showsHelp = usual !== undefined && agreesWith(usual, remedies);
  const recipe = !showsHelp && remedies.includes('recreate') ? 'publisher' : usual;
  if (finding.timerOverlap) return recipeForTimer(recipe, finding);
  // The outbox relay is only for a timer.
  return recipe === 'outbox' ? undefined : recipe;
}

/**
 * A producer that is known only by its methods may belong to kafkajs or to Confluent's client. The file's
 * package.json can tell.
 */
function clientAmong(possible: readonly RecipeClient[], { path }: SourceFile): RecipeClient | undefined {
  const clients =
    possible.length > 1 ? clientsAt(dirname(path)).filter((client) => possible.includes(client)) : possible;
  return clients.length === 1 ? clients[0] : undefined;
}

function languageFlagOf({ path, text }: SourceFile): string[] {
  if (/\.[cm]?tsx?$/.test(path)) return [];
  const isCommonJs = /\brequire\(|\bexports\b/.test(text) && !/^\s*(?:import|export)[\s{*]/m.test(text);
  return [path.endsWith('.cjs') || isCommonJs ? '--cjs' : '--js'];
}

/**
 * The command that prints a recipe for a client, in the language of a file.
 *
 * @param invocation - The start of the command line.
 */
export function recipePointer(
  name: RecipeName,
  id: ClientId,
  file: SourceFile,
  invocation: string,
  isAlternative = false,
): RecipePointer {
  const possible = RECIPE_CLIENTS.filter((client) => possibleClients(id).includes(client));
  const client = clientAmong(possible, file);
  const args = client ? [name, '--client', client, ...languageFlagOf(file)] : ['--help'];
  const recipeCommand = [invocation, 'recipe', ...args].join(' ');
  const action = client ? 'run' : 'choose your client from';
  return {
    recipe: `${isAlternative ? 'Alternatively, for' : 'For'} ${DESCRIPTIONS[name]}, ${action}: ${recipeCommand}`,
    recipeCommand,
    ...(name === 'consumer' && !isAlternative && { exitingConsumer: id }),
    ...(name === 'outbox' && !isAlternative && { relay: id }),
    ...(isAlternative && { recipeIsAlternative: true }),
  };
}

/** @param textsInTimer - The finding's texts if a timer runs its transaction. */
export function recipePointerFor(
  finding: Finding,
  remedies: readonly Remedy[],
  file: SourceFile,
  invocation: string,
  textsInTimer: Pick<Report, 'message' | 'problem' | 'help'> | undefined,
): RecipePointer | undefined {
  const recipe = recipeFor(finding, remedies);
  if (recipe && isInPollLoop(finding) && !agreesWith(recipe, remedies)) {
    // The help asks for no exit, so leave out what `check` says about restarts.
    const pointer = recipePointer(recipe, finding.client, file, invocation);
    return { recipe: pointer.recipe, recipeCommand: pointer.recipeCommand };
  }
  const pointerTo = (name: RecipeName): RecipePointer =>
    recipePointer(name, finding.client, file, invocation, !agreesWith(name, remedies));
  const pointer = recipe && pointerTo(recipe);
  if (!pointer || !isQueueing(recipe)) return pointer;
  const outbox = recipe === 'publisher' ? pointerTo('outbox') : undefined;
  return { ...pointer, queued: { commits: finding.commits(), forTimer: { ...outbox, ...textsInTimer } } };
}

/**
 * The recipe that suits the callers of some commits in all checked files: the outbox relay if only one timer
 * reaches the commits, the publisher if no timer does, and none if a timer shares them with other callers.
 */
function recipeForCallers(
  commits: readonly string[],
  footprints: readonly Footprint[],
): 'publisher' | 'outbox' | undefined {
  const isOwn = (commit: string): boolean => commits.includes(commit);
  if (!footprints.some(({ timerCommits }) => timerCommits.some(isOwn))) return 'publisher';
  return footprints.some(({ contendedCommits }) => contendedCommits.some(isOwn)) ? undefined : 'outbox';
}

/** A helper's file is analysed without its callers, so only the whole run shows that a timer calls it. */
export function withAdviceForTimers({ queued, ...report }: Report, footprints: readonly Footprint[]): Report {
  if (!queued) return report;
  const recipe = recipeForCallers(queued.commits, footprints);
  if (recipe === 'publisher') return report;
  delete report.recipe;
  delete report.recipeCommand;
  delete report.recipeIsAlternative;
  return recipe === 'outbox' ? { ...report, ...queued.forTimer } : report;
}
