import { expect, it } from 'vitest';
import { offerBeside } from '../../../harness/fixes/first-offer.ts';

it.each([
  ['', /^editor: Remove the retry/],
  ['await lock.acquire();', /^none/],
])('removes an imported helper only if it does nothing else without a failure: %s', (first, summary) => {
  const helper = `export async function again(work) { ${first} for (let n = 0; ; n++) try { return await work(); } catch (error) { if (n > 2) throw error; } }`;

  expect(
    offerBeside(
      { 'again.js': helper },
      "import { again } from './again.js';",
      'await again(() => tx.send(record));',
    )?.summary,
  ).toMatch(summary);
});
