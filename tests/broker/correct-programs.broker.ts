import { describe, expect, it } from 'vitest';
import { lint } from '../lint.js';
import { exampleFile } from '../runner/runners.js';
import { CLIENTS, clientsOf } from './clients/index.js';
import { CORRECT_PROGRAMS } from './correct-programs.js';
import { ALL_FAULTS } from './harness/faults.js';

const cases = CORRECT_PROGRAMS.flatMap(({ name, carriesOffsets, expectSurvives }) =>
  ALL_FAULTS.filter(({ needsOffsets }) => carriesOffsets || !needsOffsets).map(
    (fault) => [name, fault.name, () => expectSurvives(fault)] as const,
  ),
);

describe.concurrent('a program presented as correct', () => {
  it('is found in the guide and the pages of the rules', () => {
    const names = CORRECT_PROGRAMS.map(({ name }) => name).join('\n');
    const hasKafkajs = clientsOf('kafkajs').length > 0;

    for (const client of CLIENTS) expect(names).toContain(`${client.name}: docs/guide/`);
    expect(names.includes(', Recovery')).toBe(hasKafkajs);
  });

  it.for(CORRECT_PROGRAMS)('is clean under strict: $name', ({ program }) => {
    expect(lint(program.code, exampleFile(program))).toEqual([]);
  });

  it.each(cases)('%s survives: %s', (_program, _fault, expectSurvives) => expectSurvives());
});
