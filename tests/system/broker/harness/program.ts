// Runs a program of the docs in this process, against a real client. Only the broker's address and the names
// of topics, groups and transactional ids are replaced.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import ts from 'typescript';
import { blocksUnder, brokerExamplesOf, documentOf } from '../../../harness/manual/rule-documents.ts';
import { RUNNER_SPECIFIER, runnerExports, type RunnerClient } from '../../../harness/runner/runners.ts';
import type { TestClient } from '../clients/client.ts';
import type { Application } from './scenario.ts';

export interface Program {
  readonly language: string;
  readonly code: string;
}

/** A pipeline exports `run`, and any other program publishes. */
export const isPipeline = ({ code }: Program): boolean => code.includes('function run(');

export const readDocument = (file: string): string =>
  readFileSync(path.join(import.meta.dirname, '../../../..', file), 'utf8');

/** Is the program written for that client? NestJS wraps kafkajs. */
export const usesClient = ({ code }: Program, { specifier }: TestClient): boolean =>
  code.includes(`'${specifier}'`) || (specifier === 'kafkajs' && code.includes("'@nestjs/microservices'"));

/** The examples for one client on a rule's page, followed by those in ../rule-examples. */
export function ruleExamples(rule: string, section: 'Incorrect' | 'Correct', client: TestClient): Program[] {
  return [documentOf(rule), brokerExamplesOf(rule)]
    .flatMap((text) => blocksUnder(text, section))
    .filter((block) => usesClient(block, client));
}

const require = createRequire(import.meta.url);
const AsyncFunction = loadProgram.constructor as new (
  ...source: string[]
) => (...args: unknown[]) => Promise<void>;
const compiled = new Map<string, string>();

function compile({ code }: Program): string {
  const compilerOptions = {
    module: ts.ModuleKind.CommonJS,
    target: ts.ScriptTarget.ES2022,
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
  };
  const text = compiled.get(code) ?? ts.transpileModule(code, { compilerOptions }).outputText;
  compiled.set(code, text);
  return text;
}

/** Points a program to an application's proxy, and to its scenario's topics, group and transactional ids. */
export const withScenarioNames = (code: string, { address, scenario }: Application): string =>
  code
    .replaceAll(/'(?:localhost|kafka):9092'/g, `'${address}'`)
    .replaceAll(/(?<=['`])(?:orders|payments)\b/g, (name) => scenario.name(name));

/**
 * Evaluates a program as part of an application, and returns its exports. `process.exit` and
 * `process.abort` end that application only.
 */
export async function loadProgram(
  application: Application,
  client: TestClient,
  program: Program,
): Promise<Record<string, unknown>> {
  const text = withScenarioNames(compile(program), application);
  const silent = (): void => undefined;
  const exit = (): void => {
    application.exit();
  };
  const exports = {};
  await new AsyncFunction('exports', 'require', 'process', 'console', text)(
    exports,
    (specifier: string): unknown => {
      if (specifier === RUNNER_SPECIFIER) return runnerExports(client.profile as RunnerClient);
      return specifier === client.specifier ? client.moduleFor(application) : (require(specifier) as unknown);
    },
    {
      env: { POD_NAME: application.instance },
      once: application.signals.once.bind(application.signals),
      exit,
      abort: exit,
    },
    { log: silent, info: silent, warn: silent, error: silent },
  );
  return exports;
}
