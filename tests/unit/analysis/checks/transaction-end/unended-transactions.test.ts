import { describe } from 'vitest';
import { JAVA_IMPORTS } from '../../../../harness/programs/java-api.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const BEST_EFFORT = `await producer.beginTransaction();
  await producer.send(record);
  try { await producer.commitTransaction(); }
  catch (error) { if (!(error instanceof TimeoutException)) throw error; } ${HERE}`;

describe('a commit in doubt', () => {
  const adding = (body: string): string => `${JAVA_IMPORTS}\nexport async function add(record) { ${body}\n}`;

  itTellsApart('require-transaction-end', [
    twins(
      'on a producer that is not disposed of',
      (keyword) => adding(`${keyword} producer = await open(); ${BEST_EFFORT}`),
      'const',
      'await using',
    ),
    twins(
      'on the producer of a lease that is not disposed of',
      (keyword) => adding(`${keyword} lease = await open(); const { producer } = lease; ${BEST_EFFORT}`),
      'const',
      'await using',
    ),
    [
      'on a producer that no callback has got',
      adding(`const producer = await open(); ${BEST_EFFORT}`),
      adding(`await withProducer(async (producer) => { ${BEST_EFFORT}\n});`),
    ],
  ]);
});
