import { expect, it } from 'vitest';
import type { Analysis } from '../../../../src/analysis/result.ts';
import { IS_EXHAUSTIVE } from '../../../harness/thoroughness.ts';
import { analysisOfText } from '../analysis-of-text.ts';
import type { Exploration } from '../comparison/explore.ts';
import type { GeneratedProgram } from '../generated/program-text.ts';
import { runsOf } from '../generated/runs.ts';
import { INVARIANTS, type Reporters, type Violation } from '../../../harness/oracle/invariants.ts';
import { LEFT_TO_DO } from './left-to-do.ts';
import { nameOf, newViolations } from './new-violations.ts';
import { offersIn, type Offer } from './offers.ts';
import { outcomeOf } from './outcome.ts';
import { servicePrograms } from './service-programs.ts';

/** How many programs are tried, and the least number of fixes and suggestions in them. */
const TRIED = [
  { client: 'kafkajs', programs: IS_EXHAUSTIVE ? 60 : 30, least: IS_EXHAUSTIVE ? 30 : 10 },
  { client: 'confluent', programs: 20, least: 5 },
  { client: 'platformatic', programs: 20, least: 4 },
  { client: 'rdkafka', programs: 20, least: 2 },
] as const;

const SCALE = IS_EXHAUSTIVE ? 20 : 1;

/** Whether the original program had a finding about a violation: removing one mistake can expose another. */
function wasFound({ allFindings }: Analysis, { invariant, error }: Violation, isFix: boolean): boolean {
  const { kinds, causes }: Reporters = INVARIANTS[invariant];
  const row = error?.fault?.variant.row;
  return allFindings.some(
    ({ kind, rows }) =>
      [...kinds, ...causes].includes(kind) &&
      // An unguarded abort hides any error.
      (kind === 'unguarded-abort' ||
        [...rows].some((one) => one === row) ||
        (!isFix && (row === undefined || rows.size === 0))),
  );
}

/** What goes wrong when an offer is applied, apart from what its message leaves to the author. */
async function problemsOf(program: GeneratedProgram, offer: Offer, before: Exploration): Promise<string[]> {
  const { rule, id, changed } = offer;
  const { brings = [], breaks = [] } = LEFT_TO_DO[`${rule} ${id}`] ?? {};
  const analysis = analysisOfText(program.text);
  const outcome = outcomeOf(offer, analysis, analysisOfText(changed));
  const broken = await newViolations(program, before, changed);
  return [
    ...(outcome.isStillReported ? ['it is still reported'] : []),
    ...outcome.brings.filter((kind) => !brings.includes(kind)).map((kind) => `it brings ${kind}`),
    ...broken
      .filter((one) => !breaks.includes(one.invariant) && !wasFound(analysis, one, id === 'fix'))
      .map(nameOf),
  ];
}

it.each(TRIED)(
  'each fix and suggestion in generated $client programs removes its report and breaks no invariant',
  { timeout: 180_000 * SCALE },
  async ({ client, programs, least }) => {
    let offered = 0;
    for (const program of await servicePrograms(client, programs * SCALE)) {
      let before: Exploration | undefined;
      for (const offer of offersIn(program.text)) {
        offered++;
        before ??= await runsOf(program);
        const { rule, id, line, changed } = offer;
        expect
          .soft(
            await problemsOf(program, offer, before),
            `${program.text}\n${rule} ${id} on line ${line} makes it\n${changed}`,
          )
          .toEqual([]);
      }
    }
    expect(offered).toBeGreaterThanOrEqual(least);
  },
);
