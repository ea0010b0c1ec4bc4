/* A call on a typed transaction moves into a helper in another file. Its report stays on the same line. */
import { describe, expect, it } from 'vitest';
import { RESEND } from '../../harness/main-rules.ts';
import { TestProject } from '../../harness/linted-project.ts';

const TYPE = "import type { Transaction } from 'kafkajs';";
/** Their names are no client's methods, which would select the caller by themselves. */
const HELPERS = `export const put = (target, record) => target.send(record);
export const undo = (target) => target.abort();`;

/** Turns `tx.send(record)` into `put(tx, record)`, on the same line. */
const withImportedHelpers = (code: string): string =>
  `import { put, undo } from './helpers.js'; ${code}`
    .replaceAll(/([\w.#]+)\.send\(/g, 'put($1, ')
    .replaceAll(/([\w.#]+)\.abort\(/g, 'undo($1');

/** The rule and line of each report, and its number of suggestions. */
function reportsOn(code: string, file = 'main.ts'): string[] {
  const project = new TestProject({
    'helpers.js': HELPERS,
    'types.ts': `${TYPE} export type Tx = Transaction;`,
    [file]: code,
  });
  return project
    .messages(file)
    .map(({ ruleId, line, suggestions = [] }) => `${ruleId ?? ''} ${line} ${suggestions.length}`);
}

const resend = (tx: string): string => `
  try { await ${tx}.send(record); }
  catch { await ${tx}.send(record); }`;

const abortAgain = (tx: string): string => `
  try { await ${tx}.abort(); }
  catch (error) { if (error.type === 'TRANSACTION_ABORTABLE') await ${tx}.abort(); else throw error; }`;

type Mistake = (tx: string) => string;

const HOLDERS: Record<string, (mistake: Mistake) => string> = {
  'a parameter': (mistake) => `export async function add(tx: Transaction, record) { ${mistake('tx')} }`,
  'a field of a parameter': (mistake) =>
    `interface Unit { tx: Transaction } export async function add(unit: Unit, record) { ${mistake('unit.tx')} }`,
  'a variable of the module': (mistake) =>
    `let tx: Transaction; export function use(given) { tx = given; } export async function add(record) { ${mistake('tx')} }`,
  'a field': (mistake) =>
    `export class Unit { tx!: Transaction; async add(record) { ${mistake('this.tx')} } }`,
  'a parameter property': (mistake) =>
    `export class Unit { constructor(private tx: Transaction) {} async add(record) { ${mistake('this.tx')} } }`,
  'an entry of a map': (mistake) =>
    `export class Units { #open = new Map<string, Transaction>(); async add(id, record) { const tx = this.#open.get(id)!; ${mistake('tx')} } }`,
};

function expectSameReport(code: string, rule: string, file?: string): void {
  const before = reportsOn(code, file);

  expect(before).toEqual([expect.stringContaining(rule)]);
  expect(reportsOn(withImportedHelpers(code), file)).toEqual(before);
}

describe.each(Object.entries(HOLDERS))('a typed transaction in %s', (_, holder) => {
  it('keeps the report of a resend', () => {
    expectSameReport(TYPE + holder(resend), RESEND);
  });

  it('keeps the report of a second abort', () => {
    expectSameReport(TYPE + holder(abortAgain), 'no-abortable-handling-around-abort');
  });

  it('gets no report for one send', () => {
    expect(reportsOn(withImportedHelpers(TYPE + holder((tx) => `await ${tx}.send(record);`)))).toEqual([]);
  });
});

it('a JSDoc type keeps the report', () => {
  const code = `\n/** @param {import('kafkajs').Transaction} tx */
    export async function add(tx, record) { ${resend('tx')} }`;

  expectSameReport(code, RESEND, 'main.js');
});

it.each([
  [
    "the file is skipped if it has the transaction's type only from another file",
    `import type { Tx } from './types.js'; export async function add(tx: Tx, record) { ${resend('tx')} }`,
  ],
  [
    'the calls that identify an untyped producer must be in one file',
    `export async function add(producer, record) {
      const tx = await producer.transaction();
      ${resend('tx').replaceAll('record', "{ topic: 'orders', messages: [record] }")}
    }`,
  ],
])('knownMiss: %s', (_, code) => {
  const hasResend = (text: string): boolean => reportsOn(text).some((report) => report.includes(RESEND));

  expect(hasResend(code)).toBe(true);
  expect(hasResend(withImportedHelpers(code))).toBe(false);
});
