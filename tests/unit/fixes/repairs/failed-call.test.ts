import { expect, it } from 'vitest';
import { mainSummaryOf, offerWithHelper } from '../../../harness/fixes/first-offer.ts';
import { storingWithLoop } from '../../../harness/programs/java-api.ts';

it('removes a resend together with the assignment of its result', () => {
  const retry = `let result;
    try {
      result = await producer.send(record);
    } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      result = await producer.send(record);
    }
    console.log(result);`;

  expect(mainSummaryOf(storingWithLoop(retry))).toBe('autofix');
});

it.each([
  ['second', /^(?:autofix|unsafe|editor)/],
  ['second.message', /^none/],
])('moves `%s` from a `.catch()` into a `catch` only if it compiles for `unknown`', (logged, tier) => {
  const retry = `await tx.abort().catch((second) => console.error(${logged}));`;
  const abort = `try { await tx.abort(); } catch (first) { ${retry} }`;
  const { summary, output } = offerWithHelper('', 'await tx.send(record);', abort) ?? {};

  expect(summary, output).toMatch(tier);
});
