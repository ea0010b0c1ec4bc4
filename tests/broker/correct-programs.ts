// Every program that the project presents as correct, paired with each client that can run it.

import type { Linter } from 'eslint';
import { messagesOf } from '../lint.js';
import { blocksUnder } from '../rule-documents.js';
import type { TestClient } from './clients/client.js';
import { CLIENTS } from './clients/index.js';
import type { Fault } from './harness/faults.js';
import { readDocument, ruleExamples, usesClient, type Program } from './harness/program.js';
import { expectPipelineSurvives, expectPublisherSurvives } from './harness/workloads.js';

export interface CorrectProgram {
  readonly name: string;
  readonly program: Program;
  readonly carriesOffsets: boolean;
  readonly expectSurvives: (fault: Fault) => Promise<void>;
}

const GUIDE = ['kafkajs', 'confluent', 'node-rdkafka', 'platformatic'].map((page) => `docs/guide/${page}.md`);

/** The programs of a document that begin a transaction, with their headings. */
function programsIn(file: string): [string, Program][] {
  const text = readDocument(file);
  return [...text.matchAll(/^## (.*)/gm)].flatMap(([, heading = '']) =>
    blocksUnder(text, heading)
      .filter(({ code }) => /\.(?:transaction|beginTransaction)\b|createTransactionRunner/.test(code))
      .map((block): [string, Program] => [`${file}, ${heading}`, block]),
  );
}

const applied = (
  { language, code }: Program,
  { range, text }: NonNullable<Linter.LintMessage['fix']>,
): Program => ({
  language,
  code: code.slice(0, range[0]) + text + code.slice(range[1]),
  // The examples get their producer from the caller, and the fix does not change that.
  needsRestart: true,
});

const reportsOn = ({ code, language }: Program) => messagesOf(code, `example.${language}`);

/** Applies autofixes until none is left, as `--fix` does. */
function fullyFixed(program: Program): Program {
  const fix = reportsOn(program).find((report) => report.fix)?.fix;
  return fix ? fullyFixed(applied(program, fix)) : program;
}

/** What the fix and the suggestions of `no-abort-after-commit` make of the rule's incorrect examples. */
function fixResults(client: TestClient): [string, Program][] {
  return ruleExamples('no-abort-after-commit', 'Incorrect', client).flatMap((example, index) =>
    reportsOn(example)
      .filter(({ ruleId }) => ruleId === 'kafka-transactions/no-abort-after-commit')
      .flatMap(({ fix, suggestions = [] }) => [...(fix ? [fix] : []), ...suggestions.map((one) => one.fix)])
      .map((fix): [string, Program] => [
        `no-abort-after-commit, example ${index + 1} fixed`,
        fullyFixed(applied(example, fix)),
      ]),
  );
}

function programsFor(client: TestClient): [string, Program][] {
  return [
    // The README's first program is the incorrect one.
    ...programsIn('README.md').slice(1),
    ...GUIDE.flatMap(programsIn),
    ...['no-transactional-send-retry', 'require-application-recoverable-path'].flatMap((rule) =>
      ruleExamples(rule, 'Correct', client).map((example): [string, Program] => [
        `${rule}, Correct`,
        example,
      ]),
    ),
    ...fixResults(client),
  ].filter(([, program]) => usesClient(program, client));
}

export const CORRECT_PROGRAMS: readonly CorrectProgram[] = CLIENTS.flatMap((client) =>
  programsFor(client).map(([name, program]) => {
    const carriesOffsets = program.code.includes('function run(');
    const expectSurvives = carriesOffsets ? expectPipelineSurvives : expectPublisherSurvives;
    return {
      name: `${client.name}: ${name}`,
      program,
      carriesOffsets,
      expectSurvives: (fault) => expectSurvives(client, program, fault),
    };
  }),
);
