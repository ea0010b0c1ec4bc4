// Installs the clients that `npm ci` cannot provide into .cache/broker-clients: node-rdkafka and Confluent's
// client with their native addons, and the newest major version of @platformatic/kafka. Needs a C++ compiler,
// make and Python. With `--newest`, it installs the newest release of each into .cache/broker-clients-newest.
//
// Each addon gets the librdkafka that it bundles, compiled without optimisation: that takes a fraction of the
// time of its own install script.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';

const PLATFORMATIC_2 = '2.15.0';
const ADDONS = ['node-rdkafka', '@confluentinc/kafka-javascript'];

const root = path.join(import.meta.dirname, '../..');
const isNewest = process.argv.includes('--newest');
const folder = path.join(root, '.cache', isNewest ? 'broker-clients-newest' : 'broker-clients');
const jobs = String(availableParallelism());

function installedVersion(name: string) {
  const file = path.join(root, 'tests/node_modules', name, 'package.json');
  return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;
}

/** Runs a command and shows its output only if it fails. */
function run(command: string, args: string[], cwd: string, env?: NodeJS.ProcessEnv) {
  console.log(`${command} ${args.join(' ')}`);
  const { error, status, stdout, stderr } = spawnSync(command, args, {
    cwd,
    env: { ...process.env, ...env },
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status === 0) return;
  console.error(error?.message ?? stdout + stderr);
  console.error(
    `${command} failed. The build needs a C++ compiler, make and Python (Debian: apt-get install build-essential python3).`,
  );
  process.exit(1);
}

const manifest = JSON.stringify({
  private: true,
  dependencies: {
    ...Object.fromEntries(ADDONS.map((name) => [name, isNewest ? 'latest' : installedVersion(name)])),
    '@platformatic/kafka': isNewest ? 'latest' : PLATFORMATIC_2,
  },
});
const stampFile = path.join(folder, 'installed.txt');
const stamp = `${manifest} for Node.js ABI ${process.versions.modules}`;

if (isNewest || !existsSync(stampFile) || readFileSync(stampFile, 'utf8') !== stamp) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), manifest);
  run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], folder);

  // Build against the headers of the running Node.js where it has them, whatever npm is configured with.
  const nodePrefix = path.join(path.dirname(process.execPath), '..');
  const headers = existsSync(path.join(nodePrefix, 'include/node/node.h'))
    ? { npm_config_nodedir: nodePrefix }
    : {};
  for (const name of ADDONS) {
    const sources = path.join(folder, 'node_modules', name, 'deps/librdkafka');
    const prefix = path.join(folder, 'librdkafka', name);
    const without = ['optimization', 'debug-symbols', 'ssl', 'gssapi', 'curl', 'zstd', 'zlib', 'lz4-ext'];
    run('./configure', [`--prefix=${prefix}`, ...without.map((feature) => `--disable-${feature}`)], sources);
    run('make', ['-j', jobs, 'libs'], sources);
    run('make', ['install-subdirs'], sources);
    const command = ['node-gyp', 'rebuild', `--jobs=${jobs}`];
    run('npm', ['explore', name, '--', ...command], folder, {
      ...headers,
      BUILD_LIBRDKAFKA: '0',
      // A Node.js that links to a shared libuv has its headers beside its own.
      CXXFLAGS: `-O0 -idirafter ${path.join(nodePrefix, 'include')}`,
      // Takes precedence over a librdkafka of the system, which the addons' build files name.
      CXX: `${process.env['CXX'] ?? 'c++'} -I${prefix}/include/librdkafka -L${prefix}/lib -Wl,-rpath,${prefix}/lib,--disable-new-dtags`,
    });
  }
  writeFileSync(stampFile, stamp);
}
