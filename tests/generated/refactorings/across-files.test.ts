import { describe, expect, it } from 'vitest';
import { ATOMICALLY, caller, FLOATING, KAFKA_MODULE, TestProject } from '../../harness/linted-project.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { differencesIn, programAt, programsOneIn, splitting } from './comparison.ts';
import { LINK_DIFFERENCES } from './link-differences.ts';
import { LINKS, NAMED } from './links.ts';
import { rename } from './renaming.ts';
import { Rewriter } from './rewriter.ts';
import { split, SPLITS } from './splitting.ts';

const HELPERS = SPLITS['move-helpers'];
const movable = (every: number): string[] =>
  programsOneIn(every).filter((file) => split(programAt(file), HELPERS, NAMED));

describe('a program whose helpers are in another file', () => {
  it.each(movable(20))('keeps its findings when it is renamed: %s', (file) => {
    const source = programAt(file);
    const renamed = sourceOf(new Rewriter(source, /tsx?$/.test(file), rename).text(), file);

    expect(splitting(HELPERS)(renamed, file)).toEqual(splitting(HELPERS)(source, file));
  });

  it.each(movable(60))('has the same findings however it imports them: %s', (file) => {
    const changes = Object.entries(LINKS).map(([name, link]) => [name, splitting(HELPERS, link)] as const);
    const known = LINK_DIFFERENCES.flatMap(({ links, programs }) =>
      file in programs ? links.map((name) => [name, programs[file]] as const) : [],
    );

    expect(differencesIn(file, Object.fromEntries(changes), splitting(HELPERS))).toEqual(
      Object.fromEntries(known),
    );
  });
});

const METHOD = ATOMICALLY.replace('function ', '');

describe.each([
  ['a function', `${ATOMICALLY} const unit = atomically;`, 'unit'],
  ['a method', `class Unit { ${METHOD} } const unit = new Unit();`, 'unit.atomically'],
  [
    'a bound method',
    `class Unit { constructor() { this.go = this.atomically.bind(this); } ${METHOD} } const unit = new Unit();`,
    'unit.go',
  ],
  [
    "a constructor's argument",
    `${ATOMICALLY} class Unit { constructor(given) { this.go = given; } } const unit = new Unit(atomically);`,
    'unit.go',
  ],
  [
    'the result of an awaited factory',
    `async function make() { return ${ATOMICALLY}; } const unit = await make();`,
    'unit',
  ],
  ['the result of a getter', `${ATOMICALLY} const unit = { get go() { return atomically; } };`, 'unit.go'],
  ['an entry of a map', `${ATOMICALLY} const unit = new Map(); unit.set('a', atomically);`, "unit.get('a')"],
  [
    'stored under a computed key',
    `${ATOMICALLY} const unit = {}; function put(key, one) { unit[key] = one; } put('go', atomically);`,
    'unit.go',
  ],
  ['read by a computed key', `const unit = { ${METHOD} };`, 'unit[record.kind]'],
])('a helper that is %s', (_, definition, callee) => {
  const helper = `${KAFKA_MODULE.replace('export ', '')} ${definition}`;
  // The callback's method is read by destructuring, so that nothing but the helper can select the file.
  const main = (head: string): string =>
    head + caller('', callee).replace('(tx)', '({ send })').replace('tx.send', 'send');

  it('is followed in its own file', () => {
    expect(new TestProject({ 'main.js': main(helper) }).lint('main.js')).toEqual(FLOATING);
  });

  it.each(Object.entries(LINKS))('is followed through %s', (_, link) => {
    const { exports, imports, barrel = '' } = link(['unit']);
    const project = new TestProject({
      'moved.js': helper + exports,
      'barrel.js': barrel,
      'main.js': main(imports),
    });

    expect(project.lint('main.js')).toEqual(FLOATING);
  });
});
