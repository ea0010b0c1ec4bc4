/* Loads the recipes for the Java client's API, as the `recipe` command prints them with `--cjs`. */
import { compileFunction } from 'node:vm';
import { moduleFormsOf } from '../../scripts/build/module-forms.ts';
import { recipeSource } from '../../scripts/build/recipe-source.ts';
import type { RecipeName } from '../../src/cli/recipes.ts';
import type { OutboxTable } from './outbox-table.ts';

export interface Publisher {
  publish(messages: unknown): Promise<void>;
  close(): Promise<void>;
}

export interface Position {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
}

export interface Input extends Position {
  readonly value: string;
}

/** What the recipes export. Each has only one of these. */
export interface JavaRecipe {
  createPublisher(createProducer: () => unknown): Publisher;
  run(
    producer: unknown,
    consumer: unknown,
    transform: (input: Input) => unknown,
    stop: AbortSignal,
  ): Promise<void>;
  relay(outbox: OutboxTable, createProducer: () => unknown): Promise<void>;
}

export const javaRecipeCode = async (name: RecipeName): Promise<string> =>
  (await moduleFormsOf(recipeSource('kip-1050', name))).cjs;

/** @param globals - Values that take the place of Node's globals, such as `console`. */
export function loadJavaRecipe(code: string, globals: Readonly<Record<string, unknown>> = {}): JavaRecipe {
  const module = { exports: {} as JavaRecipe };
  const scope = { module, ...globals };
  Reflect.apply(compileFunction(code, Object.keys(scope)), undefined, Object.values(scope));
  return module.exports;
}
