import { expect, it } from 'vitest';
import { offerWithHelper } from '../../../harness/fixes/first-offer.ts';

it.each([
  ['(work: () => Promise<any>): Promise<any>', /^none/],
  ['<T>(work: () => Promise<T>): Promise<any>', /^none/],
  ['<T>(work: () => Promise<T>): Promise<T>', /^editor/],
])('removes a helper whose result is used only if that keeps its type: %s', (signature, summary) => {
  const helper = `async function again${signature} { try { return await work(); } catch (e) { if (e.fatal === 1) throw e; return work(); } }`;

  expect(offerWithHelper(helper, 'console.log(await again(() => tx.send(record)));')?.summary).toMatch(
    summary,
  );
});
