import { methodsOf } from '../clients/index.js';
import { createRule } from './create-rule.js';

const MESSAGE_IDS = {
  missing: 'missing',
  unresolved: 'unresolved',
  'early-exit': 'unfinished',
  watermark: 'watermark',
} as const;

export const requireMatchingOffsets = createRule({
  name: 'require-matching-offsets',
  meta: {
    docs: {
      description: 'require a transaction to commit the offsets of exactly the records that it has processed',
      preset: 'strict',
    },
    messages: {
      missing:
        'This sends output of a consumed record, but the transaction begun {{at}} never gets its offset, so a restart can duplicate the output. Call {{methods}} before the commit.',
      unresolved:
        "`uncommittedOffsets()` has only resolved offsets, so this commits none of the current batch, and a restart duplicates its output. Send the batch's last offset plus one.",
      watermark:
        "`highWatermark` is the end of the partition, not of the batch, so this commits records that were never processed. Send the batch's last offset plus one.",
      unfinished:
        "This loop can end before the batch does, but {{call}} commits the batch's last offset, which skips the other records. Send the offset after the last processed record, or abort.",
    },
  },
  kinds: ['missing-offsets', 'unfinished-batch'],
  message: ({ detail, client, hasRunner }) => {
    // The runner promisifies librdkafka's method under another name.
    const names =
      hasRunner && client === 'rdkafka'
        ? ['sendOffsets']
        : methodsOf(client, 'sendOffsets').map(({ name }) => name);
    const methods = [...new Set(names)].map((name) => `\`${name}()\``).join(' and ');
    return { messageId: MESSAGE_IDS[detail], data: { methods } };
  },
});
