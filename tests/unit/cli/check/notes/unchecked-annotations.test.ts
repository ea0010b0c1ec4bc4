/* Where a note recommends an annotation, that annotation removes the note, and the code is then checked. */
import { expect, it } from 'vitest';
import { ATOMICALLY, KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { checked } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';

const MANIFEST = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };
const ORDERS = {
  'ledger.js': `${KAFKA_MODULE} export ${ATOMICALLY}`,
  'orders.js': `import { atomically } from './ledger.js';
export class Orders { placeOrder(record) { return atomically((tx) => tx.send(record)); } }`,
};
const RESEND = 'tx.send(record).catch(() => tx.send(record))';

interface Case {
  readonly name: string;
  readonly advice: string;
  readonly others?: Readonly<Record<string, string>>;
  /** A file in which `NAME#TYPE` marks the variable or parameter to annotate. */
  readonly code: string;
  /** The rule that reports once the code is checked. */
  readonly rule?: string;
}

const CASES: readonly Case[] = [
  {
    name: 'a producer of unknown origin',
    advice: "If the producer lacks the client's type",
    code: `export async function publish(channel#Producer, record) {
  const tx = await channel.transaction(); await ${RESEND}; return tx; }`,
  },
  {
    name: "a producer from a client's unknown function",
    advice: "If the producer lacks the client's type",
    code: `import { connect } from 'kafkajs';
const channel#Producer = connect();
export async function publish(record) { const tx = await channel.transaction(); await ${RESEND}; return tx; }`,
  },
  {
    name: 'the only begin of a package with a transactional id',
    advice: "If the producer lacks the client's type",
    others: { 'config.js': "export default { transactionalId: 'a' };" },
    code: `export async function open(channel#Producer) { const tx = await channel.transaction(); tx.commit(); }`,
    rule: 'no-floating-transaction-call',
  },
  {
    name: 'a callback that a framework passes to a registered function',
    advice: "Give its receiver the client's transaction type",
    others: {
      'kafka.js': `${KAFKA_MODULE} export function register(server) { server.method('transact', ${ATOMICALLY}); }`,
      'main.js': "import { server } from 'web'; import { register } from './kafka.js'; register(server);",
    },
    code: `export const place = (server, record) => server.methods.transact((tx#Transaction) => ${RESEND});`,
  },
  {
    name: 'a send that was not traced',
    advice: "Give its receiver the client's transaction type",
    others: ORDERS,
    code: `export function place(context, record) {
  const tx#Transaction = context.tx;
  return ${RESEND}; }`,
  },
  {
    name: 'a method that was not traced',
    advice: "declare the receiver's class",
    others: ORDERS,
    code: 'export const place = (orders#Orders, record) => orders.placeOrder(record).catch(() => orders.placeOrder(record));',
    rule: 'no-futile-retry',
  },
];

const RECOMMENDS_TYPE = /\btype\b|JSDoc/;
const MARK = /(const )?(\w+)#(\w+)/g;
const typeOf = (name: string): string => `import('${name === 'Orders' ? './orders.js' : 'kafkajs'}').${name}`;

it.each(CASES)('$name', async ({ advice, others, code, rule = 'no-transactional-send-retry' }) => {
  const check = (file: string, spell: (declaration: string, type: string) => string) => {
    const text = code.replace(MARK, (_, keyword: string | undefined, name: string, type: string) =>
      spell((keyword ?? '') + name, typeOf(type)),
    );
    return checked(project({ ...MANIFEST, ...others, [file]: text }));
  };

  const plain = await check('a.js', (declaration) => declaration);
  const annotated = [
    await check('a.ts', (declaration, type) => `${declaration}: ${type}`),
    await check('a.js', (declaration, type) => `/** @type {${type}} */ ${declaration}`),
  ];

  expect(plain.notes.map(({ message }) => message).join()).toContain(advice);
  for (const { notes, reports } of annotated) {
    expect(notes.filter(({ message }) => RECOMMENDS_TYPE.test(message))).toEqual([]);
    expect(reports.map((report) => report.rule)).toContain(rule);
  }
});

it("a type from JSDoc's `@import` tag counts too", async () => {
  const code = `/** @import { Producer, Transaction as Open } from 'kafkajs' */
/** @param {Open} tx */
export const place = (tx, record) => ${RESEND};`;
  const { notes, reports } = await checked(project({ ...MANIFEST, ...ORDERS, 'a.js': code }));

  expect(notes.filter(({ kind }) => kind === 'unchecked')).toEqual([]);
  expect(reports.filter(({ file }) => file === 'a.js').map(({ rule }) => rule)).toEqual([
    'no-transactional-send-retry',
  ]);
});
