// The recipes and the runner's example programs, each paired with each client that can run it.

import { moduleFormsOf } from '../../../scripts/build/module-forms.ts';
import { recipeSource } from '../../../scripts/build/recipe-source.ts';
import { CLIENT_RECIPE_NAMES, type RecipeName } from '../../../src/cli/recipes.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';
import type { RunnerClient } from '../../harness/runner/runners.ts';
import type { TestClient } from './clients/client.ts';
import { CLIENTS } from './clients/index.ts';
import type { Fault } from './harness/faults.ts';
import { isPipeline, readDocument, usesClient, type Program } from './harness/program.ts';
import { expectPipelineSurvives, expectPublisherSurvives } from './harness/workloads.ts';

export interface CorrectProgram {
  readonly name: string;
  readonly client: TestClient;
  readonly program: Program;
  readonly carriesOffsets: boolean;
  readonly expectSurvives: (fault: Fault) => Promise<void>;
}

export const recipeFor = ({ profile }: TestClient, name: RecipeName): Program => ({
  language: 'ts',
  code: recipeSource(profile as RunnerClient, name),
});

/** Makes a program import the client's real package: Confluent's has the API of node-rdkafka too. */
export const withRealPackage = ({ name, specifier }: TestClient, code: string): string =>
  name.startsWith('Confluent') ? code.replace(specifier, '@confluentinc/kafka-javascript') : code;

/** A program of the docs as JavaScript that imports the client's real package. */
export const printedProgram = async (client: TestClient, code: string, form: 'js' | 'cjs'): Promise<string> =>
  withRealPackage(client, (await moduleFormsOf(code))[form]);

export const printedRecipe = (client: TestClient, name: RecipeName, form: 'js' | 'cjs'): Promise<string> =>
  printedProgram(client, recipeFor(client, name).code, form);

export const runnerProgramsFor = (client: TestClient, heading: string): Program[] =>
  blocksUnder(readDocument('docs/runner.md'), heading).filter((block) => usesClient(block, client));

function programsFor(client: TestClient): (readonly [string, Program])[] {
  return [
    ...CLIENT_RECIPE_NAMES.map((name) => [`recipe ${name}`, recipeFor(client, name)] as const),
    ...['Publishing', 'NestJS', 'Consume, transform, produce'].flatMap((heading) =>
      runnerProgramsFor(client, heading).map((program) => [`runner, ${heading}`, program] as const),
    ),
  ];
}

export const CORRECT_PROGRAMS: readonly CorrectProgram[] = CLIENTS.flatMap((client) =>
  programsFor(client).map(([name, program]) => {
    const carriesOffsets = isPipeline(program);
    const expectSurvives = carriesOffsets ? expectPipelineSurvives : expectPublisherSurvives;
    return {
      name: `${client.name}: ${name}`,
      client,
      program,
      carriesOffsets,
      expectSurvives: (fault) => expectSurvives(client, program, fault),
    };
  }),
);
