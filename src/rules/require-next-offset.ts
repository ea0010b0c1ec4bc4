/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/offsets/raw-offset.ts
 */
import { profileOf } from '../clients/index.ts';
import { nextOffset } from '../fixes/rules/require-next-offset.ts';
import { createRule } from './create-rule.ts';

const MESSAGE_IDS = { offset: 'rawOffset', record: 'rawRecord', appended: 'appendedDigit' } as const;

export const requireNextOffset = createRule({
  name: 'require-next-offset',
  meta: {
    docs: {
      description: "require sending the next offset to read, not the processed record's offset",
      preset: 'recommended',
    },
  },
  messages: {
    rawOffset: {
      problem:
        'This is the offset of a record that was already processed, so a restart would process it again.',
      help: '{{advice}}',
    },
    rawRecord: {
      problem: "This sends a consumed record's own offset, so a restart would process the record again.",
      help: 'Send its topic, its partition and its offset plus one.',
    },
    appendedDigit: {
      problem: "{{client}} gives offsets as strings, so `+ 1` appends a digit: '41' becomes '411'.",
      help: 'Write `String(BigInt(offset) + 1n)`.',
    },
  },
  fixes: ['addOne'],
  kinds: ['raw-offset'],
  message: ({ detail, client }) => ({
    messageId: MESSAGE_IDS[detail],
    data: {
      // With a string, `offset + 1` would append a digit.
      advice:
        profileOf(client).behaviour.offsets === 'string'
          ? 'Send the next offset, `String(BigInt(offset) + 1n)`.'
          : 'Send the offset plus one.',
    },
  }),
  candidates: nextOffset,
});
