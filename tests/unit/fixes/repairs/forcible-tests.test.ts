import { expect, it } from 'vitest';
import { mainSummaryOf } from '../../../harness/fixes/first-offer.ts';
import { storingWithLoop } from '../../../harness/programs/java-api.ts';

it.each([
  ['error', /^autofix$/],
  ['new Error(`Failure ${failures}`, { cause: error })', /^none/],
])('removes a test that counts only if nothing else reads the count: %s', (thrown, summary) => {
  const loop = `let failures = 0;
    while (true) {
      try {
        await producer.send(record);
        break;
      } catch (error) {
        if (error.name !== 'TimeoutException' || ++failures > 2) throw ${thrown};
      }
    }`;

  expect(mainSummaryOf(storingWithLoop(loop))).toMatch(summary);
});
