import { expect, it } from 'vitest';
import { messagesOf } from '../../../harness/lint.ts';

it('offers a fix in a file whose unrelated class has a decorator before its export', () => {
  const code = `import { Injectable } from '@nestjs/common';
import type { Transaction } from 'kafkajs';
@Injectable()
export class Clock {}
export async function acknowledge(transaction: Transaction, message: import('kafkajs').KafkaMessage) {
  await transaction.send({ topic: 'copy', messages: [message] });
  const partitions = [{ partition: 0, offset: message.offset }];
  await transaction.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions }] });
}`;

  expect(messagesOf(code, 'acknowledge.ts')).toMatchObject([
    {
      ruleId: 'kafka-transactions/require-next-offset',
      suggestions: [{ fix: { text: expect.stringContaining('+ 1n') as string } }],
    },
  ]);
});
