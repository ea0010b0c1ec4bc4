import { describe, it } from 'vitest';
import { CORRECT_PROGRAMS } from './correct-programs.js';
import { ALL_FAULTS } from './harness/faults.js';

const cases = CORRECT_PROGRAMS.flatMap(({ name, carriesOffsets, expectSurvives }) =>
  ALL_FAULTS.filter(({ needsOffsets }) => carriesOffsets || !needsOffsets).map(
    (fault) => [name, fault.name, () => expectSurvives(fault)] as const,
  ),
);

describe.concurrent('a program presented as correct', () => {
  it.each(cases)('%s survives: %s', (_program, _fault, expectSurvives) => expectSurvives());
});
