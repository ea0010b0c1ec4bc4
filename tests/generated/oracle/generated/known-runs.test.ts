import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Choices } from './choices.ts';
import { DIALECTS } from './dialects/index.ts';
import { programText, type GeneratedProgram } from './program-text.ts';
import { runsOf } from './runs.ts';
import { choicesUpTo } from './search.ts';

async function violationsIn(program: GeneratedProgram, isMemoised: boolean): Promise<Set<string>> {
  const { shown } = await runsOf(program, { isMemoised });
  return new Set(
    shown.map(({ invariant, event, error }) =>
      [invariant, event?.line, error?.line, error?.fault?.variant.row].join(),
    ),
  );
}

it.each(DIALECTS)('skipping known runs of $client loses no violation', async (dialect) => {
  for (const list of await fc.sample(choicesUpTo(20), {
    numRuns: dialect.client === 'kafkajs' ? 20 : 3,
    seed: 20_310,
  })) {
    const program = programText(new Choices(list), dialect);
    expect(await violationsIn(program, true), program.text).toEqual(await violationsIn(program, false));
  }
});
