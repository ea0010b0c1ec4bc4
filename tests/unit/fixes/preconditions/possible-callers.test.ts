import path from 'node:path';
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';
import { project } from '../../../harness/temporary-project.js';

it.each([
  [{ main: 'publish.js' }, 'unsafe'],
  [{ exports: './publish.js', private: true }, 'unsafe'],
  [{ exports: './publish.js' }, 'editor'],
  [{ types: 'publish.d.ts' }, 'editor'],
  [{ files: ['publish.js'] }, 'editor'],
  [{ main: 'publish.js', publishConfig: { access: 'public' } }, 'editor'],
])('counts the users of a published package as callers: %j', (manifest, tier) => {
  // The commit's argument rules out a restart, so that the fix removes the resend.
  const code = `export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) { if (error.name !== 'TimeoutException') throw error; await producer.send(record); }
  await producer.commitTransaction(5000);
}`;
  const cwd = project({ 'package.json': JSON.stringify(manifest), 'publish.js': code });

  expect(offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0]?.summary.split(':')[0]).toBe(
    tier,
  );
});
