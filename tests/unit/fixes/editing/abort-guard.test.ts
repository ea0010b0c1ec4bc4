/* A guard on an abort that has a handler of its own would keep that handler from running. */
import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { afterFirstOffer, offersOf } from '../../../harness/offered.ts';
import { STRICT_ON_MISTAKES } from '../../../harness/presets.ts';

const publisher = (handling: string): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
export async function publish(record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
  } catch (error) {
    try {
      await tx.abort();
    } catch (failure) {
      ${handling}
    }
    throw error;
  }
  await tx.commit();
}`;

it('offers no guard that skips the handler', () => {
  const code = publisher('console.warn(failure); throw failure;');

  expect(offersOf(code, 'a.js', /unguarded/).map(({ output }) => output)).toEqual([code]);
});

it('removes a useless handler before it suggests the guard', () => {
  const code = publisher('if (!failure.abortable) throw failure; await tx.abort();');

  const { output, messages } = new Linter().verifyAndFix(code, [STRICT_ON_MISTAKES], 'a.js');

  expect(messages).toMatchObject([{ suggestions: [{ messageId: 'guard' }] }]);
  expect(afterFirstOffer(output, messages[0])).toContain('tx.abort().catch(');
  expect(output).not.toContain('failure');
});
