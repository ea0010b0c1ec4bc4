import { describe, expect, it } from 'vitest';
import { lint } from '../../harness/lint.ts';
import { sampleOf } from '../../harness/thoroughness.ts';
import { exampleFile } from '../../harness/runner/runners.ts';
import { CLIENTS, IS_EXTRA } from './clients/index.ts';
import { CORRECT_PROGRAMS } from './correct-programs.ts';
import { ALL_FAULTS } from './harness/faults.ts';

const cases = CORRECT_PROGRAMS.flatMap(({ name, carriesOffsets, expectSurvives }, turn) =>
  sampleOf(ALL_FAULTS, IS_EXTRA ? 1 : 3, turn)
    .filter(({ needsOffsets }) => carriesOffsets || !needsOffsets)
    .map((fault) => [name, fault.name, () => expectSurvives(fault)] as const),
);

describe.concurrent('a program presented as correct', () => {
  it.for(CLIENTS)('is found on the page of the runner: $name', (client) => {
    expect(CORRECT_PROGRAMS.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        `${client.name}: runner, Publishing`,
        `${client.name}: runner, Consume, transform, produce`,
      ]),
    );
  });

  it.for(CORRECT_PROGRAMS)('is clean under strict: $name', ({ program }) => {
    expect(lint(program.code, exampleFile(program))).toEqual([]);
  });

  it.each(cases)('%s survives: %s', (_program, _fault, expectSurvives) => expectSurvives());
});
