/* A test of an error that is never true does not hide a main mistake. */
import { describe, expect, it } from 'vitest';
import { lint, rulesIn, messagesOf } from '../../../../harness/lint.ts';

const RESEND = 'no-transactional-send-retry';
const ABORT = 'no-abortable-handling-around-abort';
const RECOVER = 'require-application-recoverable-path';
const DEAD = 'no-dead-error-check';

const CLIENTS = {
  kafkajs: `import kafkajs from 'kafkajs';
const make = () => new kafkajs.Kafka({ brokers: [] }).producer({ transactionalId: 'ledger' });
const begin = () => producer.transaction();`,
  confluent: `import { KafkaJS } from '@confluentinc/kafka-javascript';
const make = () => new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'ledger' } });
const begin = () => producer.transaction();`,
  platformatic: `import { Producer } from '@platformatic/kafka';
const make = () => new Producer({ idempotent: true, transactionalId: 'ledger' });
const begin = () => producer.beginTransaction();`,
};

type Client = keyof typeof CLIENTS;

const program = (client: Client, work: string, handler = 'process.exit(1);'): string => `${CLIENTS[client]}
let producer = make();
export async function post(entry) {
  try {
    const transaction = await begin();
    ${work}
  } catch (failure) {
    ${handler}
  }
}`;

const reported = (code: string): string[] => rulesIn(code, 'ledger.js', 'recommended');
const messagesIn = (code: string): string[] =>
  lint(code, 'ledger.js', 'recommended').map(({ message }) => message);

const resending = (test: string, before = ''): string => `try {
      await transaction.send(entry);
    } catch (error) {
      ${before}
      if (!(${test})) throw error;
      await transaction.send(entry);
    }
    await transaction.commit();`;

const abortingAgain = (test: string): string => `await transaction.abort().catch((error) => {
      if (${test}) return transaction.abort();
      throw error;
    });`;

describe('a resend behind a test that is never true', () => {
  it.each<[Client, string]>([
    ['kafkajs', "error.type === 'NETWORK_EXCEPTION'"],
    ['kafkajs', "['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS'].includes(error.type)"],
    ['kafkajs', "error.type === 'REQUEST_TIMED_OUT' || error.code === 'ETIMEDOUT' || error.code === 7"],
    ['kafkajs', "error instanceof kafkajs.KafkaJSProtocolError && error.type === 'REQUEST_TIMED_OUT'"],
    ['kafkajs', "error.name === 'KafkaJSProtocolError' && error.retriable"],
    ['kafkajs', "error.name.includes('Timeout')"],
    ['kafkajs', '/TIMED_OUT/.test(error.type)'],
    ['kafkajs', 'error.isRetriable'],
    ['confluent', 'error.retriable && !error.fatal'],
    ['confluent', "error.retriable && error.type === 'REQUEST_TIMED_OUT'"],
    ['confluent', 'error.code === KafkaJS.ErrorCodes.ERR_TIMED_OUT'],
    ['platformatic', "error.name === 'TimeoutError'"],
  ])('is reported by the main rule alone: %s, %s', (client, test) => {
    expect(reported(program(client, resending(test)))).toEqual([RESEND]);
  });

  it('is to be removed, not corrected', () => {
    expect(messagesIn(program('kafkajs', resending("error.type === 'NETWORK_EXCEPTION'")))).toEqual([
      'This retry never runs, because no error from `send()` (line 9) matches its condition. Remove the retry instead of correcting the condition: if it ran, it could duplicate records.',
    ]);
  });

  it('is found where the same classifier is true for the errors of a commit', () => {
    const work = `const isSlow = (error) => error.type === 'REQUEST_TIMED_OUT';
    ${resending('isSlow(error)').replace('commit()', 'commit().catch((error) => { console.warn(isSlow(error) ? 1 : 2); throw error; })')}`;
    expect(reported(program('kafkajs', work))).toEqual([RESEND]);
  });

  it('keeps the usual message, and no advice to correct, if another alternative is true', () => {
    const test = "error.type === 'REQUEST_TIMED_OUT' || error.name === 'KafkaJSNumberOfRetriesExceeded'";
    expect(messagesIn(program('kafkajs', resending(test)))).toEqual([
      "This resends the records of `send()` (line 9) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate them. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
    ]);
  });

  it('does not silence a dead test that only chooses a log line', () => {
    const log = "if (error.type === 'PRODUCER_FENCED') console.warn('fenced');";
    expect(reported(program('kafkajs', resending('error.code === 7', log)))).toEqual([DEAD, RESEND]);
  });

  it('is not reported if the test is meant for the errors of other code', () => {
    const work = resending("error.code === 'ETIMEDOUT'").replace('try {', 'try { await fetch(entry.url);');
    expect(reported(program('kafkajs', work))).toEqual([]);
  });

  it('is not reported if the test is meant for a full queue', () => {
    expect(reported(program('confluent', resending("error.code === 'ERR__QUEUE_FULL'")))).toEqual([DEAD]);
  });

  it('gets no advice to correct the test when the main rule is off', () => {
    const off = `/* eslint kafka-transactions/${RESEND}: off */`;
    const code = off + program('kafkajs', resending("error.type === 'REQUEST_TIMED_OUT'"));
    const [report, ...others] = messagesOf(code, 'ledger.js', 'recommended');
    expect(others).toEqual([]);
    expect(report?.message).toBe(
      "kafkajs never sets `type` to 'REQUEST_TIMED_OUT' here. Remove the check instead of correcting it: the retry that it guards would be wrong.",
    );
    expect(report?.suggestions?.map(({ messageId }) => messageId) ?? []).not.toContain('askCause');
  });
});

