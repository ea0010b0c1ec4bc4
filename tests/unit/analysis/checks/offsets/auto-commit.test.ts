import { expect, it } from 'vitest';
import { reportCount } from '../../../../harness/reports.ts';
import { transaction } from '../../../../harness/twins.ts';

it.each([
  ['', 'sendOffsets', 1],
  ['autoCommit: false,', 'sendOffsets', 0],
  ['...options,', 'sendOffsets', 0],
  ['', 'send', 0],
])(
  'reads the auto-commit of a typed kafkajs consumer from run({ %s }), with %s',
  (options, method, count) => {
    expect(
      reportCount(
        'no-consumer-auto-commit',
        `import type { Consumer, Producer } from 'kafkajs';
export async function copy(consumer: Consumer, producer: Producer, options) {
  await consumer.run({ ${options} eachMessage: async (input) => { ${transaction(`await tx.${method}(convert(input));`)} } });
}`,
      ),
    ).toBe(count);
  },
);
