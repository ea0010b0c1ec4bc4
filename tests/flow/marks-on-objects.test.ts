import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a method that notes that it commits', () => {
  const program = (around: string, before: string, note: string, canAbort: string): string => `${KAFKAJS}
    const kEnding = Symbol();
    ${around.replace(
      'METHOD',
      `async run(m) {
      const tx = await producer.transaction();
      ${before}
      try { await tx.send(m); ${note} await tx.commit(); } catch (error) {
        if (${canAbort}) await undo(tx);
        throw error;
      }
    }`,
    )}`;
  const CALLED = 'const service = { ending: false, METHOD }; export const go = (m) => service.run(m);';
  const LOCAL = 'export function go(m) { const service = { ending: false, METHOD }; return service.run(m); }';
  const STATIC = 'export class Service { static ending = false; static METHOD }';
  const DERIVED = 'export class Service extends library.Base { METHOD }';

  itLeavesAlone(program, [
    [CALLED, 'this.ending = false;', 'this.ending = true;', '!this.ending'],
    [LOCAL, '', 'this.ending = true;', '!this.ending'],
    [STATIC, 'Service.ending = false;', 'this.ending = true;', '!Service.ending'],
    [DERIVED, 'this[kEnding] = false;', 'this[kEnding] = true;', '!this[kEnding]'],
    [DERIVED, `this.setState('open');`, `this.setState('ending');`, `this.state === 'open'`],
  ]);
  itReports('no-abort-after-commit', program, [
    [CALLED, 'this.ending = false;', '', '!this.ending'],
    [LOCAL, '', '', '!this.ending'],
    [STATIC, 'Service.ending = false;', '', '!Service.ending'],
  ]);
});

describe('a getter of an object that wraps a transaction', () => {
  const program = (getter: string, note: string): string => `${KAFKAJS}
    function wrap(tx) {
      let ending = false;
      return {
        phase: 'open',
        get canAbort() { return ${getter}; },
        send: (m) => tx.send(m),
        commit() { ${note} return tx.commit(); },
        abort: () => undo(tx),
      };
    }
    export async function run(m) {
      const work = wrap(await producer.transaction());
      try { await work.send(m); await work.commit(); } catch (error) {
        if (work.canAbort) await work.abort();
        throw error;
      }
    }`;

  itLeavesAlone(program, [
    ['!ending', 'ending = true;'],
    [`this.phase === 'open'`, `this.phase = 'ending';`],
  ]);
  itReports('no-abort-after-commit', program, [[`this.phase === 'open'`, '']]);
});

describe('a flag that an object of the module sets by a method', () => {
  const program = (note: string): string => `${KAFKAJS}
    const progress = { ending: false, mark() { this.ending = true; }, clear() { this.ending = false; } };
    export async function run(m) {
      const tx = await producer.transaction();
      progress.clear();
      try { await tx.send(m); ${note} await tx.commit(); } catch (error) {
        if (!progress.ending) await undo(tx);
        throw error;
      }
    }`;

  itLeavesAlone(program, [['progress.mark();'], ['progress.ending = true;']]);
  itReports('no-abort-after-commit', program, [['']]);
});
