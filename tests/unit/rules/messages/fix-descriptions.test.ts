/* ESLint gets a suggestion's title, and `check` the same text with the quoted code in full. */
import { expect, it } from 'vitest';
import * as answers from '../../../../src/fixes/applicability.ts';
import { FIX_KINDS, titleOf, type FixKind } from '../../../../src/fixes/fix-kinds.ts';
import { filledIn, placeholdersIn } from '../../../../src/rules/messages/diagnostics.ts';
import { titleData } from '../../../../src/rules/messages/fix-descriptions.ts';
import { checked, KAFKAJS } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { messagesOf } from '../../../harness/lint.ts';

const CAUTION =
  'Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.';
const LONG_NAME = 'transaction'.repeat(20);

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

it('gives ESLint the action, and what to check', () => {
  expect(titlesIn(publisher('tx'))).toEqual([
    `Abort only if \`tx.isActive()\`, and log the abort's error. ${CAUTION}`,
  ]);
});

it('shortens a long name in a title', () => {
  expect(titlesIn(publisher(LONG_NAME))).toEqual([
    `Abort only if \`transactiontransactiontr…iontransaction.isActive()\`, and log the abort's error. ${CAUTION}`,
  ]);
});

it('gives check the name in full', async () => {
  const folder = project({
    'package.json': '{ "private": true, "dependencies": { "kafkajs": "2" } }',
    'notes.js': publisher(LONG_NAME),
  });
  const { reports } = await checked(folder);

  expect(reports.flatMap(({ suggestions }) => suggestions.map(({ description }) => description))).toEqual([
    `Abort only if \`${LONG_NAME}.isActive()\`, and log the abort's error. ${CAUTION}`,
  ]);
});

const KINDS = Object.keys(FIX_KINDS) as FixKind[];
const sentencesIn = (text: string): number => text.split(/(?<=\.) (?=[A-Z])/).length;

it.each(KINDS)('fits the title of %s into two sentences on one line', (messageId) => {
  const template = titleOf(messageId);
  const data = Object.fromEntries(placeholdersIn(template).map((name) => [name, 'name\n.'.repeat(100)]));
  const title = filledIn(template, titleData({ messageId, data }));

  expect(sentencesIn(template)).toBe(FIX_KINDS[messageId].tier === 'unsafe' ? 1 : 2);
  expect(title).toMatch(/^.{1,200}$/);
});

it('says in one sentence why there is no fix', () => {
  const refusals = Object.values(answers).flatMap((answer) =>
    'refusal' in answer ? (answer.refusal ?? []) : [],
  );

  expect(new Set(refusals.map(sentencesIn))).toEqual(new Set([1]));
});
