/* Each kind of harm has a program that must get no offer, and a near twin that gets one. */
import { expect, it } from 'vitest';
import { KAFKAJS } from '../fix-preludes.js';
import { describedMessagesOf } from '../whole-descriptions.js';

/**
 * Every rethrow in a consumer asks to check that no record always fails, and every abort on a kept producer
 * that it is not reused. Every send that moves into a transaction asks about an abort. Those checks tell no
 * twins apart.
 */
export const ASKS_FOR_CHECK =
  /[Cc]heck that (?!no record always fails|the producer is not reused|the record need not survive)/;

/**
 * The texts that the reports of a rule offer to write. An editor fix, which asks for a check, is left
 * out.
 */
export function uncheckedOffersOf(rule: string, code: string): string[] {
  const reports = describedMessagesOf(code, 'program.ts').filter(({ ruleId }) =>
    ruleId?.endsWith(`/${rule}`),
  );
  expect(reports).not.toEqual([]);
  return reports.flatMap(({ fix, suggestions = [] }) =>
    fix ? fix.text : suggestions.flatMap((one) => (ASKS_FOR_CHECK.test(one.desc) ? [] : one.fix.text)),
  );
}

export function itWithholds(name: string, rule: string, harmful: string, harmless: string): void {
  it(name, () => {
    expect(uncheckedOffersOf(rule, `${KAFKAJS}\n${harmful}`)).toEqual([]);
    expect(uncheckedOffersOf(rule, `${KAFKAJS}\n${harmless}`)).not.toEqual([]);
  });
}

export const transactionWithHandler = (
  handler: string,
  work = 'await tx.send(m); await tx.commit();',
  owner = '',
): string => `const tx = await ${owner}producer.transaction(); try { ${work} } catch (e) { ${handler} }`;
export const exportedRun = (body: string): string => `export async function run(m) { ${body} }`;
