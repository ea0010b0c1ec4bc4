import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { messagesOf } from '../../../../harness/lint.ts';
import { swallowedMessage } from '../../../../harness/main-rules.ts';
import { project } from '../../../../harness/temporary-project.ts';

const THIRD_RULE = 'require-application-recoverable-path';

describe('the operation that the third main rule names', () => {
  const program = (inside: string, after = '', ending = ''): string =>
    kafkajs(`
      export async function publish(record) {
        let tx;
        try {
          tx = await producer.transaction();
          ${inside}
        } catch (error) { console.error(error); ${ending} }
        ${after}
      }`);
  const ALL = program('await tx.send(record);\nawait tx.commit();');

  it.each([
    ['the commit', 'commit', 7, ALL],
    [
      'a send, if the commit is outside',
      'send',
      6,
      program(
        'await tx.send(record);',
        'await tx.commit();',
        'await tx?.abort().catch(console.error); return;',
      ),
    ],
    ['the begin, if nothing else reaches the handler', 'transaction', 5, program('', 'await tx?.commit();')],
  ])('is %s, and the steps of check start there', async (_, method, line, code) => {
    const { reports } = await checked(project({ 'a.js': code }), '--preset', 'recommended');
    const [report, ...others] = reports.filter(({ rule }) => rule === THIRD_RULE);

    expect(others).toEqual([]);
    expect(report?.problem).toBe(swallowedMessage(method, line));
    expect(report?.trace[0]?.line).toBe(line);
    expect(report?.trace[0]?.source).toContain(`.${method}(`);
  });

  it('leaves the fix as it is, in ESLint and in check', async () => {
    const [message] = messagesOf(ALL, 'a.js').filter(({ ruleId }) => ruleId?.endsWith(THIRD_RULE));
    const { reports } = await checked(project({ 'a.js': ALL }));
    const report = reports.find(({ rule }) => rule === THIRD_RULE);
    const edits = message?.suggestions?.map(({ fix }) => fix);

    expect(
      edits?.map(({ range: [start, end], text }) => ALL.slice(0, start) + text + ALL.slice(end)),
    ).toEqual([expect.stringMatching(/catch \(error\) \{ console\.error\(error\); +throw error; +\}/)]);
    expect(report?.suggestions.map(({ range, text }) => ({ range, text }))).toEqual(edits);
  });
});
