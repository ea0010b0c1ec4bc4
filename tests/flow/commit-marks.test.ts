import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a field that says that the commit was tried', () => {
  const program = (before: string, behind = ''): string => `${KAFKAJS}
    export class Writer {
      step = 'idle';
      set phase(next) {
        this.step = next;
      }
      async run(m) {
        const tx = await producer.transaction();
        this.step = 'send';
        try {
          await tx.send(m);
          ${before};
          await tx.commit();
          ${behind};
        } catch (e) {
          if (this.step === 'send') await undo(tx);
          throw e;
        }
      }
    }`;
  const marks = [`this.phase = 'commit'`, `Object.assign(this, { step: 'commit' })`];

  itLeavesAlone(
    program,
    marks.map((mark) => [mark]),
  );
  itReports(
    'no-abort-after-commit',
    program,
    marks.map((mark) => ['', mark]),
  );
});

describe('a failed commit that is known by the text that the program gives it', () => {
  const program = (text: string): string => `${KAFKAJS}
    export async function run(m) {
      const tx = await producer.transaction();
      try {
        await tx.send(m);
        await tx.commit().catch((cause) => {
          throw new Error('in doubt', { cause });
        });
      } catch (e) {
        if (e.message !== '${text}') await undo(tx);
        throw e;
      }
    }`;

  itLeavesAlone(program, [['in doubt']]);
  itReports('require-transaction-end', program, [['timed out']]);
});

describe('an end that a library lets run once', () => {
  const program = (taker: string): string => `${KAFKAJS}
    export async function run(m) {
      const tx = await producer.transaction();
      const end = ${taker}(isSent) => (isSent ? tx.commit() : undo(tx)));
      try {
        await tx.send(m);
        await end(true);
      } finally {
        await end(false);
      }
    }`;

  itLeavesAlone(program, [[`_.once(`]]);
  itReports('no-floating-transaction-call', program, [[`library.once('end', `]]);
});

describe('a mark that a Map, a list or an AbortController keeps', () => {
  const program = (begun: string, committing: string, isOpen: string): string => `${KAFKAJS}
    const phases = new Map();
    export async function run(id, m) {
      const tx = await producer.transaction();
      ${begun}
      try { await tx.send(m); ${committing} await tx.commit(); } catch (error) { if (${isOpen}) await undo(tx); throw error; }
    }`;
  const MARKS = [
    [`phases.set(id, 'open');`, `phases.set(id, 'committing');`, `phases.get(id) === 'open'`],
    ['phases.set(id, tx);', 'phases.delete(id);', 'phases.get(id)'],
    ['phases.set(id, tx);', 'phases.delete(id);', 'phases.has(id)'],
    ['const tried = [false];', 'tried[0] = true;', '!tried[0]'],
  ] as const;

  itLeavesAlone(program, [
    ...MARKS.map((mark) => [...mark]),
    ['const end = new AbortController();', 'end.abort();', '!end.signal.aborted'],
  ]);
  itReports(
    'no-abort-after-commit',
    program,
    MARKS.map(([begun, , isOpen]) => [begun, '', isOpen]),
  );
});

describe('a Map in which another function may change the mark meanwhile', () => {
  itReports(
    'no-abort-after-commit',
    (isOver, change) => `${KAFKAJS}
      const jobs = new Map();
      export function cancel(id) { ${change} }
      export async function run(id, m) {
        jobs.set(id, 'running');
        await library.idle();
        if (!(${isOver})) return;
        const tx = await producer.transaction();
        try { await tx.send(m); await tx.commit(); } catch (error) { await undo(tx); throw error; }
      }`,
    [
      ['!jobs.has(id)', 'jobs.delete(id);'],
      ['!jobs.get(id)', 'jobs.clear();'],
    ],
  );
});
