// Writes the current commit into the pre-commit example, and into the page that quotes it.

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../root.ts';

const revision = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim();

for (const name of ['examples/setups/pre-commit/.pre-commit-config.yaml', 'docs/integrations.md']) {
  const file = join(root, name);
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replaceAll(/(?<=repo: REPOSITORY_URL\n\s+rev: ).*/g, revision),
  );
}
