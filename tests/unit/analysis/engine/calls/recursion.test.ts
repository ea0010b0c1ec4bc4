import { describe, expect, it } from 'vitest';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';

describe.each(['await sleep(Math.random() * 100);', 'console.warn(Date.now());'])(
  'a recursive retry with %s',
  (backoff) => {
    const retrying = (
      test: string,
      work = 'return await producer.transaction();',
    ) => `export async function begin(left = 3) {
      try { ${work} }
      catch (error) { if (left === 0 || !(${test})) throw error; ${backoff} return begin(left - 1); }
    }`;

    it('is futile after any error of a whole transaction', () => {
      const work =
        "const tx = await producer.transaction(); try { await tx.send({ topic: 't', messages: [{ value: 'a' }] }); } catch (error) { await tx.abort().catch(console.error); throw error; } await tx.commit();";

      expect(rulesWithSharedProducer(retrying('true', work))).toEqual(['no-futile-retry']);
    });

    it('is accepted after any error of transaction(), which can succeed the next time', () => {
      expect(rulesWithSharedProducer(retrying('true'))).toEqual([]);
    });

    it('is accepted after a retriable error', () => {
      expect(rulesWithSharedProducer(retrying("error.name === 'KafkaJSGroupCoordinatorNotFound'"))).toEqual(
        [],
      );
    });
  },
);
