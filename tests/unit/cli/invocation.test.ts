import path from 'node:path';
import { expect, it } from 'vitest';
import { invocationOf } from '../../../src/cli/invocation.ts';
import { project } from '../../harness/temporary-project.ts';

const NAME = 'eslint-plugin-kafka-transactions';
const PACKAGE = `node_modules/${NAME}`;

it('forbids npx to install where the package is installed, also in a folder above', () => {
  const folder = project({
    [`${PACKAGE}/package.json`]: '{}',
    'node_modules/.bin/kafka-transactions': '',
    'app/a.js': '',
  });

  expect(invocationOf(path.join(folder, 'app'), path.join(folder, PACKAGE))).toBe(
    'npx --no -- kafka-transactions',
  );
});

it.each([
  ['git+file:///srv/plugin#main', 'npx --allow-git=root git+file:///srv/plugin#main'],
  [
    'git+ssh://git@example.com/acme/plugin.git',
    'npx --allow-git=root git+ssh://git@example.com/acme/plugin.git',
  ],
  [
    'git+https://ci:secret@example.com/acme/plugin.git',
    'npx --allow-git=root git+https://example.com/acme/plugin.git',
  ],
  ['github:acme/plugin', 'npx --allow-git=root github:acme/plugin'],
  ['git+file:///srv/my plugin', "npx --allow-git=root 'git+file:///srv/my plugin'"],
  ['file:../../plugin.tgz', `node _npx/1/${PACKAGE}/dist/kafka-transactions.js`],
])('repeats only a git URL that npx was given, without its credentials: %s', (source, invocation) => {
  const folder = project({ '_npx/1/package.json': JSON.stringify({ dependencies: { [NAME]: source } }) });

  expect(invocationOf(folder, path.join(folder, '_npx/1', PACKAGE))).toBe(invocation);
});

it('names the script of a copy elsewhere, even if the project has a command of that name', () => {
  const folder = project({ 'app/node_modules/.bin/kafka-transactions': '', 'my clone/package.json': '{}' });

  expect(invocationOf(path.join(folder, 'app'), path.join(folder, 'my clone'))).toBe(
    `node '${folder}/my clone/dist/kafka-transactions.js'`,
  );
});
