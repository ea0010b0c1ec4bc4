import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { linksLeaving } from '../../harness/manual/document-links.ts';
import { changesIn } from '../../harness/manual/documented-changes.ts';
import { BIN, copied, installed, packed, run, succeeds, type Project } from './fresh-project.ts';

const SLOW = 300_000;
const VERSIONS = IS_EXHAUSTIVE ? ['5.4', '5.6', '5.9', '6.0', '7.1'] : ['5.4', '7.1'];

const integrationsPage = (): Promise<string> =>
  readFile(path.join(import.meta.dirname, '../../../docs/integrations.md'), 'utf8');

/** A configuration that TypeScript checks: what it may say, and what it may not. */
const CONFIGURATION = `import kafkaTransactions from 'eslint-plugin-kafka-transactions';
import { categoryOf, type Category } from 'eslint-plugin-kafka-transactions/taxonomy';
import { defineConfig } from 'eslint/config';

export const category: Category | undefined = categoryOf('ProducerFencedException', 'send');

type Settings = NonNullable<(typeof kafkaTransactions)['configs']['recommended']['settings']>;

const settings: Settings = {
  'kafka-transactions': {
    modules: { '@acme/kafka': { client: 'kafkajs', exports: { begin: { resolves: 'transaction' } } } },
    errors: { codes: { E_TIMEOUT: 'producer-retriable' } },
  },
};
const wrong: Settings = {
  // @ts-expect-error
  'kafka-transactions': { modules: { '@acme/kafka': 'kafka' } },
};
// @ts-expect-error
const none = kafkaTransactions.configs.none;

export default defineConfig([
  { files: ['src/**/*.ts'], extends: [kafkaTransactions.configs.recommended], settings },
  { plugins: { 'kafka-transactions': kafkaTransactions }, extends: ['kafka-transactions/strict'], settings: wrong },
  none,
]);
`;

const REQUIRED = `import kafkaTransactions = require('eslint-plugin-kafka-transactions');

export = [kafkaTransactions.configs.recommended, kafkaTransactions.rules['no-abort-after-commit'].meta];
`;

/**
 * What the package declares is used here; that it is right in itself, with all that it imports, is for the
 * oldest compiler to say.
 */
const TSCONFIG = {
  compilerOptions: {
    target: 'es2022',
    module: 'nodenext',
    strict: true,
    exactOptionalPropertyTypes: true,
    skipLibCheck: true,
    noEmit: true,
    types: [],
  },
  files: ['consumer.config.ts', 'required.cts'],
};

describe('the types', () => {
  let project: Project;

  beforeAll(async () => {
    project = await installed('setups/typescript');
    const aliases = VERSIONS.map((version) => `typescript-${version}@npm:typescript@~${version}.0`);
    await succeeds(
      `npm install --prefer-offline --no-audit --no-fund --no-save ${aliases.join(' ')}`,
      project.folder,
    );
    await writeFile(path.join(project.folder, 'consumer.config.ts'), CONFIGURATION);
    await writeFile(path.join(project.folder, 'required.cts'), REQUIRED);
    await writeFile(path.join(project.folder, 'types.tsconfig.json'), JSON.stringify(TSCONFIG));
  }, SLOW);
  afterAll(() => project.remove());

  it(
    'come with rules that fix the examples as their README says',
    async () => {
      const changes = changesIn('examples/three-mistakes/README.md');
      // The examples get a repository of their own, because a project with kafkajs gets no restart.
      const folder = path.join(project.folder, 'examples');
      await mkdir(path.join(folder, '.git'), { recursive: true });
      // They share one file, because an exported function is restarted only in a project's only source file.
      const file = path.join(folder, 'orders.js');
      const configuration =
        "import plugin from 'eslint-plugin-kafka-transactions';\nexport default [plugin.configs.recommended];";
      await writeFile(path.join(project.folder, 'readme.config.mjs'), configuration);
      await writeFile(file, changes.map(({ before }) => before).join('\n'));
      const name = path.relative(project.folder, file);
      const text = (): Promise<string> => readFile(file, 'utf8');

      await run(`${BIN}eslint --config readme.config.mjs --fix ${name}`, project.folder);
      const fixed = [changes[0]?.after, changes[1]?.after, changes[2]?.before].join('\n');
      expect(await text()).toBe(fixed);

      // The third is an editor fix.
      await writeFile(file, changes.map(({ before }) => before).join('\n'));
      await run(`${BIN}kafka-transactions check --fix --unsafe-fixes ${name}`, project.folder);
      expect(await text()).toBe(fixed);
    },
    SLOW,
  );

  it('are stated to be right for these versions', async () => {
    expect(await integrationsPage()).toMatch(
      new RegExp(`^\\| TypeScript +\\| ${VERSIONS[0] ?? ''} to ${VERSIONS.at(-1) ?? ''},`, 'm'),
    );
  });

  it.each(VERSIONS)(
    'are right for TypeScript %s, in modules and in CommonJS',
    async (version) => {
      const tsc = `node --no-turbo-inlining node_modules/typescript-${version}/bin/tsc`;

      expect(await succeeds(`${tsc} --version`, project.folder)).toContain(` ${version}.`);
      const libraries = version === VERSIONS[0] ? '--skipLibCheck false' : '';

      expect(await run(`${tsc} -p types.tsconfig.json ${libraries}`, project.folder)).toMatchObject({
        status: 0,
        stdout: '',
      });
    },
    SLOW,
  );
});

describe('the package', () => {
  it('has the target of every relative link in its documents', async () => {
    const { files } = await packed();

    expect(linksLeaving(files.map((file) => file.path))).toEqual([]);
  });

  it('holds what is needed at run time, and its documents', async () => {
    const { files } = await packed();
    const folders = new Set(files.map((file) => file.path.split('/')[0]));

    expect([...folders].sort()).toEqual([
      'CHANGELOG.md',
      'LICENSE',
      'README.md',
      'bin',
      'dist',
      'docs',
      'package.json',
    ]);
  });

  it(
    'is of the size that the manual states, and brings neither TypeScript, typescript-eslint nor ESLint',
    async () => {
      const [, size = ''] = /takes less than ([\d.]+) MB on disk/.exec(await integrationsPage()) ?? [];
      const { unpackedSize } = await packed();
      const { folder, remove } = await copied('setups/esm');
      onTestFinished(remove);
      await succeeds(
        'npm pkg delete devDependencies.eslint && npm install --package-lock-only --prefer-offline',
        folder,
      );
      const { packages } = JSON.parse(await readFile(path.join(folder, 'package-lock.json'), 'utf8')) as {
        packages: Record<string, unknown>;
      };

      expect(unpackedSize).toBeLessThan(Number(size) * 1e6);
      expect(unpackedSize).toBeGreaterThan(Number(size) * 0.7e6);
      expect(Object.keys(packages).filter((name) => /typescript|eslint/.test(name))).toEqual([
        'node_modules/eslint-plugin-kafka-transactions',
      ]);
    },
    SLOW,
  );
});
