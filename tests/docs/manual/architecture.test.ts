// Runs the worked examples of the architecture.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { checked } from '../../harness/checked.ts';
import { invoked } from '../../harness/invoked.ts';
import { project } from '../../harness/temporary-project.ts';
import { blocksUnder } from '../../harness/manual/rule-documents.ts';

const root = path.join(import.meta.dirname, '../../..');
const PAGE = readFileSync(path.join(root, 'docs/development/architecture.md'), 'utf8');
const MANIFEST = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };

/** The programs under a heading, without their line numbers. */
const programsUnder = (heading: string): string[] =>
  blocksUnder(PAGE, heading).map(({ code }) => code.replaceAll(/^ ?\d+ {0,2}/gm, ''));

async function reportsIn(folder: string): Promise<string[]> {
  const { out } = await invoked(
    ['check', '--format', 'concise', '--rule', 'kafka-transactions/no-unrecovered-producer:warn'],
    folder,
  );
  return Array.from(
    out.matchAll(/^(\S+:\d+):\d+ (\w+) kafka-transactions\/(\S+)/gm),
    ([, place, severity, rule]) => `${place} ${severity} ${rule}`,
  );
}

const explained = async (folder: string, file: string): Promise<string> =>
  (await invoked(['explain', '--no-config-lookup', file], folder)).out;

it('names only source files that exist', () => {
  const files = Array.from(PAGE.matchAll(/`(src\/[^`]+)`/g), ([, file = '']) => file);

  expect(files).toContain('src/analysis/result.ts');
  expect(files.filter((file) => !existsSync(path.join(root, file)))).toEqual([]);
});

it('restarts the transaction of the first example', async () => {
  const [code = ''] = programsUnder('From a program to its fix');
  const { reports } = await checked(project({ 'publish.js': code }));

  expect(reports).toMatchObject([
    {
      rule: 'no-transactional-send-retry',
      fix: { text: expect.stringContaining('abortTransaction') as string },
    },
  ]);
});

it('reports the replay in the caller, and skips the function without a hazard', async () => {
  const [publisher = '', orders = ''] = programsUnder('A mistake across two files');
  const folder = project({ ...MANIFEST, 'publisher.js': publisher, 'orders.js': orders });

  expect(await reportsIn(folder)).toEqual(['orders.js:7 error no-replay-after-commit']);
  expect(await explained(folder, 'orders.js')).toMatch(
    /The rules skip each of these .*\n {2}orders.js:11\n\n/,
  );
});

describe('the fate of a producer', () => {
  const [logging = ''] = programsUnder('The fate of a producer');
  const addedLine = /^Add `(.*)` after line 20\.$/m.exec(PAGE)?.[1] ?? '';
  const changedLine = /change line 11 to `(.*)`\.$/m.exec(PAGE)?.[1] ?? '';
  const flagging = logging.split('\n').toSpliced(20, 0, addedLine).join('\n');
  const replacing = flagging.split('\n').with(10, changedLine).join('\n');

  it('is an error if the handler only logs', async () => {
    expect(await reportsIn(project({ ...MANIFEST, 'a.js': logging }))).toEqual([
      'a.js:19 error require-application-recoverable-path',
    ]);
  });

  it('is a warning if the handler sets an exported flag', async () => {
    const folder = project({ ...MANIFEST, 'a.js': flagging });

    expect(await reportsIn(folder)).toEqual(['a.js:19 warning no-unrecovered-producer']);
    expect(await explained(folder, 'a.js')).toMatch(/Not reported:\n.*require-application-recoverable-path/);
  });

  it('leaves only the dropped records if the next call reads the flag', async () => {
    const folder = project({ ...MANIFEST, 'a.js': replacing });
    const reason = /`explain` gives the reason: "(.*)"/.exec(PAGE)?.[1];

    expect(await reportsIn(folder)).toEqual(['a.js:19 warning no-ignored-failure']);
    expect(await explained(folder, 'a.js')).toContain(`require-application-recoverable-path: ${reason}\n`);
  });
});
