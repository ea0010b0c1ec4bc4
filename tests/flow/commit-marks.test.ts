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
