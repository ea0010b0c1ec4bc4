import { nextOffset } from '../fixes/rules/require-next-offset.js';
import { createRule } from './create-rule.js';

const MESSAGE_IDS = { offset: 'rawOffset', record: 'rawRecord', appended: 'appendedDigit' } as const;

export const requireNextOffset = createRule({
  name: 'require-next-offset',
  meta: {
    docs: {
      description: "require sending the next offset to read, not the processed record's offset",
      preset: 'recommended',
    },
    messages: {
      rawOffset:
        'This is the offset of a record that was already processed, so a restart would process it again. Send the offset plus one.',
      rawRecord:
        "This sends a consumed record's own offset, so a restart would process the record again. Send its topic, its partition and its offset plus one.",
      appendedDigit:
        "{{client}} gives offsets as strings, so `+ 1` appends a digit: '41' becomes '411'. Convert the offset to a number before adding one.",
      addOne: 'Add one to the offset.{{remaining}}',
    },
  },
  kinds: ['raw-offset'],
  message: ({ detail }) => ({ messageId: MESSAGE_IDS[detail] }),
  candidates: nextOffset,
});
