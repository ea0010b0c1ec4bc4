import { describe, expect, it } from 'vitest';
import { confluentJob } from '../../../harness/programs/librdkafka.ts';
import { numberedMessagesOf } from '../../../harness/reports.ts';

describe('after `Promise.allSettled`', () => {
  const settling = (retry: string): string =>
    confluentJob(`const outcomes = await Promise.allSettled(records.map((one) => transaction.send(one)));
    for (const [index, { status }] of outcomes.entries())
      if (status === 'rejected') ${retry};
    await transaction.commit();`);

  it('a record that is sent again is reported at that send', () => {
    expect(numberedMessagesOf(settling('await transaction.send(records[index])'))).toEqual([
      "8 This resends the records of `send()` (line 6) in the same transaction after a producer-retriable error such as ERR__TIMED_OUT, which can duplicate them. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
    ]);
  });

  it('a rejection that is thrown is no mistake', () => {
    expect(numberedMessagesOf(settling("throw new Error('not sent')"))).toEqual([]);
  });
});
