import { expect, it } from 'vitest';
import { lint } from '../lint.js';
import { KAFKAJS, RDKAFKA } from './variations.js';

const said = (code: string): string[] => lint(code, 'program.ts').map(({ message }) => message);

it.each([
  'setInterval(async () => { await write([]); }, 1000);',
  "library.on('order', async (order) => { await write([order]); });",
])('does not ask to await what is awaited in a function that is called later: %s', (call) => {
  expect(said(`${KAFKAJS}\n${call}`)).toEqual([expect.stringContaining('Catch the error in the function')]);
});

it('does not ask to remove a test for abortable errors that those of a commit need', () => {
  const code = `${RDKAFKA}
export async function finish() {
  let step = commit;
  for (let attempt = 0; attempt < 5; attempt++) {
    try {
      return await step();
    } catch (error) {
      if (error.isTxnRequiresAbort) step = abort;
      else if (!error.isRetriable) throw error;
    }
  }
  throw new Error('not ended');
}`;

  expect(said(code)).toEqual([expect.stringContaining('Give the abort a handler of its own')]);
});

it('says that it is an error which leaves a transaction open, also where nobody takes the promise', () => {
  const code = `${RDKAFKA}
async function main(values) {
  await begin();
  for (const value of values) producer.produce('t', null, value);
  await commit();
}
main(library.values);`;

  expect(said(code)).toEqual([expect.stringContaining('when an error leaves the function')]);
});
