import { expect, it } from 'vitest';
import { firstOfferOf } from '../../../harness/fixes/first-offer.ts';
import { REPLACEABLE_KAFKAJS } from '../../../harness/programs/kafkajs.ts';

it('keeps the log line of the old default when a recovery becomes the default', () => {
  const RECOVERY = 'await producer.disconnect();\n      throw error;';
  const program = (added: string): string => `${REPLACEABLE_KAFKAJS}
export async function save(record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    if (error.type === 'INVALID_PRODUCER_EPOCH') {
      ${RECOVERY}
    } else {
      console.warn('skipped', error);${added}
    }
  }
}`;

  expect(firstOfferOf(program(''), /recoverable-path/)).toEqual({
    summary: 'editor: Use the branch for application-recoverable errors as the default.',
    output: program(`\n      ${RECOVERY}`),
  });
});
