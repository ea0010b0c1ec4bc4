import { describe } from 'vitest';
import { CONFLUENT, itLeavesAlone, itReports, KAFKAJS, PLATFORMATIC } from './variations.js';

describe('a table of what to do about each type of error', () => {
  const program = (table: string, action: string): string => `${KAFKAJS}
    const ACTIONS = ${table};
    export async function run(m) {
      try { await write(m); } catch (e) { if (${action} === 'exit') process.exit(1); throw e; }
    }`;

  itReports('no-dead-error-check', program, [
    ["{ PRODUCER_FENCED: 'exit', INVALID_PRODUCER_EPOCH: 'exit' }", 'ACTIONS[e.type]'],
    ["new Map([['PRODUCER_FENCED', 'exit']])", 'ACTIONS.get(e.type)'],
  ]);
  itLeavesAlone(program, [
    ["{ INVALID_PRODUCER_EPOCH: 'exit' }", 'ACTIONS[e.type]'],
    // A table may be for the errors of others, too.
    ["{ OFFSET_OUT_OF_RANGE: 'exit', ECONNRESET: 'retry' }", 'ACTIONS[e.type]'],
    ["{ PRODUCER_FENCED: 'exit' }", 'ACTIONS[classify(e)]'],
  ]);
});

describe('the errors inside of one, gathered by a recursion', () => {
  const program = (all: string, field: string): string => `${PLATFORMATIC}
    function listed(error, out = []) {
      out.push(error);
      for (const inner of error.errors ?? []) listed(inner, out);
      return out;
    }
    function* yielded(error) {
      yield error;
      for (const inner of error.errors ?? []) yield* yielded(inner);
    }
    export async function run(messages) {
      const tx = await producer.beginTransaction();
      try { await tx.send({ messages }); } catch (e) {
        if (${all}.some((one) => one.${field} === 'PRODUCER_FENCED')) await producer.close();
        else await undo(tx);
        throw e;
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    ['listed(e)', 'apiId'],
    ['[...yielded(e)]', 'apiId'],
  ]);
  itReports('no-dead-error-check', program, [
    ['[e]', 'apiId'],
    ['listed(e)', 'type'],
  ]);
});

describe("a table whose keys are the client's constants", () => {
  const program = (code: string): string => `${CONFLUENT}
    const ACTIONS = { [ErrorCodes.${code}]: 'again' };
    export async function run(m) {
      const tx = await producer.transaction();
      try {
        try { await tx.send(m); } catch (e) { if (ACTIONS[e.code] !== 'again') throw e; await tx.send(m); }
      } catch (e) { await undo(tx); throw e; }
      await tx.commit();
    }`;

  itReports('no-transactional-send-retry', program, [['ERR__MSG_TIMED_OUT']]);
  itLeavesAlone(program, [['ERR__QUEUE_FULL']]);
});

describe('a verdict that is a number', () => {
  const program = (verdict: string, isWorthIt: string): string => `${KAFKAJS}
    async function sent(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (e) { await undo(tx); throw e; }
      return tx;
    }
    export async function run(m) {
      for (let i = 0; ; i++) {
        let tx;
        try { tx = await sent(m); } catch (e) {
          const isLate = e instanceof KafkaJSNumberOfRetriesExceeded;
          ${verdict}
          if (i < 3 && ${isWorthIt}) continue;
          throw e;
        }
        return tx.commit();
      }
    }`;
  const FLAGS = 'let flags = 1; if (isLate) flags |= 2;';

  itLeavesAlone(program, [
    [FLAGS, 'flags & 2'],
    ['const budget = { left: isLate ? 3 : 0 };', 'budget.left-- > 0'],
  ]);
  itReports('no-futile-retry', program, [
    [FLAGS, 'flags & (1 | 2)'],
    ['const budget = { left: isLate ? 3 : 1 };', 'budget.left-- > 0'],
  ]);
});
