// Writes the package's version, and the current commit as the revision for pre-commit, to the examples and the documents that quote them.

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './built-plugin.mjs';

const { name, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const revision = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim();

for (const folder of ['examples', 'docs']) {
  for (const file of readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })) {
    if (file.includes('node_modules') || !/(?:package\.json|\.yaml|\.md)$/.test(file)) {
      continue;
    }
    const text = readFileSync(join(root, folder, file), 'utf8');
    const named = text
      .replaceAll(new RegExp(`("${name}": ")\\^[^"]*`, 'g'), `$1^${version}`)
      .replaceAll(/(repo: REPOSITORY_URL\n\s+rev: ).*/g, (_, key) => `${key}${revision}`);
    if (named !== text) {
      writeFileSync(join(root, folder, file), named);
    }
  }
}
