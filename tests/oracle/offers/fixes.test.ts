import { expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../thoroughness.js';
import { runsOf } from '../generated/runs.js';
import { nameOf, newViolations } from './new-violations.js';
import { fixedText } from './offers.js';
import { servicePrograms } from './service-programs.js';

/** How many programs are tried, and the least number with an autofix. */
const TRIED = [
  { client: 'kafkajs', programs: IS_EXHAUSTIVE ? 1200 : 400, least: IS_EXHAUSTIVE ? 15 : 7 },
  { client: 'confluent', programs: 40, least: 0 },
  { client: 'platformatic', programs: 40, least: 0 },
  { client: 'rdkafka', programs: 60, least: 1 },
] as const;

it.each(TRIED)(
  '--fix breaks no invariant in generated $client programs',
  async ({ client, programs, least }) => {
    let fixed = 0;
    for (const program of servicePrograms(client, programs)) {
      const text = fixedText(program.text);
      if (text === program.text) continue;
      fixed++;
      const broken = await newViolations(program, await runsOf(program), text);
      expect.soft(broken.map(nameOf), `${program.text}\nis fixed to\n${text}`).toEqual([]);
    }
    expect(fixed).toBeGreaterThanOrEqual(least);
  },
);
