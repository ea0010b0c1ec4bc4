// A branch that kafkajs's own errors cannot reach is removed automatically only if no other error can either.

import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../../harness/temporary-project.js';
import { offersOf } from '../../../harness/offered.js';

const SUGGESTED = /^editor: .* Check that no wrapper around the producer changes its errors\.$/;
const PATCH = 'export function withDeadline(producer) { producer.transaction = () => globalThis.begin(); }';

function offerFor(settings: string, setUp: string, other = ''): string | undefined {
  const code = `import { Kafka, Partitioners } from 'kafkajs';
    export const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 'orders', ${settings} });
    ${setUp}
    export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) {
        if (error.code !== 'ETIMEDOUT') throw error;
        await tx.send(record);
      }
      await tx.commit();
    }`;
  const manifest = '{ "dependencies": { "kafkajs": "2", "deadline": "1" } }';
  const cwd = project({ 'package.json': manifest, 'publish.js': code, 'other.js': other });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0]?.summary;
}

it.each(['', 'createPartitioner: Partitioners.LegacyPartitioner'])(
  'removes the branch with `%s`',
  (settings) => {
    expect(offerFor(settings, '')).toBe('autofix');
  },
);

it.each([
  ['a partitioner may throw', 'createPartitioner: byTenant', "import { byTenant } from './other.js';", ''],
  [
    'a helper patches the producer',
    '',
    "import { withDeadline } from './other.js'; withDeadline(producer);",
    PATCH,
  ],
  [
    'an importer patches the producer',
    '',
    '',
    `import { producer } from './publish.js'; ${PATCH} withDeadline(producer);`,
  ],
  ['a package gets the producer', '', "import { withDeadline } from 'deadline'; withDeadline(producer);", ''],
])('only suggests the removal if %s', (_name, settings, setUp, other) => {
  expect(offerFor(settings, setUp, other)).toMatch(SUGGESTED);
});
