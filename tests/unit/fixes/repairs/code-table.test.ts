import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

const offerOf = (code: string, rule: RegExp, cwd?: string) => offersOf(code, 'app.ts', rule, cwd)[0];
const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

it('does not correct a table of codes if that starts a resend', () => {
  const code = `${CONFLUENT}
export async function save(record) {
  await producer.transaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (error.code !== KafkaJS.ErrorCode.ERR__MSG_TIMED_OUT) throw error;
    await producer.send(record);
  }
  await producer.commit();
}`;

  expect(offerOf(code, /dead-error|send-retry/)?.output).not.toContain('ErrorCodes');
});
