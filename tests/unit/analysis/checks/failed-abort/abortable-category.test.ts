import { expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';

const lint = (code: string, file: string) => new TestProject({ [file]: code }).messages(file);

const rollingBack = (
  action: string,
) => `import { categoryOf, rowByProtocolName } from 'eslint-plugin-kafka-transactions/taxonomy';
/** @param {import('kafkajs').Transaction} tx */
export async function rollBack(tx) {
  try {
    await tx.abort();
  } catch (error) {
    const row = rowByProtocolName(error.type);
    if (row && categoryOf(row.id, 'abort') === 'producer-abortable') ${action}
    throw error;
  }
}`;

it("reports a second abort behind the taxonomy's category", () => {
  expect(lint(rollingBack('return await tx.abort();'), 'a.js')).toMatchObject([
    {
      ruleId: 'kafka-transactions/no-abortable-handling-around-abort',
      line: 8,
      message: expect.stringContaining(
        'This checks the error from `abort()` (line 5) for `producer-abortable`',
      ) as string,
    },
  ]);
});

it('accepts that comparison if it leads to no second abort', () => {
  expect(lint(rollingBack("console.warn('abortable');"), 'a.js')).toEqual([]);
});

it.each([
  ['a value that does not come from the error', "'application-recoverable'", []],
  ['a category that is abortable', "(error.retriable ? 'producer-abortable' : 'other')", ['ended']],
])('does not report the comparison of %s', (_name, category, others) => {
  const code = `/** @param {import('kafkajs').Transaction} tx */
    export async function rollBack(tx) {
      await tx.abort().catch((error) => (${category} === 'producer-abortable' ? tx.abort() : process.exit(1)));
    }`;

  expect(lint(code, 'a.js').map(({ messageId }) => messageId)).toEqual(others);
});
