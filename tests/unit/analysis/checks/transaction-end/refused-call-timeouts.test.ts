import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';
import { confluentJob } from '../../../../harness/programs/librdkafka.ts';
import { numberedMessagesOf } from '../../../../harness/reports.ts';

describe('after a commit that has timed out', () => {
  const repeating = (calls: string): string =>
    confluentJob(`await transaction.send(record);
    await transaction.commit().catch(async (error) => {
      if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) throw error;
      ${calls}
    });`);

  it('the records must not be sent again', () => {
    expect(
      messagesOf(repeating('await transaction.send(record);'), 'job.ts').map(({ messageId }) => messageId),
    ).toContain('commit');
    expect(
      numberedMessagesOf(repeating('await transaction.send(record); await transaction.commit();')),
    ).toEqual([
      '9 This repeats the send on line 9, but `commit()` (line 7) may have committed it despite a producer-retriable error such as ERR__TIMED_OUT. Repeat only the commit, and only if `error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT`.',
    ]);
  });

  it('the commit may be repeated', () => {
    expect(numberedMessagesOf(repeating('await transaction.commit();'))).toEqual([]);
  });
});
