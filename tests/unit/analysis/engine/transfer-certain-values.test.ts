/*
 * A value that the engine calls certain equals the value in Node. Each generated program runs in Node, and
 * then gets a mistake for each of its values that is reached only with the value seen there. The mistake goes
 * unreported if the engine is certain of another value.
 */
import { runInThisContext } from 'node:vm';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { analysisOf } from '../../../../src/analysis/index.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { IS_EXHAUSTIVE } from '../../../harness/thoroughness.ts';
import { KAFKAJS } from '../../../harness/twins.ts';

const SEED = 1050;
const RUNS = IS_EXHAUSTIVE ? 20_000 : 100;

const DECLARATIONS = `let a = 0, b = 'x';
var c;
const record = { p: 1, q: null };
const list = [1];
class Base { inherited() {} }
class Box extends Base { v = 0; get w() { return this.v; } set w(value) { this.v = value; } *fill(value) { this.v = value; } }
const box = new Box();
function named(first, second) { return first; }`;

const PLACES = ['a', 'b', 'c', 'record.p', 'record.q', 'record.r', 'box.v', 'box.w'];
const OBSERVED = [...PLACES, 'list.length'];
const OBJECTS = ['record', 'list', 'box', 'named', 'new Map()', 'new RangeError()'];

const oneOf = (...texts: string[]): fc.Arbitrary<string> => fc.constantFrom(...texts);

/** The texts of a template whose holes are generated. */
const code = (texts: TemplateStringsArray, ...holes: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...holes).map((parts) => String.raw({ raw: texts }, ...parts));

const place = oneOf(...PLACES);
const object = oneOf(...OBJECTS);
const member = oneOf('name', 'length', 'constructor', 'toString', 'p', 'v', 'map', 'has', 'inherited');
const literal = oneOf('0', '1', '2', "''", "'0'", "'1'", "'x'", 'true', 'false', 'null', 'undefined');

const { expression, statement } = fc.letrec<Record<'expression' | 'statement', string>>((tie) => {
  const [value, inner] = [tie('expression'), tie('statement')];
  const operator = oneOf('==', '!=', '===', '!==', '<', '>=', '+', '&', '|', '&&', '||', '??');
  return {
    expression: fc.oneof(
      { maxDepth: 2 },
      fc.oneof(literal, place),
      code`(${value} ${operator} ${value})`,
      code`(${literal} ${oneOf('==', '!=')} ${literal})`,
      code`(${oneOf('!', 'typeof')} ${value})`,
      code`(${value} ? ${value} : ${value})`,
      code`(typeof ${object}.${member})`,
      code`('${member}' in ${object})`,
      code`(${object} instanceof ${oneOf('Object', 'Array', 'Function', 'Map', 'Error', 'Base', 'Box')})`,
      code`(list == ${literal})`,
      code`named(${value})`,
      code`Reflect.apply(named, null, [${value}])`,
    ),
    statement: fc.oneof(
      { maxDepth: 2 },
      code`${place} = ${value};`,
      code`${place} = ${value};`,
      code`list.push(${literal});`,
      code`delete record.${oneOf('p', 'q')};`,
      code`if (${value}) { ${inner} } else { ${inner} }`,
      code`if (${value}) { var c = ${value}; }`,
      code`(() => { ${inner} })();`,
      code`[...(function* () { ${inner} })()];`,
      code`{ const change = () => { ${inner} }; [...(function* () { change(); })()]; }`,
      code`[...box.fill(${value})];`,
      code`({ set field(given) { ${place} = given; } }).field = ${value};`,
      code`((strings, given) => { ${place} = given; })\`text \${${value}}\`;`,
      code`[1].findIndex(() => { ${inner} });`,
      code`'x'.replace('x', () => { ${inner} });`,
    ),
  };
});

/** These are known to be missed inside of a function that is not executed. */
const reflection = fc.oneof(
  code`Reflect.set(record, '${oneOf('p', 'r')}', ${expression});`,
  code`Object.defineProperty(record, '${oneOf('p', 'r')}', { value: ${expression}, writable: true, configurable: true });`,
);

const program = fc
  .tuple(
    fc.array(fc.oneof({ arbitrary: statement, weight: 7 }, reflection), { minLength: 1, maxLength: 3 }),
    expression,
  )
  .map(([statements, last]) => `${DECLARATIONS}\n${statements.join('\n')}\nconst result = ${last};`);

/** A test for each observed value that it is the one in Node. */
function factsOf(body: string): string[] {
  const names = [...OBSERVED, 'result'];
  const values = runInThisContext(
    `(() => { 'use strict'; ${body}\nreturn [${names.join()}]; })()`,
  ) as unknown[];
  return values.flatMap((value, index) =>
    Number.isNaN(value)
      ? []
      : `${names[index] ?? ''} === ${value === undefined ? 'undefined' : JSON.stringify(value)}`,
  );
}

/** The conditions that the engine takes to be false on every path through the code. */
function excluded(body: string, conditions: readonly string[]): string[] {
  const head = `${KAFKAJS}\nexport async function run(chosen) {\nconst tx = await make().transaction();\n${body}`;
  const mistakes = conditions.map(
    (condition, index) =>
      `if (chosen[${index}] && ${condition}) try { return await tx.commit(); } catch (error) { await tx.abort(); throw error; }`,
  );
  const findings = analysisOf(sourceOf([head, ...mistakes, '}'].join('\n')))?.allFindings ?? [];
  const lines = findings
    .filter(({ kind }) => kind === 'abort-after-commit')
    .map(({ node }) => node.loc.start.line - head.split('\n').length - 1);
  return conditions.filter((_, index) => !lines.includes(index));
}

it('never excludes a value that a program has in Node', { timeout: 180_000 + RUNS * 300 }, async () => {
  await fc.assert(
    fc.property(program, (body) => {
      expect(excluded(body, factsOf(body))).toEqual([]);
    }),
    { seed: SEED, numRuns: RUNS },
  );
});

it('is certain of most values in those programs', async () => {
  const bodies = await fc.sample(program, { seed: SEED, numRuns: 30 });
  const sample = bodies.map((body) => ({ body, facts: factsOf(body) }));
  const certain = sample.flatMap(({ body, facts }) =>
    excluded(
      body,
      facts.map((fact) => `!(${fact})`),
    ),
  );

  expect(certain.length).toBeGreaterThan(sample.flatMap(({ facts }) => facts).length / 2);
});
