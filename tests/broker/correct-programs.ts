// The programs of the docs that use the runner, paired with each client that can run it.

import { blocksUnder } from '../rule-documents.js';
import { RUNNER_SPECIFIER } from '../runner/runners.js';
import type { TestClient } from './clients/client.js';
import { CLIENTS } from './clients/index.js';
import type { Fault } from './harness/faults.js';
import { isPipeline, readDocument, ruleExamples, usesClient, type Program } from './harness/program.js';
import { expectPipelineSurvives, expectPublisherSurvives } from './harness/workloads.js';

export interface CorrectProgram {
  readonly name: string;
  readonly program: Program;
  readonly carriesOffsets: boolean;
  readonly expectSurvives: (fault: Fault) => Promise<void>;
}

const GUIDE = ['kafkajs', 'confluent', 'node-rdkafka', 'platformatic'].map((page) => `docs/guide/${page}.md`);

/** The programs of a document, with their headings. */
function programsIn(file: string): [string, Program][] {
  const text = readDocument(file);
  return [...text.matchAll(/^## (.*)/gm)].flatMap(([, heading = '']) =>
    blocksUnder(text, heading).map((block): [string, Program] => [`${file}, ${heading}`, block]),
  );
}

function programsFor(client: TestClient): [string, Program][] {
  return [
    ...programsIn('README.md'),
    ...GUIDE.flatMap(programsIn),
    ...['no-transactional-send-retry', 'require-application-recoverable-path'].flatMap((rule) =>
      ruleExamples(rule, 'Correct', client).map((example): [string, Program] => [
        `${rule}, Correct`,
        example,
      ]),
    ),
  ].filter(([, program]) => program.code.includes(RUNNER_SPECIFIER) && usesClient(program, client));
}

export const CORRECT_PROGRAMS: readonly CorrectProgram[] = CLIENTS.flatMap((client) =>
  programsFor(client).map(([name, program]) => {
    const carriesOffsets = isPipeline(program);
    const expectSurvives = carriesOffsets ? expectPipelineSurvives : expectPublisherSurvives;
    return {
      name: `${client.name}: ${name}`,
      program,
      carriesOffsets,
      expectSurvives: (fault) => expectSurvives(client, program, fault),
    };
  }),
);
