/*
 * Ways to write `classify(e)`. Each gives 'abort' for MILD (code 30), 'renew' for FENCED (code 47), and
 * DEFAULT for an unknown error.
 */

const RECORD = "const T = { MILD: 'abort', FENCED: 'renew' };";
const MAP = "const T = new Map([[30, 'abort'], [47, 'renew']]);";
const GROUPS = 'const G = { abort: [30], renew: [47, 48] };';

export const rowsOf = (count: number): string =>
  `const R = ${JSON.stringify(Array.from({ length: count }, (_, at) => ({ code: at + 1, kind: at === 29 ? 'abort' : 'renew' })))};`;

const ROWS = rowsOf(50);

export const by = (expression: string): string => `\nconst classify = (e) => ${expression};`;
const loop = (statement: string): string => `\nfunction classify(e) { ${statement}\nreturn DEFAULT; }`;
export const GET = by('T.get(e.code) ?? DEFAULT');
export const INDEX = by('T[e.code] ?? DEFAULT');
export const FIND = by('R.find((row) => row.code === e.code)?.kind ?? DEFAULT');

export const TABLES = {
  in: RECORD + by('e.type in T ? T[e.type] : DEFAULT'),
  hasOwn: RECORD + by('Object.hasOwn(T, e.type) ? T[e.type] : DEFAULT'),
  hasOwnProperty: RECORD + by('T.hasOwnProperty(e.type) ? T[e.type] : DEFAULT'),
  'a normalised key': RECORD + by('T[String(e.type ?? e.name).toUpperCase()] || DEFAULT'),
  'a composed key': "const T = { 'tx:30': 'abort', 'tx:47': 'renew' };" + by('T[`tx:${e.code}`] ?? DEFAULT'),
  has: MAP + by('T.has(e.code) ? T.get(e.code) : DEFAULT'),
  'a loop over a map': MAP + loop('for (const [code, kind] of T) if (code === e.code) return kind;'),
  'forEach of a map':
    `${MAP} const U = {}; T.forEach((kind, code) => { U[code] = kind; });` + by('U[e.code] ?? DEFAULT'),
  'Object.keys': GROUPS + by('Object.keys(G).find((kind) => G[kind].includes(e.code)) ?? DEFAULT'),
  'numbers as keys of a record':
    "const T = new Map(Object.entries({ 30: 'abort', 47: 'renew' }).map(([code, kind]) => [Number(code), kind]));" +
    GET,
  'nested loops':
    `${GROUPS} const T = Object.create(null); for (const kind in G) for (const code of G[kind]) T[code] = { kind };` +
    by('T[e.code]?.kind ?? DEFAULT'),
  'a function that inverts groups':
    `${GROUPS} const invert = (groups) => new Map(Object.entries(groups).flatMap(([kind, codes]) => codes.map((code) => [code, kind]))); const T = invert(G);` +
    GET,
  'a long function with the rows':
    `function build() { ${rowsOf(130)} return new Map(R.map((row) => [row.code, row.kind])); } const T = build();` +
    GET,
  'a table that the classifier builds':
    GROUPS +
    by(
      'Object.entries(G).flatMap(([kind, codes]) => codes.map((code) => ({ code, kind }))).find((row) => row.code === e.code)?.kind ?? DEFAULT',
    ),
  'a constructor':
    `${ROWS} class Table { #kinds = new Map(); constructor(rows) { rows.forEach((row) => this.add(row)); } add({ code, kind }) { this.#kinds.set(code, kind); } get(code) { return this.#kinds.get(code); } } const T = new Table(R);` +
    GET,
  'predicates made in a loop':
    `${ROWS} const P = []; for (const { code, kind } of R) P.push({ kind, test: (e) => e.code === code });` +
    by('P.find(({ test }) => test(e))?.kind ?? DEFAULT'),
  'find in 200 rows': rowsOf(200) + FIND,
  'a map of 200 rows':
    `${rowsOf(200)} const T = new Map(R.map((row) => [row.code, row]));` +
    by('T.get(e.code)?.kind ?? DEFAULT'),
  filter: rowsOf(130) + by('R.filter((row) => row.code === e.code)[0]?.kind ?? DEFAULT'),
  findIndex:
    ROWS + loop('const at = R.findIndex((row) => row.code === e.code); if (at !== -1) return R[at].kind;'),
  findLast:
    "const R = [[() => true, DEFAULT], [(e) => e.code === 30, 'abort'], [(e) => e.code === 47, 'renew']];" +
    by('R.findLast(([test]) => test(e))[1]'),
  indexOf: by("['abort', 'renew'][[30, 47].indexOf(e.code)] ?? DEFAULT"),
  'a loop with an index':
    ROWS + loop('for (let i = 0; i < R.length; i++) if (R[i].code === e.code) return R[i].kind;'),
  'an array indexed by code': `${ROWS} const T = ['renew', ...R.map((row) => row.kind)];` + INDEX,
  'columns whose names are assigned elsewhere':
    `${ROWS} export function tag(error, row) { error.code = row.code; error.kind = row.kind; }` + FIND,
  'the names of an enum':
    "enum C { Sequence = 46, Epoch } const T = { Epoch: 'renew' };" + by('T[C[e.code]] ?? DEFAULT'),
  groupBy:
    `${ROWS} const G = Object.groupBy(R, (row) => row.kind);` +
    by("G.renew.some((row) => row.code === e.code) ? 'renew' : DEFAULT"),
  'words of a text':
    "const S = new Set('FENCED INVALID_TXN_STATE'.split(' '));" + by("S.has(e.type) ? 'renew' : DEFAULT"),
};