describe('a second abort behind a test that is never true', () => {
  it.each<[Client, string]>([
    ['kafkajs', "error.name === 'KafkaJSTransactionAbortableError'"],
    ['confluent', 'error.txnRequiresAbort'],
    ['confluent', 'error.fatal'],
    ['platformatic', 'error.isAbortable'],
  ])('is reported by the main rule alone: %s, %s', (client, test) => {
    expect(reported(program(client, abortingAgain(test)))).toEqual([ABORT]);
  });

  it('is to be removed, not corrected', () => {
    expect(
      messagesOf(program('kafkajs', abortingAgain('error.isAbortable')), 'ledger.js').map(
        ({ messageId }) => messageId,
      ),
    ).toContain('neverTrue');
    expect(messagesIn(program('kafkajs', abortingAgain('error.isAbortable')))).toEqual([
      'This retry never runs, because no error from `abort()` (line 8) matches its condition. Remove the retry instead of correcting the condition: if it ran, the second abort would fail too.',
    ]);
  });

  it('is not reported if the test works for the errors of a send', () => {
    const work = `const twice = (call) => call().catch((error) => {
      if (error.cause?.name === 'KafkaJSRequestTimeoutError') return call();
      throw error;
    });
    await twice(() => transaction.send(entry));
    await twice(() => transaction.abort());`;
    expect(reported(program('kafkajs', work))).toEqual([RESEND]);
  });

  it('is only a dead test if correcting it would resume an abort that has timed out', () => {
    expect(reported(program('confluent', abortingAgain('error.retriable')))).toEqual([DEAD]);
  });
});

describe('a recovery behind a test that is never true', () => {
  const work = 'await transaction.send(entry);\nawait transaction.commit();';
  const recovering = (test: string): string => `if (${test}) producer = make();\nthrow failure;`;

  it.each<[Client, string]>([
    ['kafkajs', "failure.name.includes('Fenced')"],
    ['confluent', 'failure.isFatal'],
    ['platformatic', 'failure.producerFenced'],
    ['platformatic', "failure.apiId === 'PRODUCER_FENCED'"],
  ])('is reported as skipped: %s, %s', (client, test) => {
    expect(reported(program(client, work, recovering(test)))).toContain(RECOVER);
  });

  it('is to become the default', () => {
    const code = program(
      'kafkajs',
      'await transaction.commit();',
      recovering("failure.type === 'PRODUCER_FENCED'"),
    );
    expect(messagesIn(code)).toEqual([
      'This handler recovers only from the errors that it recognises, so any other error from `commit()` (line 8) can leave a broken producer in use. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
      "kafkajs never sets `type` to 'PRODUCER_FENCED' here, so this branch never runs. Remove the check and recover after every error, but never resend after a failed commit.",
    ]);
  });

  it('is only a dead test if every error is recovered from', () => {
    const handler =
      "if (failure.type === 'PRODUCER_FENCED') process.exit(1);\nproducer = make();\nthrow failure;";
    expect(messagesIn(program('kafkajs', work, handler))).toEqual([
      "kafkajs never sets `type` to 'PRODUCER_FENCED' here. Check for 'INVALID_PRODUCER_EPOCH'.",
    ]);
  });
});

