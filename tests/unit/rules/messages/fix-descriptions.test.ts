/* ESLint gets a suggestion's title, and `check` its whole description. */
import { describe, expect, it } from 'vitest';
import * as reasons from '../../../../src/fixes/applicability.js';
import { mergedReasonsOf, SUPERSEDED } from '../../../../src/fixes/merged-reasons.js';
import { rules } from '../../../../src/rules/index.js';
import { filledIn, placeholdersIn } from '../../../../src/rules/messages/diagnostics.js';
import { titleData } from '../../../../src/rules/messages/fix-descriptions.js';
import { checked, KAFKAJS } from '../../../harness/checked.js';
import { project } from '../../../harness/temporary-project.js';
import { messagesOf } from '../../../harness/lint.js';

const SEE_CHECK = 'Run `kafka-transactions check` for all conditions.';

function titleOf(template: string, all: readonly reasons.Applicability[], code = 'error'): string {
  const data = Object.fromEntries(placeholdersIn(template).map((name) => [name, code]));
  const conditions = mergedReasonsOf(reasons.weakest(...all));
  return filledIn(template, titleData(template, { messageId: '', data, conditions }));
}

const publisher = (tx: string): string => `${KAFKAJS}export async function save(value) {
  const ${tx} = await producer.transaction();
  try {
    await ${tx}.send({ topic: 'notes', messages: [{ value }] });
    await ${tx}.commit();
    return true;
  } catch {
    await ${tx}.abort();
    return false;
  }
}`;
const titlesIn = (code: string): string[] =>
  messagesOf(code, 'a.js').flatMap(({ suggestions = [] }) => suggestions.map(({ desc }) => desc));

it('gives ESLint the action and its gravest conditions', () => {
  expect(titlesIn(publisher('tx'))).toEqual([
    'Abort only if `tx.isActive()`. Check that the handler does not resend or undo work after a failed commit. Check that the process still exits or replaces a broken producer.',
  ]);
});

it('shortens a long name, and refers to check for the condition that no longer fits', () => {
  expect(titlesIn(publisher('transaction'.repeat(20)))).toEqual([
    `Abort only if \`transactiontransactiontr…iontransaction.isActive()\`. Check that the handler does not resend or undo work after a failed commit. ${SEE_CHECK}`,
  ]);
});

it('gives check every condition once, without promising callers an error', async () => {
  const folder = project({
    'package.json': '{ "private": true, "dependencies": { "kafkajs": "2" } }',
    'notes.js': publisher('tx'),
    'editor.js': "import { save } from './notes.js'; export const onSave = (text) => save(text);",
  });
  const { reports } = await checked(folder);

  expect(reports.flatMap(({ suggestions }) => suggestions.map(({ description }) => description))).toEqual([
    [
      'Abort only if `tx.isActive()`.',
      'The rest of the handler now also runs after a failed commit, which may have succeeded: check that nothing then resends the records or undoes their work.',
      'A failure of the abort is then only logged.',
      'Check how the callers in other files handle a failure, whose error or result may now differ.',
      'An error that used to propagate is now caught, so check that the process still exits or replaces a broken producer.',
    ].join(' '),
  ]);
});

it.each([
  ['leaves out what the next lint reports', [reasons.STILL_OPEN], ''],
  [
    'says that the producer must still be recreated, which the next lint may not report',
    [reasons.STILL_BROKEN],
    ' A broken producer must still be recreated.',
  ],
  [
    'names a lesser condition if it has no other',
    [reasons.NARROWS_TYPE],
    ' Check that the code still compiles.',
  ],
  [
    'puts records first',
    [reasons.NARROWS_TYPE, reasons.UNKNOWN_CALLERS, reasons.IN_DOUBT],
    ' Check that nothing resends after a failed commit. Check that every caller handles the rejection.',
  ],
  [
    'refers to check for a third condition',
    [reasons.ENDS_SCRIPT, reasons.UNKNOWN_CALLERS, reasons.IN_DOUBT],
    ` Check that nothing resends after a failed commit. An error then ends the script. ${SEE_CHECK}`,
  ],
])('a title %s', (_name, all, conditions) => {
  expect(titleOf('Rethrow.{{remaining}}', all)).toBe(`Rethrow.${conditions}`);
});

it('does not promise that a timeout fails the call if it may go unnoticed', () => {
  const all = reasons.weakest(reasons.TIMEOUT_FAILS, reasons.MAY_DROP_RECORDS, reasons.MAY_GO_UNREPORTED);

  expect(mergedReasonsOf(all)).toEqual(reasons.MAY_GO_UNREPORTED.reasons);
});

it('merges a condition about records only into another one about records', () => {
  const risksRecords = (one: reasons.Applicability): boolean => one.reasons[0]?.risk === 'records';

  expect(
    [...SUPERSEDED].filter(([kept, others]) => others.some(risksRecords) && !risksRecords(kept)),
  ).toEqual([]);
});

describe('with any action, any two conditions and long names', () => {
  const templates = Object.values(rules)
    .flatMap(({ meta }) => Object.values(meta.messages))
    .filter((template) => template.endsWith('{{remaining}}'));
  const conditions = Object.values(reasons).filter(
    (one): one is reasons.Applicability => typeof one === 'object' && one.tier !== 'none',
  );

  it.each([...new Set(templates)])('%s fits, and hides no risk to records', (template) => {
    const wrong = conditions
      .flatMap((first) => conditions.map((second) => [first, second]))
      .filter((pair) => {
        const title = titleOf(template, pair, 'name\n.'.repeat(100));
        const hidesRisk = mergedReasonsOf(reasons.weakest(...pair)).some(
          ({ risk, text, brief = text }) => risk === 'records' && !title.includes(brief),
        );
        return title.length > 200 || title.includes('\n') || (hidesRisk && !title.endsWith(SEE_CHECK));
      });

    expect(wrong).toEqual([]);
  });
});
