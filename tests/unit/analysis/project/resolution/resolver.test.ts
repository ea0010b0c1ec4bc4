import { describe, expect, it } from 'vitest';
import {
  ATOMICALLY,
  caller,
  FLOATING,
  KAFKA_MODULE,
  MANIFEST,
  MISTAKE,
  mistake,
  NEW_PRODUCER,
  TestProject,
  type Files,
} from '../../../../harness/linted-project.ts';

const json = JSON.stringify;
const from = (specifier: string): string => `import { producer } from '${specifier}';`;
const KAFKA = { 'src/kafka.ts': KAFKA_MODULE };
const IMPORT = "import { Kafka } from 'kafkajs';";
const REQUIRE = "const { Kafka } = require('kafkajs');";

const workspace = (manifest: object): Files => ({
  'package.json': json({ workspaces: ['packages/*'] }),
  'packages/bus/package.json': json({ name: '@acme/bus', ...MANIFEST, ...manifest }),
});

describe('an imported producer is found through', () => {
  it.each<[string, string, Files]>([
    ['a path without an extension', from('./kafka'), KAFKA],
    ['a .js specifier for a .ts file', from('./kafka.js'), KAFKA],
    ['a .mjs specifier for a .mts file', from('./kafka.mjs'), { 'src/kafka.mts': KAFKA_MODULE }],
    ['a file name with a dot', from('./kafka.service'), { 'src/kafka.service.ts': KAFKA_MODULE }],
    ['the index of a folder', from('./bus'), { 'src/bus/index.js': KAFKA_MODULE }],
    [
      'the main file of a folder',
      from('./bus'),
      { 'src/bus/package.json': json({ main: 'main.js' }), 'src/bus/main.js': KAFKA_MODULE },
    ],
    [
      'a renaming re-export',
      "import { bus as producer } from './all';",
      { ...KAFKA, 'src/all.ts': "export { producer as bus } from './kafka';" },
    ],
    [
      'nested barrels',
      from('./all'),
      {
        ...KAFKA,
        'src/all.ts': "export * from './other'; export * from './some';",
        'src/other.ts': 'export const one = 1;',
        'src/some.ts': "export * from './kafka';",
      },
    ],
    [
      'barrels in a cycle',
      from('./a'),
      {
        ...KAFKA,
        'src/a.ts': "export * from './b';",
        'src/b.ts': "export * from './a'; export * from './kafka';",
      },
    ],
    [
      'modules in a cycle',
      from('./kafka'),
      {
        'src/kafka.ts': `import { id } from './ids';\n${KAFKA_MODULE.replace("'orders'", 'id')}`,
        'src/ids.ts': `${from('./kafka')} export const id = 'a', get = () => producer;`,
      },
    ],
    [
      'a cycle with the linted file',
      from('./kafka'),
      { 'src/kafka.ts': `import './orders';\n${KAFKA_MODULE}` },
    ],
    ['a namespace', "import * as bus from './kafka'; const { producer } = bus;", KAFKA],
    [
      'a re-exported namespace',
      "import { bus } from './all'; const { producer } = bus;",
      { ...KAFKA, 'src/all.ts': "export * as bus from './kafka';" },
    ],
    [
      'a default export',
      "import producer from './kafka';",
      { 'src/kafka.ts': `${IMPORT} export default ${NEW_PRODUCER};` },
    ],
    [
      'a re-exported client',
      `import { Kafka } from './all'; const producer = ${NEW_PRODUCER};`,
      {
        'src/all.ts': "export * from 'pino'; export * from './kafka';",
        'src/kafka.ts': "export * from 'kafkajs';",
      },
    ],
    ['import()', "const { producer } = await import('./kafka.js');", KAFKA],
    [
      'module.exports',
      "const producer = require('./kafka');",
      { 'src/kafka.js': `${REQUIRE} module.exports = ${NEW_PRODUCER};` },
    ],
    [
      'a property of exports',
      "const { producer } = require('./kafka');",
      { 'src/kafka.cjs': `${REQUIRE} exports.producer = ${NEW_PRODUCER};` },
    ],
    [
      'a CommonJS barrel',
      from('./all'),
      {
        'src/all.js': "module.exports = { ...require('./kafka') };",
        'src/kafka.js': `${REQUIRE} module.exports = { producer: ${NEW_PRODUCER} };`,
      },
    ],
    [
      'an alias of the client',
      from('./kafka'),
      {
        'package.json': json({ ...MANIFEST, imports: { '#client': 'kafkajs' } }),
        'src/kafka.ts': KAFKA_MODULE.replace('kafkajs', '#client'),
      },
    ],
    [
      'a type of a client that is installed under another name',
      "import type { Producer } from 'mq'; declare const producer: Producer;",
      { 'package.json': json({ dependencies: { mq: 'npm:kafkajs@2' } }) },
    ],
    [
      'tsconfig paths',
      from('@/kafka'),
      {
        ...KAFKA,
        'tsconfig.json': '{ "extends": "./base.json", /* comment */ }',
        'base.json': json({ compilerOptions: { paths: { '@/*': ['./src/*'] } } }),
      },
    ],
    [
      'a tsconfig baseUrl',
      from('src/kafka'),
      { ...KAFKA, 'tsconfig.json': json({ compilerOptions: { baseUrl: '.' } }) },
    ],
    [
      'the paths of a referenced tsconfig',
      from('@/kafka'),
      {
        ...KAFKA,
        'tsconfig.json': json({ files: [], references: [{ path: './tsconfig.app.json' }] }),
        'tsconfig.app.json': json({ compilerOptions: { paths: { '@/*': ['./src/*'] } } }),
      },
    ],
    [
      'package imports',
      from('#kafka'),
      { ...KAFKA, 'package.json': json({ ...MANIFEST, imports: { '#kafka': './src/kafka.js' } }) },
    ],
    [
      'package imports that name the build',
      from('#app/kafka'),
      { ...KAFKA, 'package.json': json({ ...MANIFEST, imports: { '#app/*': './dist/*.js' } }) },
    ],
    [
      "the package's own name",
      from('shop/kafka'),
      {
        ...KAFKA,
        'package.json': json({ ...MANIFEST, name: 'shop', exports: { './kafka': './src/kafka.ts' } }),
      },
    ],
    [
      'a workspace package that is not built',
      from('@acme/bus'),
      { ...workspace({ main: 'dist/index.js' }), 'packages/bus/src/index.ts': KAFKA_MODULE },
    ],
    [
      'the sources of a built workspace package',
      from('@acme/bus'),
      {
        ...workspace({ exports: { '.': { import: './dist/main.js' } } }),
        'packages/bus/dist/main.js': '',
        'packages/bus/src/main.ts': KAFKA_MODULE,
      },
    ],
    [
      'a subpath of a workspace package',
      from('@acme/bus/kafka'),
      { ...workspace({ exports: { './*': './code/*.js' } }), 'packages/bus/code/kafka.js': KAFKA_MODULE },
    ],
    [
      'a file: dependency',
      from('bus'),
      {
        'package.json': json({ dependencies: { bus: 'file:bus' } }),
        'bus/package.json': json(MANIFEST),
        'bus/index.js': KAFKA_MODULE,
      },
    ],
    [
      'a pnpm workspace',
      from('@acme/bus'),
      {
        ...workspace({}),
        'package.json': '{}',
        'pnpm-workspace.yaml': 'packages: [packages/*]',
        'packages/bus/index.js': KAFKA_MODULE,
      },
    ],
  ])('%s', (_, imports, files) => {
    const project = new TestProject({ ...files, 'src/orders.ts': mistake(imports) });

    expect(project.lint('src/orders.ts')).toEqual(MISTAKE);
    expect(project.lint('src/orders.ts', { crossFile: false })).toEqual([]);
  });
});

