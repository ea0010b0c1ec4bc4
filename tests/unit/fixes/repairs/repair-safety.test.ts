import { describe, expect, it } from 'vitest';
import { firstOfferOf } from '../../../harness/fixes/first-offer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { REPLACEABLE_CONFLUENT } from '../../../harness/programs/librdkafka.ts';

const HEAD = `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });`;

it.each(['', 'producer.poll();'])('leaves a retry that a full queue reaches to the editor: %s', (drain) => {
  const send = "producer.produce('t', null, value);";
  const code = `${HEAD}\nexport function write(value) { try { ${send} } catch (error) { ${drain} ${send} } }
export const end = (done) => producer.commitTransaction(done);`;

  expect(offersOf(code, 'app.js', /send-retry/)[0]?.summary).toBe('editor: Remove the retry, and send once.');
});

describe('the removal of a retry', () => {
  const program = (attempt: string, rethrows: string): string => `${REPLACEABLE_CONFLUENT}
export async function save(record, offsets) {
  try {
    const tx = await producer.transaction();
    for (let n = 1; ; n++) {
      try { ${attempt} break; } catch (error) { if (${rethrows}) throw error; }
    }
    await tx.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}`;
  const SEND = 'await tx.send(record);';

  it.each([
    ['every error', SEND, 'n > 2'],
    ['all errors but one', SEND, 'n > 2 || error.code === KafkaJS.ErrorCodes.ERR__FATAL'],
    ['the errors of sendOffsets too', `${SEND} await tx.sendOffsets(offsets);`, 'n > 2'],
  ])('is an editor fix if it gets %s, and so a full queue', (_, attempt, rethrows) => {
    expect(firstOfferOf(program(attempt, rethrows), /send-retry/)?.summary).toBe(
      'editor: Remove the retry, and send once.',
    );
  });
});
