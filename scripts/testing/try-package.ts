// Installs the packed package into an empty project, and runs `check` and ESLint on an example. Unlike the
// tests of tests/system/packed, it needs no POSIX shell, so the workflow runs it on Windows and macOS.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { root } from '../root.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'package with spaces-'));

function run(command: string, expectedStatus = 0, cwd = folder): string {
  console.log(command);
  const { status, stdout, stderr } = spawnSync(command, { cwd, shell: true, encoding: 'utf8' });
  assert.equal(status, expectedStatus, `${command} exited with ${String(status)}:\n${stdout}${stderr}`);
  return stdout;
}

try {
  cpSync(path.join(root, 'examples/three-mistakes/src'), path.join(folder, 'src'), { recursive: true });
  cpSync(path.join(root, 'examples/setups/esm/eslint.config.js'), path.join(folder, 'eslint.config.js'));
  writeFileSync(path.join(folder, 'package.json'), '{ "type": "module" }');
  run(`npm pack --ignore-scripts --pack-destination "${folder}"`, 0, root);
  run(`npm install --no-audit --no-fund eslint ./${manifest.name}-${manifest.version}.tgz`);
  writeFileSync(
    path.join(folder, 'src/publisher.js'),
    run('npx --no -- kafka-transactions recipe publisher --client kafkajs --js'),
  );
  assert.match(run('npx --no -- kafka-transactions check', 1), /\b3 errors/);
  assert.match(run('npx --no -- eslint', 1), /\b3 problems/);
  // The third mistake has an editor fix.
  run('npx --no -- kafka-transactions check --fix', 1);
  assert.match(run('npx --no -- eslint', 1), /\b1 problem/);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
