import path from 'node:path';
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';
import { project } from '../../../harness/temporary-project.ts';

it.each([
  [{ main: 'index.js' }, 'autofix'],
  [{ main: 'publish.js' }, 'unsafe'],
  [{ exports: './publish.js', private: true }, 'unsafe'],
  [{ exports: './publish.js' }, 'editor'],
  [{ types: 'publish.d.ts' }, 'editor'],
  [{ files: ['publish.js'] }, 'editor'],
  [{ main: 'publish.js', publishConfig: { access: 'public' } }, 'editor'],
])('counts the users of a package as callers: %j', (manifest, tier) => {
  const code = `export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) { if (error.name !== 'TimeoutException') throw error; await producer.send(record); }
  await producer.commitTransaction();
}`;
  const cwd = project({ 'package.json': JSON.stringify(manifest), 'publish.js': code });

  expect(offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0]?.summary.split(':')[0]).toBe(
    tier,
  );
});

it.each([
  ["join(__dirname, 'hooks', 'bus.js')", false],
  ['`${__dirname}/hooks/bus.js`', false],
  ["'hooks/bus.js'", false],
  ["'hooks/omnibus.js'", true],
  ["'bus'", true],
])('adds a default to a function without an export, unless a file reads %s', (file, isFixed) => {
  const code = `async function publish(producer, record) {
    await producer.beginTransaction();
    try { await producer.send(record); await producer.commitTransaction(); } catch (error) {
      if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
      else console.error(error.message);
    }
  }`;
  const app = `vm.runInThisContext(readFileSync(${file}, 'utf8'));`;
  const cwd = project({ 'package.json': '{ "private": true }', 'hooks/bus.js': code, 'app.js': app });
  const [offer] = offersOf(code, path.join(cwd, 'hooks/bus.js'), /recoverable-path/, cwd);

  expect(offer?.summary.split(':')[0]).toBe(isFixed ? 'autofix' : 'editor');
});
