// The programs of the docs that use the runner or show a recovery, each paired with each client that can run it.

import { blocksUnder, type Block } from '../rule-documents.js';
import type { TestClient } from './clients/client.js';
import { CLIENTS } from './clients/index.js';
import type { Fault } from './harness/faults.js';
import { isPipeline, readDocument, usesClient, type Program } from './harness/program.js';
import { expectPipelineSurvives, expectPublisherSurvives } from './harness/workloads.js';

export interface CorrectProgram {
  readonly name: string;
  readonly client: TestClient;
  readonly program: Program;
  readonly carriesOffsets: boolean;
  readonly expectSurvives: (fault: Fault) => Promise<void>;
}

const GUIDE = ['kafkajs', 'confluent', 'node-rdkafka', 'platformatic'].map((page) => `docs/guide/${page}.md`);
const RULES = ['require-application-recoverable-path', 'no-transactional-send-retry'].map(
  (rule) => `docs/rules/${rule}.md`,
);

/** The programs of a document, with their headings. */
function programsIn(file: string): [string, Block][] {
  const text = readDocument(file);
  return [...text.matchAll(/^## (.*)/gm)].flatMap(([, heading = '']) =>
    blocksUnder(text, heading).map((block): [string, Block] => [`${file}, ${heading}`, block]),
  );
}

function programsFor(client: TestClient): [string, Block][] {
  return [...GUIDE, ...RULES]
    .flatMap(programsIn)
    .filter(([name]) => name.startsWith('docs/guide/') || name.endsWith(', Recovery'))
    .filter(([, program]) => usesClient(program, client));
}

export const CORRECT_PROGRAMS: readonly CorrectProgram[] = CLIENTS.flatMap((client) =>
  programsFor(client).map(([name, program]) => {
    const carriesOffsets = isPipeline(program);
    const expectSurvives = carriesOffsets ? expectPipelineSurvives : expectPublisherSurvives;
    return {
      name: `${client.name}: ${name}, line ${program.line}`,
      client,
      program,
      carriesOffsets,
      expectSurvives: (fault) => expectSurvives(client, program, fault),
    };
  }),
);
