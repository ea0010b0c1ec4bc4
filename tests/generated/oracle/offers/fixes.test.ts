import { expect, it } from 'vitest';
import { IS_EXHAUSTIVE } from '../../../harness/thoroughness.ts';
import { runsOf } from '../generated/runs.ts';
import { nameOf, newViolations } from './new-violations.ts';
import { fixedText } from './offers.ts';
import { explorable, PLAIN, retryPrograms, withExport, withoutExport } from './retries/grammar.ts';
import { servicePrograms } from './service-programs.ts';

/** How many programs of the general grammar are tried beside the retries. Few of them have an autofix. */
const TRIED = [
  { client: 'kafkajs', services: IS_EXHAUSTIVE ? 1200 : 60 },
  { client: 'confluent', services: 40 },
  { client: 'platformatic', services: 40 },
  { client: 'rdkafka', services: 40 },
] as const;

const RETRIES = IS_EXHAUSTIVE ? 200 : 12;
const LEAST_FIXED = 3;

it.each(TRIED)('--fix breaks no invariant in generated $client programs', async ({ client, services }) => {
  let fixed = 0;
  for (const program of [
    ...(await retryPrograms(client, RETRIES)).map(explorable),
    ...(await servicePrograms(client, services)),
  ]) {
    const text = withExport(fixedText(withoutExport(program.text)), PLAIN);
    if (text === program.text) continue;
    fixed++;
    const broken = await newViolations(program, await runsOf(program), text);
    expect.soft(broken.map(nameOf), `${program.text}\nis fixed to\n${text}`).toEqual([]);
  }
  expect(fixed).toBeGreaterThanOrEqual(LEAST_FIXED);
});
