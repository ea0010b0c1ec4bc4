import { expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';
import { returningInTry } from '../../../../harness/programs/kafkajs.ts';

it('suggests the missing await, and does not apply it', () => {
  const code = returningInTry('await renew(); throw error;')('write(messages)');
  const [report] = messagesOf(code, 'a.js');
  const start = code.indexOf('return write') + 'return '.length;

  expect(report?.message).toMatch(
    /^This promise is returned without `await`, so errors from `commit\(\)` \(line \d+\) bypass the recovery in the `catch` on line \d+\. Use `return await`\.$/,
  );
  expect(report?.fix).toBeUndefined();
  expect(report?.suggestions).toMatchObject([
    {
      desc: 'Add `await`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
      fix: { range: [start, start], text: 'await ' },
    },
  ]);
});

it('suggests no await if the catch passes the records on, which could send them twice', () => {
  const code = returningInTry('await renew(); return globalThis.requeue(messages);')('write(messages)');
  const reports = messagesOf(code, 'a.js');

  expect(reports.map(({ messageId }) => messageId)).toEqual(['unawaited']);
  expect(reports[0]?.suggestions).toBeUndefined();
});
