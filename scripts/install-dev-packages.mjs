// Installs the packages with native code that the tests need, without running their install scripts. The tests use only the clients'
// JavaScript and type declarations.
//
// They are not in devDependencies because npm installs those, scripts included, for everyone who installs this package from git, and
// the clients compile for minutes. `ignore-scripts` in .npmrc would prevent that, but it also stops `npm pack` from building.

import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const VERSIONS = {
  '@confluentinc/kafka-javascript': '1.10.1',
  'node-rdkafka': '3.6.1',
};

/** @param {[string, string]} entry */
function isInstalled([name, version]) {
  const manifest = `node_modules/${name}/package.json`;
  return existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).version === version;
}

const packages = Object.entries(VERSIONS);
if (!packages.every(isInstalled)) {
  const specs = packages.map(([name, version]) => `${name}@${version}`).join(' ');
  execSync(`npm install --no-save --ignore-scripts --include=dev --no-audit --no-fund ${specs}`, {
    stdio: 'inherit',
  });
}
