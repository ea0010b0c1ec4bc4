import { expect, it } from 'vitest';
import { checked, FLOATING, placesIn, RULE } from '../../../harness/checked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

it('checks a file with a source phase import', async () => {
  const root = project({ 'a.js': `import source codec from './codec.wasm'; ${FLOATING}` });

  expect(placesIn(await checked(root))).toEqual([`a.js:6 ${RULE}`]);
});

it('names a workspace file that cannot be read, and the cause', async () => {
  const root = project({
    'package.json': '{}',
    'pnpm-workspace.yaml': 'packages: [\n  "packages/*",\n]\n',
    'packages/app/package.json': JSON.stringify({ dependencies: { retries: 'workspace:*', kafkajs: '2' } }),
    'packages/app/a.js': `import { retry } from 'retries'; ${KAFKAJS} const producer = make();
      export async function publish(record) { ${transaction('await retry(() => tx.send(record));')} }`,
  });

  expect((await checked(root)).notes.map(({ message }) => message)).toContain(
    "The transaction is not checked past this call into 'retries', which was not found because pnpm-workspace.yaml cannot be read: deficient indentation (3:1).",
  );
});
