/* Each kind of harm has a program that must get no offer, and a near twin that gets one. */
import { expect, it } from 'vitest';
import { KAFKAJS } from '../fix-preludes.ts';
import { messagesOf } from '../lint.ts';

/** The texts that the reports of a rule offer to write. */
export function offeredTextsOf(rule: string, code: string): string[] {
  const reports = messagesOf(code, 'program.ts').filter(({ ruleId }) => ruleId?.endsWith(`/${rule}`));
  expect(reports).not.toEqual([]);
  return reports.flatMap(({ fix, suggestions = [] }) =>
    fix ? fix.text : suggestions.map((one) => one.fix.text),
  );
}

export function itWithholds(name: string, rule: string, harmful: string, harmless: string): void {
  it(name, () => {
    expect(offeredTextsOf(rule, `${KAFKAJS}\n${harmful}`)).toEqual([]);
    expect(offeredTextsOf(rule, `${KAFKAJS}\n${harmless}`)).not.toEqual([]);
  });
}

export const transactionWithHandler = (
  handler: string,
  work = 'await tx.send(m); await tx.commit();',
  owner = '',
): string => `const tx = await ${owner}producer.transaction(); try { ${work} } catch (e) { ${handler} }`;
export const exportedRun = (body: string): string => `export async function run(m) { ${body} }`;
