import { describe, expect, it } from 'vitest';
import { lint } from '../lint.js';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a method of a transaction that the program replaces', () => {
  const program = (before: string, between: string, isOpen = 'true'): string => `${KAFKAJS}
    export async function run(m) {
      const tx = await producer.transaction();
      let tried = false;
      const { commit } = tx;
      ${before}
      try { await tx.send(m); ${between} await tx.commit(); } catch (error) { if (${isOpen}) await undo(tx); throw error; }
    }`;

  itLeavesAlone(program, [
    ['tx.commit = () => { tried = true; return commit(); };', '', '!tried'],
    ['', 'tx.abort = async () => {};'],
  ]);
  itReports('no-abort-after-commit', program, [
    ['tx.commit = () => { console.info(); return commit(); };', '', '!tried'],
    ['tx.label = m.id;', ''],
  ]);
});

describe("node-rdkafka's methods, promisified by their names", () => {
  const HEAD = `import Kafka from 'node-rdkafka';
    import { promisify } from 'node:util';
    const make = () => new Kafka.Producer({ 'transactional.id': 't' });`;
  const NAMES = ['beginTransaction', 'commitTransaction', 'abortTransaction'];
  const each = (deed: string): string => `for (const name of ${JSON.stringify(NAMES)}) ${deed};`;
  const spelled = (deed: string): string => NAMES.map((name) => deed.replaceAll('NAME', name)).join(' ');
  const body = (on: string, suffix: string, where: string): string => {
    const commit = `await ${on}.commitTransaction${suffix}();`;
    return `await ${on}.beginTransaction${suffix}();
      try { await library.load(); ${where === 'inside' ? commit : ''} }
      catch (error) { await ${on}.abortTransaction${suffix}().catch(console.warn); throw error; }
      ${where === 'inside' ? '' : commit}`;
  };
  const ofModule = (where: string, prepared: string, on: string, suffix = ''): string =>
    `${HEAD} const p = make(); ${prepared} export async function run(library) { ${body(on, suffix, where)} }`;
  const ofClass = (where: string, prepared: string, on: string, suffix = ''): string =>
    `${HEAD} export class Writer { p = make(); ${prepared} async run(library) { ${body(on, suffix, where)} } }`;

  for (const [program, ways] of [
    [
      ofModule,
      [
        [each('p[name] = promisify(p[name])'), 'p'],
        [each("p[name + 'Async'] = promisify(p[name])"), 'p', 'Async'],
        [spelled('p.NAMEAsync = promisify(p.NAME);'), 'p', 'Async'],
        [`Object.assign(p, { ${spelled('NAME: promisify(p.NAME),')} });`, 'p'],
        [each('Kafka.Producer.prototype[name] = promisify(Kafka.Producer.prototype[name])'), 'p'],
        [`const calls = {}; ${each('calls[name] = promisify(p[name].bind(p))')}`, 'calls'],
      ],
    ],
    [
      ofClass,
      [
        [`constructor() { ${spelled('this.p.NAME = promisify(this.p.NAME);')} }`, 'this.p'],
        [`constructor() { ${each("this.p[name + 'Async'] = promisify(this.p[name])")} }`, 'this.p', 'Async'],
        [`start() { ${each('this.p[name] = promisify(this.p[name])')} }`, 'this.p'],
        [`start() { ${spelled('this.p.NAMEAsync = promisify(this.p.NAME);')} }`, 'this.p', 'Async'],
        [
          `constructor() { this.calls = {}; ${each('this.calls[name] = promisify(this.p[name].bind(this.p))')} }`,
          'this.calls',
        ],
      ],
    ],
  ] as const) {
    itLeavesAlone(
      program,
      ways.map((way) => ['behind', ...way]),
    );
    itReports(
      'no-abort-after-commit',
      program,
      ways.map((way) => ['inside', ...way]),
    );
  }
});

it('points at the call that begins, not into a helper that does every operation', () => {
  const reports = lint(
    `import { Producer } from 'node-rdkafka';
    const producer = new Producer({ 'transactional.id': 'a' });
    const call = (fn) => new Promise((ok, no) => fn.call(producer, (e) => (e ? no(e) : ok())));
    const facade = { begin: () => call(producer.beginTransaction), commit: () => call(producer.commitTransaction) };
    const send = (value) => producer.produce('t', null, value);
    export async function run(value) {
      await facade.begin();
      send(value);
      await facade.commit();
    }`,
    'program.ts',
  );

  expect(reports.map(({ rule, line }) => [rule, line])).toEqual([['require-transaction-end', 7]]);
});
