import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a field with a fallback', () => {
  const program = (handling: string): string => `${KAFKAJS}
    export async function run(messages, o, done) {
      try {
        await write(messages);
      } catch (e) {
        ${handling}
      }
    }`;

  itLeavesAlone(program, [
    ['o.status(e.statusCode || 500).end();'],
    ['o.status(e.status ?? 500).end();'],
    ['console.error(e.response?.data || e.message); throw e;'],
    ['console.error(e.originalError || e); throw e;'],
    ["throw new Error(e.reason || 'failed', { cause: e });"],
    ['const { status = 500 } = e; o.status(status).end();'],
  ]);
});

describe('a field that is converted or has a default', () => {
  const program = (handling: string): string => `${KAFKAJS}
    export async function run(messages, o, done) {
      try {
        await write(messages);
      } catch (e) {
        ${handling}
      }
    }`;

  itLeavesAlone(program, [
    ["if (String(e.code) === '47') await producer.disconnect(); throw e;"],
    ["if (e.constructor.name === 'KafkaJSProtocolError') await producer.disconnect(); throw e;"],
    ['const { retriable = false } = e; if (retriable === false) throw e; await producer.disconnect();'],
    ["const { type = 'NONE' } = e; if (type === 'NONE') await producer.disconnect(); throw e;"],
    ['const { fatal = true } = e; if (fatal) throw e;'],
  ]);

  itReports('no-dead-error-check', program, [
    ["if (String(e.type) === 'PRODUCER_FENCED') await producer.disconnect(); throw e;"],
    ['if (Number(e.code) === 90) await producer.disconnect(); throw e;'],
    ["if (Object.is(e.type, 'PRODUCER_FENCED')) await producer.disconnect(); throw e;"],
    ["if (['PRODUCER_FENCED'].indexOf(e.type) !== -1) await producer.disconnect(); throw e;"],
    ["if (['PRODUCER_FENCED'].some((t) => t === e.type)) await producer.disconnect(); throw e;"],
    ["if ((e.type ?? '') === 'PRODUCER_FENCED') await producer.disconnect(); throw e;"],
    ['if (e.type === 47) await producer.disconnect(); throw e;'],
  ]);

  itReports('require-application-recoverable-path', program, [
    ["if (e.constructor.name === 'KafkaJSProtocolError') throw e;"],
  ]);
});

describe("a retry of other libraries' errors", () => {
  const program = (handling: string, head = ''): string => `${KAFKAJS}
    export async function run(messages, o) {
      for (${head}) {
        try {
          await write(messages);
          return;
        } catch (e) {
          ${handling}
        }
      }
      throw new Error('x');
    }`;

  itLeavesAlone(program, [
    ['await library.quietly(() => producer.disconnect()); throw e;', ';;'],
    ['if (e.constructor !== RangeError) throw e;', 'let n = 0; n < 3; n++'],
    ["if (!Object.hasOwn(e, 'sqlState')) throw e;", 'let n = 0; n < 3; n++'],
    ["if (!e.name.startsWith('Sequelize')) throw e;", 'let n = 0; n < 3; n++'],
    ['if (!/^Mongo/.test(e.constructor.name)) throw e;', 'let n = 0; n < 3; n++'],
    ['if (!(e.status >= 500)) throw e;', 'let n = 0; n < 3; n++'],
  ]);

  itReports('no-futile-retry', program, [
    ['await sleep(5);', 'const d of [1, 2, 3]'],
    ['await producer.connect();', 'let n = 0; n < 3; n++'],
  ]);
});

describe('a test that errors out of view come to', () => {
  const program = (type: string, sending = ''): string => `${KAFKAJS}
    export async function run(rows, work) {
      const tx = await producer.transaction();
      try {
        ${sending}
      } catch (e) {
        if (e.type === ${type}) console.warn('another instance');
        await undo(tx);
        throw e;
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [["'REQUEST_TIMED_OUT'", 'await tx.send(rows); await work(tx);']]);

  itReports('no-dead-error-check', program, [
    ["'PRODUCER_FENCED'", 'await tx.send(rows); await work(tx);'],
    [
      "'PRODUCER_FENCED'",
      'const sends = []; for (const row of rows) sends.push(tx.send(row)); await Promise.all(sends);',
    ],
  ]);
});