describe('a file without a transactional word is checked if it calls a helper through', () => {
  const head = from('./kafka');
  const named = { 'src/helper.ts': `${head} export ${ATOMICALLY}` };

  it.each<[string, string, Files]>([
    ['a named export', caller("import { atomically } from './helper';"), named],
    ['another name', caller("import { atomically as run } from './helper';", 'run'), named],
    ['a namespace', caller("import * as bus from './helper';", 'bus.atomically'), named],
    ['import()', caller('', "(await import('./helper')).atomically"), named],
    [
      'a barrel',
      caller("import { atomically } from './all';"),
      { ...named, 'src/all.ts': "export * from './helper';" },
    ],
    [
      'a second helper',
      caller("import { run } from './run';", 'run'),
      {
        ...named,
        'src/run.ts': "import { atomically } from './helper'; export const run = (work) => atomically(work);",
      },
    ],
    [
      'a default export',
      caller("import run from './helper';", 'run'),
      { 'src/helper.ts': `${head} export default ${ATOMICALLY}` },
    ],
    [
      'a re-exported default',
      caller("import { run } from './all';", 'run'),
      {
        'src/helper.ts': `${head} export default ${ATOMICALLY}`,
        'src/all.ts': "export { default as run } from './helper';",
      },
    ],
    [
      'an exported object',
      caller("import bus from './helper';", 'bus.run'),
      { 'src/helper.ts': `${head} ${ATOMICALLY} export default { run: atomically };` },
    ],
    [
      'module.exports',
      caller("const run = require('./helper');", 'run'),
      {
        'src/helper.js': `const { producer } = require('./kafka'); ${ATOMICALLY} module.exports = atomically;`,
      },
    ],
    [
      'a renamed CommonJS export',
      caller("const { run } = require('./helper');", 'run'),
      {
        'src/helper.js': `const { producer } = require('./kafka'); ${ATOMICALLY} module.exports = { run: atomically };`,
      },
    ],
    [
      'a method of an instance',
      caller("import { bus } from './services';", 'bus.atomically'),
      {
        'src/helper.ts': `${head} export class Bus { ${ATOMICALLY.replace('function ', '')} }`,
        'src/services.ts': "import { Bus } from './helper'; export const bus = new Bus();",
      },
    ],
  ])('%s', (_, text, files) => {
    expect(new TestProject({ ...KAFKA, ...files, 'src/orders.ts': text }).lint('src/orders.ts')).toEqual(
      FLOATING,
    );
  });
});

it.each([
  "{ ...require('./other'), ...require('./recover') }",
  "{ ...require('./recover'), ...require('./other') }",
  "{ ...require('./recover'), ...require('./others') }",
  "Object.assign({}, require('./other'), require('./recover'))",
])('a helper that names no client is found in the barrel %s', (barrel) => {
  const project = new TestProject({
    'lib/index.js': `module.exports = ${barrel};`,
    'lib/other.js': 'exports.one = 1;',
    'lib/others.js': "module.exports = { ...require('./other') };",
    'lib/recover.js': 'exports.recover = (error) => console.error(error);',
    'orders.cjs': `${REQUIRE} const { recover } = require('./lib'); const producer = ${NEW_PRODUCER};
      exports.close = async () => { await (await producer.transaction()).commit().catch((error) => recover(error)); };`,
  });

  expect(project.lint('orders.cjs')).toEqual(['require-application-recoverable-path']);
});
