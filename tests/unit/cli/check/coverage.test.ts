import { describe, expect, it } from 'vitest';
import { checked, CORRECT, KAFKAJS } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const MANIFEST = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };
const CALLER = "import { publish } from './publish.js';\nexport const place = (order) => publish(order);";
const CALLED = { 'a.js': CALLER, 'b.js': CALLER, 'publish.js': CORRECT };

async function countsIn(files: Record<string, string>, ...args: string[]): Promise<string[]> {
  const { coverage } = await checked(project({ ...MANIFEST, ...files }), ...args);
  return coverage.map(({ file, transactions }) => `${file} ${transactions}`);
}

it("names the Java client's API in the summary, and beside the unknown client in the JSON", async () => {
  const folder = project({
    'bus.js': `export async function publish(producer, record) {
      await producer.beginTransaction();
      await producer.send(record);
      await producer.commitTransaction();
    }`,
  });

  expect((await invoked(['check'], folder)).out).toContain(
    "in 1 of 1 source file, with the Java client's API.",
  );
  expect((await checked(folder)).coverage).toEqual([
    { file: 'bus.js', client: 'unknown', api: 'kip-1050', transactions: 1 },
  ]);
});

describe('the count of transactions', () => {
  it('has a begin with two callers once, in its own file', async () => {
    expect(await countsIn(CALLED)).toEqual(['a.js 0', 'b.js 0', 'publish.js 1']);
    expect((await invoked(['check'], project({ ...MANIFEST, ...CALLED }))).out).toContain(
      'Checked 1 transaction in 3 of 3 source files, with kafkajs.',
    );
  });

  it('has it once if only the callers are checked', async () => {
    expect(await countsIn(CALLED, 'a.js', 'b.js')).toEqual(['a.js 1', 'b.js 0']);
  });

  it('has each begin of a file', async () => {
    const second = CORRECT.replace(KAFKAJS, '').replace('publish', 'retract');

    expect(await countsIn({ 'a.js': CORRECT + second })).toEqual(['a.js 2']);
  });

  it('does not add the helper that gets a counted transaction', async () => {
    expect(
      await countsIn({
        'a.ts': `import { end } from './end.js';\n${CORRECT.replace('tx.commit()', 'end(tx)')}`,
        'end.ts':
          "import type { Transaction } from 'kafkajs';\nexport const end = (tx: Transaction) => tx.commit();",
      }),
    ).toEqual(['a.ts 1', 'end.ts 0']);
  });
});
