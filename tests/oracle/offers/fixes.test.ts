import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Choices } from '../generated/choices.js';
import { dialectOf } from '../generated/dialects/index.js';
import { programText } from '../generated/program-text.js';
import { runsOf } from '../generated/runs.js';
import { choicesUpTo } from '../generated/search.js';
import { nameOf, newViolations } from './new-violations.js';
import { fixedText } from './offers.js';

/** How many programs are tried, and the least number with an autofix. Most are exported functions, which get only suggestions. */
const TRIED = [
  { client: 'kafkajs', programs: 400, least: 15 },
  { client: 'confluent', programs: 40, least: 0 },
  { client: 'platformatic', programs: 40, least: 0 },
  { client: 'rdkafka', programs: 60, least: 1 },
] as const;

it.each(TRIED)(
  '--fix breaks no invariant in generated $client programs',
  async ({ client, programs, least }) => {
    let fixed = 0;
    for (const list of fc.sample(choicesUpTo(20), { numRuns: programs, seed: 1_050 })) {
      const program = programText(new Choices(list), dialectOf(client));
      const text = fixedText(program.text);
      if (text === program.text) continue;
      fixed++;
      const broken = await newViolations(program, await runsOf(program), text);
      expect.soft(broken.map(nameOf), `${program.text}\nis fixed to\n${text}`).toEqual([]);
    }
    expect(fixed).toBeGreaterThanOrEqual(least);
  },
);
