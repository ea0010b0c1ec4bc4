import path from 'node:path';
import { expect, it } from 'vitest';
import { SEND_ONCE, offersOf } from '../../../harness/offered.ts';
import { resendingPublisher } from '../../../harness/programs/java-api.ts';
import { project } from '../../../harness/temporary-project.ts';

function summaryBeside(files: Record<string, string>): string | undefined {
  const cwd = project({ 'package.json': '{ "name": "shop" }', 'src/bus.js': resendingPublisher(), ...files });
  return offersOf(resendingPublisher(), path.join(cwd, 'src/bus.js'), /send-retry/, cwd)[0]?.summary;
}

it.each<[string, Record<string, string>]>([
  ['a joined path', { 'main.js': "require(join(__dirname, 'src', 'bus.js'));" }],
  ['a template', { 'main.js': 'await import(`./src/${name}.js`);' }],
  ['an outer package', { 'src/package.json': '{}', 'lib/load.js': "require(join(root, 'src', name));" }],
  ['a glob', { 'main.js': "import.meta.glob('./src/*.js');" }],
  ['a renamed require', { 'main.js': "createRequire(import.meta.url)('./src/bus.js');" }],
  ['a script without an extension', { relay: "#!/usr/bin/env node\nimport './src/bus.js';" }],
  ['a script that loads the build', { 'bin/relay': "require('../dist/bus');" }],
  ['a nested package', { 'job/package.json': '{}', 'job/main.js': "import '../src/bus.js';" }],
  [
    'a package that links to this one',
    { 'job/package.json': '{ "dependencies": { "shop": "file:.." } }', 'job/main.js': "import 'shop';" },
  ],
])('leaves a resend to the editor if %s may load its file', (_, files) => {
  expect(summaryBeside(files)).toBe('editor: Remove the retry, and send once.');
});

it.each<[string, Record<string, string>]>([
  ['a computed path into another folder', { 'main.js': 'await import(`./locales/${name}.js`);' }],
  ['a computed path of JSON', { 'main.js': "require(join(__dirname, 'package.json'));" }],
  ['a comment', { 'main.js': '// require(name)' }],
  ['a test', { 'bus.test.js': 'require(name);' }],
  [
    'a package with a file of the same name',
    { 'job/package.json': '{}', 'job/main.js': "import './bus.js';", 'job/bus.js': '' },
  ],
])('finds no importer in %s', (_, files) => {
  expect(summaryBeside(files)).toBe(SEND_ONCE);
});
