import path from 'node:path';
import { expect, it } from 'vitest';
import { checked, KAFKAJS } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const BUS = `${KAFKAJS}export async function publish(record) {
  const tx = await producer.transaction();
  try { await tx.send(record); } catch (error) { await tx.abort().catch(console.error); throw error; }
  await tx.commit();
}`;
const CALLER = 'apps/shop/orders.js';

const callerOf = (specifier: string): string => `import { publish } from '${specifier}';
export async function order(record) {
  try { await publish(record); } catch (error) { console.error(error); }
}`;

const projectWith = (files: Record<string, string> = {}): string =>
  project({
    '.git/HEAD': '',
    'package.json': '{ "type": "module", "dependencies": { "kafkajs": "^2.2.4", "@acme/bus": "1" } }',
    'libs/bus.js': BUS,
    [CALLER]: callerOf('../../libs/bus.js'),
    ...files,
  });

it.each([
  ['.', 'libs/bus.js'],
  ['apps', '../libs/bus.js'],
])('names another file as the steps do, in the working directory %s', async (folder, name) => {
  const [report] = (await checked(path.join(projectWith(), folder))).reports;

  expect(report?.trace[0]?.file).toBe(name);
  expect(report?.problem).toContain(`(${name}:`);
  expect(report?.message).toContain(`(${name}:`);
});

it('names the cause from the working directory', async () => {
  const folder = projectWith({
    'libs/end.js': 'export const end = (tx) => { tx.commit(); };',
    [CALLER]: `import { end } from '../../libs/end.js';\n${KAFKAJS}end(await producer.transaction());`,
  });
  const [report] = (await checked(folder, CALLER)).reports;

  expect(report?.cause).toBe('libs/end.js:1');
  expect(report?.message).toContain('(cause: libs/end.js:1)');
});

it('names a file that exceeds a limit from the working directory', async () => {
  const folder = projectWith({
    'libs/end.js': `export const end = (tx) => tx.commit();\n// ${'x'.repeat(1_000_000)}`,
    [CALLER]: `import { end } from '../../libs/end.js';\n${KAFKAJS}await end(await producer.transaction());`,
  });

  expect((await checked(folder, CALLER)).reports[0]?.problem).toContain('file libs/end.js exceeds');
});

it('names an installed file by its import path', async () => {
  const folder = projectWith({
    'node_modules/@acme/bus/package.json': '{ "name": "@acme/bus", "dependencies": { "kafkajs": "2" } }',
    'node_modules/@acme/bus/index.js': BUS,
    [CALLER]: callerOf('@acme/bus'),
  });

  expect((await checked(folder, CALLER)).reports[0]?.problem).toContain('(@acme/bus/index.js:');
});

it("keeps the message's paths out of GitLab's fingerprint", async () => {
  const root = projectWith();
  const fingerprintsFrom = async (folder: string): Promise<string[]> => {
    const { out } = await invoked(['check', '--format', 'gitlab'], path.join(root, folder));
    return (JSON.parse(out) as { fingerprint: string }[]).map(({ fingerprint }) => fingerprint);
  };
  const fingerprints = await fingerprintsFrom('.');

  expect(fingerprints).toHaveLength(1);
  expect(await fingerprintsFrom('apps')).toEqual(fingerprints);
});
