/*
 * Model-written services of several files on the Java client's API. `NAME/correct` has no mistake, and
 * `NAME/a` and `NAME/b` each hold the files that replace its own to plant one.
 */
import { cpSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { checked, read } from '../../harness/checked.ts';
import { harmsOfJavaFixes } from '../../harness/fixes/java-suggestions.ts';
import { project } from '../../harness/temporary-project.ts';

const RULES = {
  resend: ['no-transactional-send-retry'],
  abort: ['no-abortable-handling-around-abort'],
  recovery: ['require-application-recoverable-path', 'no-defunct-producer-reuse', 'valid-operation-order'],
  overlap: ['no-concurrent-transactions'],
};

const FIXTURES = path.join(import.meta.dirname, '../fixtures/java-services');
const MISTAKES = Object.entries(
  JSON.parse(readFileSync(path.join(FIXTURES, 'mistakes.json'), 'utf8')) as Record<
    string,
    { kind: keyof typeof RULES; knownMiss?: string }
  >,
);
const SERVICES = [...new Set(MISTAKES.map(([folder]) => path.dirname(folder)))];

async function rulesReporting(...folders: string[]): Promise<string[]> {
  const root = project({});
  for (const folder of folders) cpSync(path.join(FIXTURES, folder), root, { recursive: true });
  const { reports } = await checked(root);
  for (const { file, fix, suggestions } of reports) {
    expect(harmsOfJavaFixes(read(root, file), [fix ?? [], suggestions].flat())).toEqual([]);
  }
  return reports.map(({ rule }) => rule);
}

it.each(SERVICES)('accepts %s', async (service) => {
  expect(await rulesReporting(`${service}/correct`)).toEqual([]);
});

it.each(MISTAKES)('reports the mistake of %s, except as known', async (folder, { kind, knownMiss }) => {
  const rules = await rulesReporting(`${path.dirname(folder)}/correct`, folder);

  expect(rules.some((rule) => RULES[kind].includes(rule))).toBe(knownMiss === undefined);
});

it('gives the figures of the measurements', () => {
  const found = MISTAKES.filter(([, { knownMiss }]) => knownMiss === undefined);
  const text = readFileSync(new URL('../../../docs/development/measurements.md', import.meta.url), 'utf8');

  expect(text).toContain(`${SERVICES.length} services of several files`);
  expect(text).toContain(`${found.length} of ${MISTAKES.length} planted mistakes`);
});
