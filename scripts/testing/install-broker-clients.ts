// Installs the clients that `npm ci` cannot provide into .cache/broker-clients: node-rdkafka and Confluent's
// client with their native addons, and the newest major version of @platformatic/kafka. Needs a C++ compiler,
// make and Python. With `--newest`, it asks the registry for the newest releases instead of those below, and
// installs them into .cache/broker-clients-newest.
//
// Each addon gets the librdkafka that it bundles, compiled without optimisation: that takes a fraction of the
// time of its own install script.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';

const CONFLUENT = '@confluentinc/kafka-javascript';

/** Keep these at the latest releases, which users install. */
const RELEASES: Readonly<Record<string, string>> = {
  [CONFLUENT]: '1.11.1',
  'node-rdkafka': '3.6.1',
  '@platformatic/kafka': '2.20.0',
};

/** The oldest supported release of Confluent's client, for confluent-releases.broker.ts. */
const OLDEST_CONFLUENT = { alias: 'confluent-oldest', release: '1.10.1' };

const root = path.join(import.meta.dirname, '../..');
const isNewest = process.argv.includes('--newest');
const folder = path.join(root, '.cache', isNewest ? 'broker-clients-newest' : 'broker-clients');
const jobs = String(availableParallelism());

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

/** Compiles the librdkafka that a package bundles, and returns the folder in which it is installed. */
function buildLibrdkafka(name: string): string {
  const sources = path.join(folder, 'node_modules', name, 'deps/librdkafka');
  const prefix = path.join(folder, 'librdkafka', name);
  const without = ['optimization', 'debug-symbols', 'ssl', 'gssapi', 'curl', 'zstd', 'zlib', 'lz4-ext'];
  run('./configure', [`--prefix=${prefix}`, ...without.map((feature) => `--disable-${feature}`)], sources);
  run('make', ['-j', jobs, 'libs'], sources);
  run('make', ['install-subdirs'], sources);
  return prefix;
}

/** Compiles a package's addon against the librdkafka that is installed in `prefix`. */
function buildAddon(name: string, prefix: string): void {
  // Build against the headers of the running Node.js where it has them, whatever npm is configured with.
  const nodePrefix = path.join(path.dirname(process.execPath), '..');
  const headers = existsSync(path.join(nodePrefix, 'include/node/node.h'))
    ? { npm_config_nodedir: nodePrefix }
    : {};
  run('npm', ['explore', name, '--', 'node-gyp', 'rebuild', `--jobs=${jobs}`], folder, {
    ...headers,
    BUILD_LIBRDKAFKA: '0',
    // A Node.js that links to a shared libuv has its headers beside its own.
    CXXFLAGS: `-O0 -idirafter ${path.join(nodePrefix, 'include')}`,
    // Takes precedence over a librdkafka of the system, which the addons' build files name.
    CXX: `${process.env['CXX'] ?? 'c++'} -I${prefix}/include/librdkafka -L${prefix}/lib -Wl,-rpath,${prefix}/lib,--disable-new-dtags`,
  });
}

const manifest = JSON.stringify({
  private: true,
  dependencies: {
    ...(isNewest ? Object.fromEntries(Object.keys(RELEASES).map((name) => [name, 'latest'])) : RELEASES),
    [OLDEST_CONFLUENT.alias]: `npm:${CONFLUENT}@${OLDEST_CONFLUENT.release}`,
  },
});
const stampFile = path.join(folder, 'installed.txt');
const stamp = `${manifest} for Node.js ABI ${process.versions.modules}`;

if (isNewest || !existsSync(stampFile) || readFileSync(stampFile, 'utf8') !== stamp) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), manifest);
  run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], folder);
  buildAddon('node-rdkafka', buildLibrdkafka('node-rdkafka'));
  const confluentLibrdkafka = buildLibrdkafka(CONFLUENT);
  buildAddon(CONFLUENT, confluentLibrdkafka);
  // Its tests are about the package's JavaScript, so it needs no librdkafka of its own.
  buildAddon(OLDEST_CONFLUENT.alias, confluentLibrdkafka);
  writeFileSync(stampFile, stamp);
}
