import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { analyse } from '../../../../../src/analysis/index.ts';
import { lint } from '../../../../harness/lint.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import {
  by,
  fencedIf,
  FIND,
  GET,
  IMPORTED,
  INDEX,
  matching,
  PATTERNS,
  REGULAR_EXPRESSIONS,
  rowsOf,
  TABLES,
  TAXONOMY,
} from './classifier-forms.ts';
import { ATOMICALLY, KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const named = (text: string): string =>
  text.replaceAll('MILD', 'GROUP_AUTHORIZATION_FAILED').replaceAll('FENCED', 'INVALID_PRODUCER_EPOCH');

const program = (
  form: string,
  fallback: 'abort' | 'renew',
): string => `${named(form).replaceAll('DEFAULT', `'${fallback}'`)}
${KAFKAJS}
let producer;
async function renew() { const old = producer; producer = undefined; await old?.disconnect().catch(console.warn); }
async function fail(error) { await renew(); throw error; }
export async function save(offsets) {
  if (!producer) { producer = make(); await producer.connect().catch(fail); }
  const tx = await producer.transaction().catch(fail);
  try { await tx.sendOffsets(offsets); }
  catch (error) {
    if (classify(error) === 'abort') await tx.abort().catch(renew);
    else await renew();
    throw error;
  }
  await tx.commit().catch(fail);
}`;

const rulesOf = (form: string, fallback: 'abort' | 'renew'): string[] =>
  lint(program(form, fallback), 'save.ts', 'strict', { crossFile: false }).map(({ rule }) => rule);

describe.each<[string, Record<string, string>]>([
  ['a table', TABLES],
  ['a regular expression', REGULAR_EXPRESSIONS],
  ['ts-pattern', PATTERNS],
  ['the taxonomy export', TAXONOMY],
])('the default behind %s', (_, forms) => {
  it.each(Object.entries(forms))('is judged with %s', (_name, form) => {
    expect([rulesOf(form, 'abort'), rulesOf(form, 'renew')]).toEqual([[RULE], []]);
  });
});

describe('a pattern of ts-pattern for a key that the error lacks', () => {
  it.each([
    'P._',
    'P.select()',
    "P.select('issues')",
    'P.nullish',
    'undefined',
    "P.not('MILD')",
    'P.when((issues) => !issues)',
    'P.union(P.string, P.nullish)',
    'P.optional(P.string).select()',
  ])('does not match with %s, so the default is judged', (pattern) => {
    const form = matching(`.with({ issues: ${pattern} }, () => 'abort').with({ code: 47 }`);

    expect([rulesOf(form, 'abort'), rulesOf(form, 'renew')]).toEqual([[RULE], []]);
  });

  it.each(['P.optional(P.string)', 'P.string.optional()'])('matches with %s', (pattern) => {
    const form = matching(
      `.with({ code: 47 }, () => 'renew').with({ issues: ${pattern} }, () => 'abort').with(1`,
    );

    expect(rulesOf(form, 'renew')).toEqual([RULE]);
  });

  it('does not take a negation for a recovery from all other errors', () => {
    const form = matching(".with({ code: 47 }, { issues: P.not('MILD') }");

    expect([rulesOf(form, 'abort'), rulesOf(form, 'renew')]).toEqual([[RULE], []]);
  });

  it('may match `cause`, which can exist without a value', () => {
    expect(rulesOf(matching('.with({ cause: P._ }'), 'abort')).toEqual([]);
  });
});

it.each(Object.entries(IMPORTED))('judges the default with %s from another file', (_, [table, form]) => {
  const project = new TestProject({
    'table.ts': named(table),
    'wrong.ts': program(form, 'abort'),
    'right.ts': program(form, 'renew'),
  });

  expect([project.lint('wrong.ts'), project.lint('right.ts')]).toEqual([[RULE], []]);
});

it.each([
  ['a lookahead', fencedIf('/^(?!GROUP)/.test(e.type)')],
  ['an invalid pattern', fencedIf("new RegExp('(').test(e.type)")],
  ['a huge pattern', fencedIf(`/${'(.?){1000}'.repeat(500)}EPOCH/.test(e.type)`)],
  ['an unknown pattern', matching('.with(globalThis.fatal')],
  ['a table with unknown rows', "const T = { 47: 'renew', ...JSON.parse(process.env.KINDS) };" + INDEX],
  ['an unknown table', fencedIf('!(e.type in JSON.parse(process.env.KINDS))')],
])('trusts %s', (_, form) => {
  expect(rulesOf(form, 'abort')).toEqual([]);
});

it.each([
  ['??', rowsOf(50) + FIND, "'abort'"],
  ['?:', TABLES.has, "'abort'"],
  ['a look-up of rows', TABLES['a map of 200 rows'], "'abort'"],
  ['return', TABLES['a loop over a map'], "return 'abort';"],
  ['otherwise', PATTERNS['a union'], "'abort'"],
  ['the taxonomy', TAXONOMY.rowByProtocolCode, "'abort'"],
])('traces the default of %s', (_, form, source) => {
  const text = program(form, 'abort');
  const steps = analyse(sourceOf(text))
    .findings.flatMap(({ traceOf }) => traceOf())
    .filter(({ message }) => message.includes('this default'));

  expect(
    steps.map(({ line, column, length }) => [
      line,
      text.split('\n')[line - 1]?.slice(column - 1, column - 1 + length),
    ]),
  ).toEqual([[form.split('\n').findIndex((line) => line.includes('DEFAULT')) + 1, source]]);
});

describe('a table of more than 200 rows', () => {
  it.each([
    ['searched', FIND],
    [
      'mapped twice',
      'const T = new Map(R.map((row) => ({ ...row })).map((row) => [row.code, row.kind]));' + GET,
    ],
    [
      'filtered',
      "const S = new Set(R.filter((row) => row.kind === 'renew').map((row) => row.code));" +
        by("S.has(e.code) ? 'renew' : DEFAULT"),
    ],
    [
      'copied in part',
      'const T = new Map(); for (const row of R) if (row.code > 0) T.set(row.code, row.kind);' + GET,
    ],
    ['made into a map', 'const T = new Map(R.map((row) => [row.code, row.kind]));' + GET],
    ['copied into a record', "const T = {}; for (const row of R) T[row.code] = 'renew';" + INDEX],
    ['given to fromEntries', 'const T = Object.fromEntries(R.map((row) => [row.code, row.kind]));' + INDEX],
    [
      'made into a set',
      'const S = new Set(R.map((row) => row.code));' + by("S.has(e.code) ? 'renew' : DEFAULT"),
    ],
  ])('is reported where it is used, if it is %s', (_, form) => {
    const reports = lint(program(rowsOf(201) + form, 'abort'), 'save.ts');

    expect(reports).toMatchObject([{ rule: 'require-complete-analysis', line: 2 }]);
    expect(reports[0]?.message).toContain('more than 200 rows');
  });

  it('is also reported if it has fewer rows, but takes too many steps to build', () => {
    const slow = `R.map((row) => { ${'console.log(row.code);'.repeat(25)} return { ...row }; })`;
    const form = `${rowsOf(200)} const T = new Map(${slow}.map((row) => [row.code, row.kind]));${GET}`;

    expect(rulesOf(form, 'abort')).toEqual(['require-complete-analysis']);
  });

  it('is not reported for the property names of a recursive walk through the error', () => {
    const walk = `function mentions(value, depth) {
      if (depth > 6 || value === null || value === undefined) return false;
      if (typeof value === 'string') return value.toLowerCase().includes('unknowntopic');
      if (Array.isArray(value)) return value.some((item) => mentions(item, depth + 1));
      if (typeof value !== 'object') return false;
      for (const key of ['name', 'code', 'errorCode', 'type', 'message', 'error', 'errors', 'cause']) {
        if (mentions(value[key], depth + 1)) return true;
      }
      return false;
    }`;

    expect(rulesOf(walk + by("mentions(e, 0) ? 'abort' : DEFAULT"), 'renew')).toEqual([]);
  });

  it('is not reported if no error is looked up in it', () => {
    expect(
      rulesOf(`${rowsOf(201)} const U = R.map((row) => row.code);` + fencedIf('e.code === 47'), 'abort'),
    ).toEqual([RULE]);
  });
});

it('searches a table once for all paths that bring the same error', () => {
  const stepsWith = (rows: number): number => {
    const form = rowsOf(rows) + FIND;
    const text = program(form, 'renew').replace(
      "if (classify(error) === 'abort') await tx.abort().catch(renew);",
      `const row = R.find(({ code }) => code === error.code);
      await tx.abort().catch((second) => { console.warn(classify(second)); return renew(); });
      if (row?.kind === 'abort') console.warn(row.code);`,
    );
    const { budget, limits } = analyse(sourceOf(text));
    expect(limits.map(({ kind }) => kind)).toEqual([]);
    return budget.spent;
  };

  // The added rows match no error. One search takes about 20 steps for each.
  expect((stepsWith(200) - stepsWith(150)) / 50).toBeLessThan(200);
});

it('reports the table in the reference, and accepts its correction', () => {
  const page = readFileSync(new URL('../../../../../docs/reference/main-rules.md', import.meta.url), 'utf8');
  const [, before = '', after = ''] = /wrong default\n[^]*?```diff\n-(.*)\n\+(.*)/.exec(page) ?? [];
  const code = `import { Kafka } from 'kafkajs';

const CATEGORIES = new Map([
  ['GROUP_AUTHORIZATION_FAILED', 'abortable'],
  ['INVALID_PRODUCER_EPOCH', 'application-recoverable'],
  ['INVALID_TXN_STATE', 'application-recoverable'],
]);
${before}

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const settings = { transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 };
let producer = kafka.producer(settings);

async function replaceAndRethrow(error) {
  await producer.disconnect().catch(console.error);
  producer = kafka.producer(settings);
  throw error;
}

export async function checkpoint(offsets) {
  await producer.connect().catch(replaceAndRethrow);
  const transaction = await producer.transaction().catch(replaceAndRethrow);
  try {
    await transaction.sendOffsets(offsets);
  } catch (error) {
    if (classify(error) !== 'abortable') return replaceAndRethrow(error);
    await transaction.abort().catch(() => replaceAndRethrow(error));
    throw error;
  }
  await transaction.commit().catch(replaceAndRethrow);
}
`;

  expect(lint(code, 'page.js')).toMatchObject([{ rule: RULE }]);
  expect(lint(code.replace(before, after), 'page.js')).toEqual([]);
});

it('reports a pattern that never matches at its property', () => {
  const form = matching(".with({ code: 47 }, () => 'renew')\n.with({ type: 'PRODUCER_FENCED' }");

  expect(lint(program(form, 'renew'), 'save.ts')).toMatchObject([
    { rule: 'no-dead-error-check', line: 3, column: 9 },
  ]);
});

it('builds a long table in a publisher that is injected', () => {
  const project = new TestProject({
    'store.js': `${KAFKA_MODULE} ${ATOMICALLY} ${rowsOf(200)}
      const T = new Map(R.map((row) => ({ ...row })).map((row) => [row.code, row.kind]));
      export class Store { run(work) { return atomically(work); } knows(e) { return T.has(e.cause?.code); } }`,
    'service.js': `export class Service {
        constructor(store) { this.store = store; }
        place(record) {
          return this.store.run((tx) => tx.send(record).catch((e) => { if (this.store.knows(e)) return tx.send(record); throw e; }));
        }
      }`,
    'main.js':
      "import { Store } from './store.js'; import { Service } from './service.js'; export const service = new Service(new Store());",
  });

  expect(project.lint('service.js')).toEqual(['no-transactional-send-retry']);
});

it("follows an abort that only the errors of the caller's work reach", () => {
  const code = `${KAFKAJS}
    class Refused extends Error {}
    const producer = make();
    export async function atomically(work: (emit: Function) => Promise<void>) {
      const tx = await producer.transaction();
      try { await work((record) => tx.send(record)); }
      catch (error) { if (error instanceof Refused) await tx.abort().catch(() => tx.abort()); throw error; }
      await tx.commit();
    }`;

  expect(lint(code, 'work.ts').map(({ rule }) => rule)).toContain('no-abortable-handling-around-abort');
});

it('does not spend the budget on nested loops over other data', () => {
  const cube = 'for (const a of R) for (const b of R) for (const c of R) console.log(a, b, c);';

  expect(rulesOf(rowsOf(100) + cube + FIND, 'abort')).toEqual([RULE]);
});
