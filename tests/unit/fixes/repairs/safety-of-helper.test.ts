import { expect, it } from 'vitest';
import { offerBeside } from '../../../harness/fixes/first-offer.js';

it.each([
  ['throw error', /^unsafe/],
  ["throw new RangeError('unavailable')", /^editor: .*may do more than retry/],
])('reads how an imported helper gives up: %s', (end, summary) => {
  const helper = `export async function again(work) { for (let n = 0; ; n++) try { return await work(); } catch (error) { if (n > 2) ${end}; } }`;

  expect(
    offerBeside(
      { 'again.js': helper },
      "import { again } from './again.js';",
      'await again(() => tx.send(record));',
    )?.summary,
  ).toMatch(summary);
});
