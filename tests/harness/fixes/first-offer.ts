/* The first fix or suggestion that a program gets. */
import path from 'node:path';
import { expect } from 'vitest';
import { kafkajs } from '../client-preludes.ts';
import { offersOf } from '../offered.ts';
import { project } from '../temporary-project.ts';
import { messagesOf } from '../lint.ts';

const MAIN_RULES = /send-retry|around-abort|recoverable-path/;
export const mainSummaryOf = (code: string) => offersOf(code, 'app.js', MAIN_RULES)[0]?.summary;

export const offerWithHelper = (helper: string, send: string, abort = '') =>
  offersOf(
    `import { Kafka } from 'kafkajs';
${helper}
export async function publish(record) {
  const tx = await new Kafka({}).producer({ transactionalId: 't' }).transaction();
  const deadline = Date.now() + 500;
  try { ${send} } catch (error) { ${abort} throw error; }
  await tx.commit();
}`,
    'a.ts',
    /send-retry|around-abort|floating/,
  )[0];

export const firstOfferOf = (code: string, rule: RegExp) => offersOf(code, 'app.js', rule)[0];

export function offerBeside(
  files: Record<string, string>,
  head: string,
  work: string,
  end = 'process.exit(1);',
) {
  const code = `${head}\n${kafkajs(`
export async function publish(record) {
  const tx = await producer.transaction();
  try { ${work} } catch (error) { await tx.abort().catch(console.warn); ${end} }
  await tx.commit();
}`)}`;
  const cwd = project({
    'package.json': '{ "dependencies": { "kafkajs": "2" } }',
    'publish.js': code,
    ...files,
  });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0];
}

/** What the only report of a rule offers: the program after its autofix, or the texts of its suggestions. */
export function onlyOfferOf(rule: string, code: string): string | string[] {
  const [report, ...others] = messagesOf(code, 'program.ts').filter(({ ruleId }) =>
    ruleId?.endsWith(`/${rule}`),
  );
  expect(report).toBeDefined();
  expect(others).toEqual([]);
  const { fix, suggestions = [] } = report ?? {};
  return fix
    ? code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1])
    : suggestions.map(({ desc }) => desc);
}