it.each([
  [
    RESEND,
    `/** @param {import('kafkajs').Transaction} transaction */
    export async function add(transaction, record) {
      try {
        await transaction.send(record);
      } catch (error) {
        if (error.type === 'REQUEST_TIMED_OUT') return transaction.send(record);
        throw error;
      }
    }`,
  ],
  [
    ABORT,
    `/** @param {import('kafkajs').Transaction} transaction */
    export async function rollBack(transaction) {
      try {
        await transaction.abort();
      } catch (error) {
        if (error.isAbortable) return transaction.abort();
        throw error;
      }
    }`,
  ],
  [
    RECOVER,
    `import { Kafka } from 'kafkajs';

    const create = () => new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders-0' });
    let producer = create();

    export async function commit() {
      try {
        const transaction = await producer.transaction();
        await transaction.commit();
      } catch (error) {
        if (error.type === 'PRODUCER_FENCED') producer = create();
        throw error;
      }
    }`,
  ],
])('%s reports a kafkajs handler whose test is never true, and suggests a fix', (rule, code) => {
  const message = messagesOf(code, 'ledger.js').find(({ ruleId }) => ruleId?.endsWith(rule));

  expect(reported(code)).toEqual(rule === RECOVER ? [rule, DEAD] : [rule]);
  expect([message?.fix, message?.suggestions?.length]).toEqual([undefined, 1]);
});

describe('the removal of a retry that cannot run', () => {
  const fixed = (code: string): string | undefined => {
    const { fix } = messagesOf(code, 'ledger.js', 'recommended').find((report) => report.fix) ?? {};
    return fix && code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1]);
  };
  const workOf = (code = ''): string | undefined =>
    /await begin\(\);([^]*)\} catch \(failure\)/.exec(code)?.[1]?.replaceAll(/\s+/g, ' ').trim();
  const ONCE = 'await transaction.send(entry); await transaction.commit();';

  it.each<[Client, string]>([
    ['kafkajs', "error.type === 'REQUEST_TIMED_OUT'"],
    ['kafkajs', "error.type === 'REQUEST_TIMED_OUT' || error.code === 7"],
    ['kafkajs', "['REQUEST_TIMED_OUT', 'NETWORK_EXCEPTION'].includes(error.type)"],
    ['kafkajs', "error.name === 'KafkaJSProtocolError' && error.type === 'REQUEST_TIMED_OUT'"],
    ['confluent', 'error.retriable'],
    ['platformatic', "error.code === 'PLT_KFK_TIMEOUT'"],
  ])('is an autofix for a resend: %s, %s', (client, test) => {
    expect(workOf(fixed(program(client, resending(test))))).toBe(ONCE);
  });

  it('is an autofix for a loop of attempts', () => {
    const work = `for (let attempt = 1; ; attempt++) {
      try {
        await transaction.send(entry);
        break;
      } catch (error) {
        if (error.name !== 'KafkaJSRequestTimeoutError' || attempt === 3) throw error;
        metrics.count('resent');
      }
    }
    await transaction.commit();`;
    expect(workOf(fixed(program('kafkajs', work)))).toBe(ONCE);
  });

  it.each<Client>(['kafkajs', 'confluent'])('is an autofix for a second abort: %s', (client) => {
    expect(workOf(fixed(program(client, abortingAgain('error.isAbortable'))))).toBe(
      'await transaction.abort();',
    );
  });

  it('is no autofix if other code can throw into the handler', () => {
    const work = resending('error.retriable').replace('try {', 'try { await audit(entry);');
    const [report] = messagesOf(program('confluent', work), 'ledger.js', 'recommended');
    expect(report?.fix).toBeUndefined();
    expect(report?.suggestions?.map(({ messageId }) => messageId)).toEqual(['removeBranch']);
  });

  it('takes only the dead alternative if the retry also resumes an abort', () => {
    const code = program('confluent', abortingAgain('error.code === -185 || error.fatal'));
    expect(
      messagesOf(code, 'ledger.js', 'recommended').map(({ ruleId, suggestions = [] }) => [
        ruleId,
        ...suggestions.map(({ messageId }) => messageId),
      ]),
    ).toEqual([[`kafka-transactions/${DEAD}`, 'removeTest']]);
  });
});
