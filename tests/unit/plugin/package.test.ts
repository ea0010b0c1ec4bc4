import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { Linter, type ESLint } from 'eslint';
import { defineConfig } from 'eslint/config';
import { describe, expect, it } from 'vitest';

const require = createRequire(new URL('../../../package.json', import.meta.url));
const name = 'eslint-plugin-kafka-transactions';

interface Package {
  name: string;
  version: string;
}

/** The shape that ESLint asks of a plugin. */
interface LoadedPlugin {
  meta: { name: string; version: string; namespace: string };
  rules: Record<string, unknown>;
  configs: Record<string, unknown>;
}

describe('the built package', () => {
  const manifest = require('./package.json') as Package;

  it('gives the plugin to require', () => {
    const plugin = require(name) as LoadedPlugin;

    expect(plugin.meta).toEqual({
      name: manifest.name,
      version: manifest.version,
      namespace: 'kafka-transactions',
    });
    expect(plugin.rules).toBeTypeOf('object');
    expect(plugin.configs).toBeTypeOf('object');
  });

  it('gives the plugin as the `default` of require, without listing that member', () => {
    const plugin = require(name) as LoadedPlugin & { default: unknown };

    expect(plugin.default).toBe(plugin);
    expect(Object.keys(plugin)).not.toContain('default');
  });

  it('can be named in `extends` after a default import, but not after a namespace import', async () => {
    const namespace = await import('../../../dist/index.js');
    const lintWith = (plugin: ESLint.Plugin): Linter.LintMessage[] =>
      new Linter().verify(
        '',
        defineConfig({ plugins: { 'kafka-transactions': plugin }, extends: ['kafka-transactions/strict'] }),
      );

    expect(lintWith(namespace.default)).toEqual([]);
    // docs/troubleshooting.md quotes this error.
    expect(() => lintWith(namespace)).toThrow('Cannot redefine plugin "kafka-transactions"');
  });

  it('leaves the methods of Map and WeakMap alone if they exist', () => {
    const script = `
      const methods = () => [new Map(), new WeakMap()].flatMap((map) => [map.getOrInsert, map.getOrInsertComputed]);
      const before = methods();
      require('${name}');
      util.isDeepStrictEqual(methods(), before)`;

    expect(execFileSync(process.execPath, ['--print', script], { encoding: 'utf8' })).toContain('true');
  });

  it('supplies methods of Map and WeakMap that behave like the standard ones, also in a subclass', () => {
    const script = `
      function results(Base) {
        class Overriding extends Base {
          get() { throw new Error('get'); }
          has() { throw new Error('has'); }
          set() { throw new Error('set'); }
        }
        const [map, first, second] = [new Overriding(), {}, {}];
        return [
          map.getOrInsert(first, undefined),
          map.getOrInsert(first, 1),
          map.getOrInsertComputed(second, (key) => map.getOrInsert(key, 2) + 1),
          map.getOrInsertComputed(second, () => 4),
        ];
      }
      const standard = [Map, WeakMap].map(results);
      for (const { prototype } of [Map, WeakMap]) {
        delete prototype.getOrInsert;
        delete prototype.getOrInsertComputed;
      }
      require('${name}');
      util.isDeepStrictEqual([Map, WeakMap].map(results), standard)`;

    expect(execFileSync(process.execPath, ['--print', script], { encoding: 'utf8' })).toContain('true');
  });

  it('gives the members of the plugin to a namespace import', () => {
    const script = `import('${name}').then(({ default: plugin, ...members }) => {
      console.log(Object.entries(plugin).every(([key, value]) => members[key] === value));
    })`;

    expect(execFileSync(process.execPath, ['--eval', script], { encoding: 'utf8' })).toContain('true');
  });

  it.each(['require', 'import'])('loads neither typescript-eslint nor a deferred part by %s', (load) => {
    const script = `Promise.resolve(${load}('${name}')).then(() => console.log(Object.keys(require.cache).join()))`;

    expect(execFileSync(process.execPath, ['--eval', script], { encoding: 'utf8' })).not.toMatch(
      /@typescript-eslint|dist[\\/](?:clients|core|rules)\b/,
    );
  });

  it('loads the taxonomy without the plugin, so that an application can bundle it', () => {
    const script = `require('${name}/taxonomy'); Object.keys(require.cache).join()`;

    expect(execFileSync(process.execPath, ['--print', script], { encoding: 'utf8' })).not.toContain(
      'rule-metadata',
    );
  });

  it('does not refer to @typescript-eslint/utils, which is only a development dependency', () => {
    const dist = path.join(import.meta.dirname, '../../../dist');
    const refers = (file: string): boolean =>
      /(?:from |import ?\(?|require\()["']@typescript-eslint\/utils/.test(
        readFileSync(path.join(dist, file), 'utf8'),
      );

    expect(
      readdirSync(dist).filter((file) => !['recipes', 'runners', 'vendor'].includes(file) && refers(file)),
    ).toEqual([]);
  });

  it('gives the same rules and presets to import', async () => {
    const required = require(name) as LoadedPlugin;
    const imported = (await import(new URL('../../../dist/index.js', import.meta.url).href)) as {
      default: LoadedPlugin;
    };

    expect(imported.default.meta).toEqual(required.meta);
    expect(Object.keys(imported.default.rules)).toEqual(Object.keys(required.rules));
    expect(Object.keys(imported.default.configs)).toEqual(Object.keys(required.configs));
  });
});

describe('an install from git', () => {
  it('gives Yarn 1, which reads no lock file and cannot link two, one version of vite', () => {
    const { devDependencies, resolutions } = require('./package.json') as Record<
      'devDependencies' | 'resolutions',
      { vite: string }
    >;

    expect(resolutions.vite).toBe(devDependencies.vite);
  });

  it('runs no install script', () => {
    const { packages } = require('./package-lock.json') as {
      packages: Record<string, { hasInstallScript?: true; optional?: true }>;
    };
    const scripted = Object.entries(packages).filter(
      ([, entry]) => entry.hasInstallScript && !entry.optional,
    );

    expect(scripted.map(([location]) => location)).toEqual([]);
  });
});