export const fencedIf = (test: string): string => by(`${test} ? 'renew' : e.code === 30 ? 'abort' : DEFAULT`);

export const REGULAR_EXPRESSIONS = {
  test: fencedIf('/^invalid_.+_epoch$/i.test(e.type)'),
  match: fencedIf('e.type?.match(/PRODUCER_\\w+/)'),
  'exec on a code': fencedIf('/^4[7-9]$/.exec(e.code) !== null'),
  'search in a template': fencedIf('`${e.name} ${e.type}`.search(/\\sINVALID_P/) >= 0'),
  'a pattern made of a list':
    "const P = new RegExp(`^(${['FENCED', 'INVALID_TXN_.*'].join('|')})$`);" + fencedIf('P.test(e.type)'),
  'nested repetition': fencedIf('/^((\\w*)*)*!|EPOCH$/.test(e.type)'),
  'many empty alternatives': fencedIf(`/${'(|)'.repeat(60)}EPOCH/.test(e.type)`),
};

export const matching = (clause: string, subject = 'e'): string =>
  "import { match, P } from 'ts-pattern';" +
  by(`match(${subject}).returnType()${clause}, () => 'renew')\n.otherwise(() => DEFAULT)`);

export const PATTERNS = {
  'several objects': matching(".with({ type: 'FENCED' }, { code: 48 }"),
  'a field': matching(".with('FENCED'", 'e.type'),
  'a tuple': matching('.with([P._, 47]', '[e.name, e.code]'),
  'a union': matching('.with(P.union({ code: P.union(...[47, 48]) }, { cause: { code: 3 } })'),
  'a string': matching(".with({ type: P.string.startsWith('INVALID').regex(/EPO.H/).select() }"),
  'a range': matching('.with({ code: P.number.between(47, 49) }'),
  'a negation': matching('.with({ code: P.intersection(P.not(P.nullish), 47) }'),
  'a guard': matching('.with(P.instanceOf(Error), (error) => error.code === 47'),
  'P.when': matching('.with(P.when((error) => error.code === 47)'),
  when: matching('.when((error) => error.code === 47'),
  isMatching: "import { isMatching } from 'ts-pattern';" + fencedIf('isMatching({ code: 47 }, e)'),
};

const IMPORT = `import * as kip from 'eslint-plugin-kafka-transactions/taxonomy';
const kindOf = (id) => id && (kip.leavesProducerUsable(kip.categoryOf(id, 'sendOffsets')) ? 'abort' : 'renew');`;

export const TAXONOMY = {
  rowByProtocolCode: IMPORT + by('kindOf(kip.rowByProtocolCode(e.code)?.id) ?? DEFAULT'),
  rowByProtocolName: IMPORT + by('kindOf(kip.rowByProtocolName(e.type)?.id) ?? DEFAULT'),
  rowsCalled:
    IMPORT +
    by("kip.rowsCalled(String(e.code)).some(({ row }) => kindOf(row) === 'renew') ? 'renew' : DEFAULT"),
  rowsSpelled:
    IMPORT +
    by(
      "kip.rowsSpelled('kafkajs', 'type', e.type).includes('InvalidProducerEpochException') ? 'renew' : DEFAULT",
    ),
  rows: `${IMPORT} const T = new Map(kip.rows.map((row) => [row.protocolCode, kindOf(row.id)]));` + GET,
};

/** The text of `./table`, and of its importer. */
export const IMPORTED: Readonly<Record<string, readonly [string, string]>> = {
  'a record': [`export ${RECORD}`, "import { T } from './table';" + by('e.type in T ? T[e.type] : DEFAULT')],
  'a spread record': [
    `export ${RECORD}`,
    "import { T } from './table'; const U = { ...T };" + by('U[e.type] ?? DEFAULT'),
  ],
  'mapped rows': [
    `export ${ROWS}`,
    "import { R } from './table'; const T = new Map(R.map((row) => [row.code, row.kind]));" + GET,
  ],
  'searched groups': [
    `export ${GROUPS}`,
    "import { G } from './table';" +
      loop('for (const [kind, codes] of Object.entries(G)) if (codes.includes(e.code)) return kind;'),
  ],
  keys: [
    'export enum Code { Mild = 30, Fenced = 47 }',
    "import { Code } from './table'; const T = { [Code.Mild]: 'abort', [Code.Fenced]: 'renew' };" + INDEX,
  ],
  policies: [
    'export const P = { abort: { keeps: true }, renew: { keeps: false } };',
    `import { P } from './table'; ${MAP}` + by("P[T.get(e.code) ?? DEFAULT].keeps ? 'abort' : 'renew'"),
  ],
  'a builder': [
    'export const index = (rows) => new Map(rows.map((row) => [row.code, row.kind]));',
    `import { index } from './table'; ${ROWS} const T = index(R);` + GET,
  ],
};
