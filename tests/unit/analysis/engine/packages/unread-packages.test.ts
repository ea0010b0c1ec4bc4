/* Whatever a wrapper was compiled with, it is read correctly or named as unread. */
import { describe, expect, it } from 'vitest';
import {
  applicationWith,
  busWith,
  CLIENT,
  outcomeOf,
  WORK,
} from '../../../../harness/installed/small-bus.ts';
import { SEND } from '../../../../harness/installed/wrapper.ts';

const BUS = `${CLIENT}\n${busWith()}`;
const EXPORT = 'exports.Bus = Bus;';
const MODULE = "Object.defineProperty(exports, '__esModule', { value: true });";

const handledBy = (handler: string, head?: string): string =>
  applicationWith(`try { await bus.run(${WORK}); } catch (error) { ${handler} }`, head);
const LOGGING = handledBy('console.error(error);');
const SWALLOWED = ['require-application-recoverable-path:4'];

const RECOVER = `function Recover(target, key, descriptor) {
  const method = descriptor.value;
  descriptor.value = async function (...args) {
    try { return await method.apply(this, args); } catch (error) { await this.reset(); throw error; }
  };
}`;

describe('a helper that is not known', () => {
  it.each([
    [
      'a method',
      `${BUS} ${RECOVER} require('helpers').dress([Recover], Bus.prototype, 'run'); ${EXPORT}`,
      'run',
    ],
    ['a class', `${BUS} exports.Bus = require('helpers').seal(Bus);`, 'run'],
    ['the exports', `${BUS} ${MODULE} require('helpers').publish(exports, { Bus: () => Bus });`, 'Bus'],
    [
      "the client's import",
      `const copy = (from) => { const to = {}; for (const key in from) to[key] = from[key]; return to; };
      const kafkajs = copy(require('kafkajs')); ${busWith()} ${EXPORT}`,
      'copy',
    ],
    [
      'an async function',
      `${CLIENT} const drive = require('helpers');
      exports.Bus = class { run(work) { return drive(this, function* () { yield work(yield this.producer.transaction()); }); } };`,
      'drive',
    ],
  ])('around %s gives the note, and no report', async (_, script, name) => {
    expect(await outcomeOf({ 'index.js': script }, LOGGING)).toEqual([`unread ${name}`]);
  });

  it('gives the note for a class that is used only as a type', async () => {
    const wrapper = {
      'index.js': `${BUS} exports.Bus = require('helpers').seal(Bus);`,
      'index.d.ts': 'export declare class Bus {}',
    };

    expect(await outcomeOf(wrapper, handledBy('', 'declare const bus: kafka.Bus;'))).toEqual(['unread run']);
  });

  it('gives no note if the project does not use that part', async () => {
    const other = "class Other { run() {} } require('helpers').dress([], Other.prototype, 'run');";

    expect(await outcomeOf({ 'index.js': `${BUS} ${other} ${EXPORT}` }, LOGGING)).toEqual(SWALLOWED);
  });

  it('is executed if it replaces a method', async () => {
    const script = `${BUS} ${RECOVER}
    function wrap(target, key) { const descriptor = { value: target[key] }; Recover(target, key, descriptor); target[key] = descriptor.value; }
    wrap(Bus.prototype, 'run'); ${EXPORT}`;
    const resending = applicationWith(`await bus.run((tx) => ${SEND}.catch(() => ${SEND}));`);

    expect(await outcomeOf({ 'index.js': script }, LOGGING)).toEqual([]);
    expect(await outcomeOf({ 'index.js': script }, resending)).toEqual(['no-transactional-send-retry:4']);
  });

  it('is executed if it defines getters', async () => {
    const script = `const list = (to, all) => { for (const key in all) Object.defineProperty(to, key, { get: all[key] }); };
    list(exports, { Bus: () => Bus }); ${BUS}`;

    expect(await outcomeOf({ 'index.js': script }, LOGGING)).toEqual(SWALLOWED);
  });
});

describe('the output of other compilers is read', () => {
  const inner = { 'bus.js': `${MODULE} ${BUS} ${EXPORT}` };

  it.each([
    ["SWC's `export *`", { ...inner, 'index.js': `${MODULE} _export_star(require('./bus'), exports);` }],
    [
      "Babel's `export *`",
      {
        ...inner,
        'index.js': `${MODULE} var _bus = require('./bus');
        Object.keys(_bus).forEach(function (key) { Object.defineProperty(exports, key, { get: () => _bus[key] }); });`,
      },
    ],
    [
      "Rollup's namespace import",
      { 'index.js': `var kafkajs = _interopNamespaceDefault(require('kafkajs')); ${busWith()} ${EXPORT}` },
    ],
  ])('%s', async (_, wrapper) => {
    expect(await outcomeOf(wrapper, LOGGING)).toEqual(SWALLOWED);
  });

  it.each([
    "_ts_decorate([Recover], Bus.prototype, 'run', null);",
    "_applyDecoratedDescriptor(Bus.prototype, 'run', [Recover], null, Bus.prototype);",
  ])('%s', async (decoration) => {
    expect(await outcomeOf({ 'index.js': `${BUS} ${RECOVER} ${decoration} ${EXPORT}` }, LOGGING)).toEqual([]);
  });
});

describe('an enum', () => {
  const classifier = `${BUS} ${EXPORT} exports.kindOf = (error) => error.type === 'INVALID_PRODUCER_EPOCH' ? 'fenced' : 'other';`;
  const fenced = 'case kafka.Kind.Fenced: process.exit(1);';
  const complete = handledBy(
    `switch (kafka.kindOf(error)) { ${fenced} case kafka.Kind.Other: await bus.reset(); }`,
  );
  const incomplete = handledBy(`switch (kafka.kindOf(error)) { ${fenced} }`);
  const unknown = `${classifier} exports.Kind = require('helpers').enumOf('fenced', 'other');`;
  const members = "enum Kind { Fenced = 'fenced', Other = 'other' }";

  it.each([
    [
      'a function returns',
      {
        'index.js': `${classifier} exports.Kind = function (Kind) { Kind['Fenced'] = 'fenced'; Kind['Other'] = 'other'; return Kind; }({});`,
      },
    ],
    ['is only declared', { 'index.js': classifier, 'index.d.ts': `export declare const ${members}` }],
    [
      'is declared, and made by unknown code',
      { 'index.js': unknown, 'index.d.ts': `export declare ${members}` },
    ],
  ])('that %s is read', async (_, wrapper) => {
    expect(await outcomeOf(wrapper, complete)).toEqual([]);
    expect(await outcomeOf(wrapper, incomplete)).toEqual(SWALLOWED);
  });

  it.each([
    ['Kind', classifier],
    ['Fenced', unknown],
  ])('that is not declared gives the note at `%s`', async (name, script) => {
    expect(await outcomeOf({ 'index.js': script }, complete)).toEqual([`unread ${name}`]);
  });
});
