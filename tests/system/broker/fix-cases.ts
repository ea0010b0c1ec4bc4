// Services with the mistakes for which the rules about retries, aborts and swallowed errors offer a change.

import type { ClientId } from '../../../src/clients/index.ts';
import { DIALECTS } from '../../harness/runner/programs.ts';

export interface FixCase {
  readonly rule: string;
  readonly name: string;
  readonly profile: ClientId;
  readonly code: string;
  /** Adds the code that calls it from outside, which is not linted. */
  readonly withCaller?: (code: string) => string;
}

/** How a client connects, begins and closes. */
const CALLS = {
  kafkajs: { connect: 'await producer.connect();', begin: 'transaction', close: 'disconnect' },
  confluent: { connect: 'await producer.connect();', begin: 'transaction', close: 'disconnect' },
  platformatic: { connect: '', begin: 'beginTransaction', close: 'close' },
} as const;

const ABORT = 'await transaction.abort().catch((abortError) => console.error(abortError));';
const COMMIT = 'await transaction.commit();';

function dialectOf(profile: keyof typeof CALLS) {
  const { connect, begin, close } = CALLS[profile];
  const send = `await ${DIALECTS[profile].send};`;
  const head = `${DIALECTS[profile].head.replace(/^const consumer = .*$/m, '')}\nlet producer = createProducer();\n${connect}`;
  const replace = `await producer.${close}().catch((closeError) => console.error(closeError));\nproducer = createProducer();\n${connect}`;
  const start = `const transaction = await producer.${begin}();`;
  /** A service whose `publish` calls `write(value)`, and handles its error. */
  const service = (write: string, handler: string): string => `${head}
async function write(value) {
${write}
}
export async function publish(value) {
  try {
    await write(value);
  } catch (error) {
    ${handler}
    return { error };
  }
}`;
  return {
    send,
    head,
    replace,
    start,
    /** A transaction that aborts and rethrows if `body` fails. */
    transaction: (body: string): string =>
      `${start}\ntry {\n${body}\n} catch (error) {\n${ABORT}\nthrow error;\n}\n${COMMIT}`,
    retryLoop: `for (let left = 2; ; left -= 1) {\ntry {\n${send}\nbreak;\n} catch (error) {\nif (left === 0) throw error;\n}\n}`,
    resend: `try {\n${send}\n} catch (error) {\n${send}\n}`,
    swallowing: `${start}\ntry {\n${send}\n} catch (error) {\nconsole.error(error);\nawait transaction.abort();\nreturn;\n}\n${COMMIT}`,
    keeping: (write: string): string => service(write, ''),
    replacing: (write: string): string => service(write, replace),
    exiting: (write: string): string => service(write, 'process.exit(1);'),
    /** A service that rethrows to unknown callers. By default it replaces its producer first. */
    relaying: (write: string, handler = replace): string =>
      service(write, handler).replace('return { error };', 'throw error;'),
    /** A service whose callers are unknown, and keep the producer. */
    exporting: (write: string): string => `${head}\nexport async function publish(value) {\n${write}\n}`,
  };
}

const kafkajs = dialectOf('kafkajs');
const confluent = dialectOf('confluent');
const platformatic = dialectOf('platformatic');

const rdkafkaCall = (method: string, args = ''): string =>
  `await promisify(producer.${method}.bind(producer))(${args});`;
const RDKAFKA_SEND = `${DIALECTS.rdkafka.send.replace('transaction', 'producer')};`;

/** A node-rdkafka service that exits after an error. `work` runs in a transaction. */
const rdkafka = (work: string): string => `import { promisify } from 'node:util';
${DIALECTS.rdkafka.head.replace(/^const consumer = .*$/m, '')}
const producer = createProducer();
${rdkafkaCall('connect', '{}')}
${rdkafkaCall('initTransactions')}
async function write(value) {
${rdkafkaCall('beginTransaction')}
${work}
}
export async function publish(value) {
  try {
    await write(value);
  } catch (error) {
    process.exit(1);
    return { error };
  }
}`;

/**
 * A module that gets its producer from a caller, who does what the suggestion asks: replace it after an
 * error.
 */
const borrowing = (write: string): Pick<FixCase, 'code' | 'withCaller'> => ({
  code: `/** @param {import('kafkajs').Producer} producer */\nexport async function write(producer, value) {\n${write}\n}`,
  withCaller: (code) =>
    `${kafkajs.replacing('await write(producer, value);').replaceAll('write(value)', 'call(value)')}\n${code}`,
});

/** A kafkajs pipeline whose `charge` swallows errors. `handler` gets those that leave it. */
const pipeline = (handler: string): string => `${kafkajs.head}
async function forward({ topic, partition, message }) {
  ${kafkajs.transaction(`await transaction.send({ topic: 'payments', messages: [{ key: message.key, value: message.value }] });
  await transaction.sendOffsets({
    consumerGroupId: 'payments',
    topics: [{ topic, partitions: [{ partition, offset: (BigInt(message.offset) + 1n).toString() }] }],
  });`)}
}
async function charge(payload) {
  try {
    await forward(payload);
  } catch (error) {
    console.error(error);
  }
}
export async function run() {
  const consumer = kafka.consumer({ groupId: 'payments' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1));
  await consumer.run({
    autoCommit: false,
    async eachMessage(payload) {
      try {
        await charge(payload);
      } catch (error) {
        ${handler}
        throw error;
      }
    },
  });
}`;

type Cases = readonly (readonly [
  name: string,
  profile: ClientId,
  code: string | Pick<FixCase, 'code' | 'withCaller'>,
])[];

const casesOf = (rule: string, cases: Cases): FixCase[] =>
  cases.map(([name, profile, code]) => ({
    rule,
    name,
    profile,
    ...(typeof code === 'string' ? { code } : code),
  }));

const twice = (call: string): string => `try {\n${call}\n} catch {\n${call}\n}`;
const abortLoop = `for (let left = 3; left > 0; left -= 1) {\ntry {\nawait transaction.abort();\nbreak;\n} catch (abortError) {\nconsole.error(abortError);\n}\n}`;
const abortableCheck = (test: string): string =>
  `try {\nawait transaction.abort();\n} catch (abortError) {\nif (${test}) console.error('Abort again');\nconsole.error(abortError);\n}`;
const aborting = ({ start, send }: typeof kafkajs, abort: string): string =>
  `${start}\ntry {\n${send}\n} catch (error) {\n${abort}\nthrow error;\n}\n${COMMIT}`;
const commitInTry = (handler: string, { start, send } = kafkajs): string =>
  `${start}\ntry {\n${send}\n${COMMIT}\n} catch (error) {\n${handler}\n}`;
const LOG_AND_ABORT = 'console.error(error);\nawait transaction.abort();';
const ABORT_AND_THROW = `${ABORT}\nthrow error;`;
/** A node-rdkafka service that keeps its producer, so that a missing abort shows. */
const keepingRdkafka = (work: string): string => rdkafka(work).replace('process.exit(1);', '');

/** A module whose producer is of unknown origin. */
const untyped = (dialect: typeof kafkajs): Pick<FixCase, 'code' | 'withCaller'> => ({
  code: `export async function write(producer, value) {\n${commitInTry(ABORT_AND_THROW)}\n}`,
  withCaller: (code) => `${dialect.exporting('await write(producer, value);')}\n${code}`,
});

/** Sends the value and two more records from a `map`, which `around` gets. */
const mapping = ({ replacing, transaction, send }: typeof kafkajs, around: string): string =>
  replacing(
    `const values = ['first-' + value, 'second-' + value, value];\n${transaction(`${around}(values.map(async (value) => {\n${send}\n}));`)}`,
  );

/** Replaces the producer only after it was fenced. */
const fencing = (before: string): string =>
  `${kafkajs.start}\ntry {\n${before}${kafkajs.send}\n${COMMIT}\n} catch (error) {\nif (transaction.isActive()) ${ABORT}\nconsole.error(error);\nif (error.type === 'INVALID_PRODUCER_EPOCH') {\n${kafkajs.replace}\nthrow error;\n}\n}`;

/** The send and the commit in a `try`, and the abort in its `catch`, with a producer that is kept. */
const MANUAL_CONSUMER = pipeline('')
  .replace('await charge(payload);', 'await forward(payload);')
  .replace(/async function charge[^]*?\n\}\n/, '')
  .replace(
    `} catch (error) {\n${ABORT}\nthrow error;\n}\n${COMMIT}`,
    `${COMMIT}\nawait notify(message);\n} catch (error) {\nawait transaction.abort();\nthrow error;\n}`,
  )
  .replace('async function forward', 'const notify = globalThis.notify ?? (() => {});\n$&');

// prettier-ignore
export const FIX_CASES: readonly FixCase[] = [
  ...casesOf('no-transactional-send-retry', [
    ['a loop, and a new producer', 'kafkajs', kafkajs.replacing(kafkajs.transaction(kafkajs.retryLoop))],
    ['a do-while', 'kafkajs', kafkajs.replacing(kafkajs.transaction(`let failure;\nlet left = 3;\ndo {\nfailure = ${kafkajs.send.slice(0, -1)}.then(() => null, (error) => error);\n} while (failure && --left > 0);\nif (failure) throw failure;`))],
    ['a resend, and an exit', 'platformatic', platformatic.exiting(platformatic.transaction(platformatic.resend))],
    ['a loop', 'confluent', confluent.keeping(confluent.transaction(confluent.retryLoop))],
    ['a resend that cannot run, beside other work', 'confluent', confluent.exiting(confluent.transaction(`try {\nstructuredClone(value);\n${confluent.send}\n} catch (error) {\nif (!error.retriable) throw error;\n${confluent.send}\n}`))],
    ['a handler that only resends and logs', 'confluent', confluent.exiting(confluent.transaction(`try {\n${confluent.send}\n} catch (error) {\nif (error.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) ${confluent.send}\nelse console.error(error);\n}`))],
    ['a resend after a refusal', 'kafkajs', kafkajs.exiting(kafkajs.transaction(`try {\n${kafkajs.send}\n} catch (error) {\nif (error.type !== 'TOPIC_AUTHORIZATION_FAILED') throw error;\n${kafkajs.send}\n}`))],
    ['a resend, for unknown callers', 'confluent', confluent.exporting(confluent.transaction(confluent.resend))],
    ['a handler with only a resend that cannot run', 'kafkajs', kafkajs.exiting(kafkajs.transaction(`try {\n${kafkajs.send}\n} catch (error) {\nif (error.type === 'REQUEST_TIMED_OUT') ${kafkajs.send}\n}`))],
    ["a loop on the caller's producer", 'kafkajs', borrowing(kafkajs.transaction(kafkajs.retryLoop))],
    ["a resend on the caller's producer", 'kafkajs', borrowing(kafkajs.transaction(kafkajs.resend))],
  ]),
  ...casesOf('no-abortable-handling-around-abort', [
    ['a check', 'platformatic', platformatic.replacing(aborting(platformatic, abortableCheck("abortError.findBy('apiId', 'TRANSACTION_ABORTABLE')")))],
    ['a check with a comment', 'confluent', confluent.keeping(aborting(confluent, abortableCheck('abortError.abortable /* KIP-890 */')))],
    ['a handler with only a check', 'kafkajs', `${kafkajs.replacing(aborting(kafkajs, 'await rollBack(transaction).catch((abortError) => console.error(abortError));'))}\nasync function rollBack(transaction) {\ntry {\nawait transaction.abort();\n} catch (error) {\nif (error.name === 'TransactionAbortableException') await transaction.abort();\n}\n}`],
    ['a check', 'rdkafka', rdkafka(`try {\n${RDKAFKA_SEND}\n${rdkafkaCall('commitTransaction')}\n} catch (error) {\nif (!error.isTxnRequiresAbort) throw error;\n${abortableCheck('abortError.abortable').replace('await transaction.abort();', rdkafkaCall('abortTransaction'))}\nthrow error;\n}`)],
    ['a second abort', 'kafkajs', kafkajs.replacing(aborting(kafkajs, `try {\nawait transaction.abort();\n} catch {\nawait transaction.abort();\n}`))],
    ['a second abort with a comment', 'kafkajs', kafkajs.replacing(aborting(kafkajs, `try {\nawait transaction.abort();\n} catch {\n// KIP-890\nawait transaction.abort();\n}`))],
    ['a loop until the transaction has ended', 'platformatic', platformatic.replacing(aborting(platformatic, `for (let left = 3; left > 0 && !transaction.completed; left -= 1) ${ABORT}`))],
    ['a second abort after a wait', 'kafkajs', kafkajs.replacing(aborting(kafkajs, 'await transaction.abort().catch(() => new Promise((resolve) => setTimeout(resolve, 10)).then(() => transaction.abort())).catch(console.error);'))],
    ['a second abort before an exit', 'platformatic', platformatic.exporting(aborting(platformatic, 'await transaction.abort().catch(() => transaction.abort()).catch(console.error);\nprocess.exit(1);'))],
    ['a loop in a handler', 'kafkajs', kafkajs.keeping(aborting(kafkajs, abortLoop))],
    ["a loop on the caller's transaction", 'kafkajs', {
      code: `/** @param {import('kafkajs').Transaction} transaction */\nexport async function rollBack(transaction) {\n${abortLoop}\n}`,
      withCaller: (code) => `${kafkajs.replacing(aborting(kafkajs, 'await rollBack(transaction).catch((abortError) => console.error(abortError));'))}\n${code}`,
    }],
    ['a loop in a function', 'kafkajs', `${kafkajs.keeping(aborting(kafkajs, 'await rollBack(transaction).catch((abortError) => console.error(abortError));'))}\nasync function rollBack(transaction) {\n${abortLoop}\n}`],
  ]),
  ...casesOf('require-application-recoverable-path', [
    ['a handler that logs', 'kafkajs', kafkajs.replacing(kafkajs.swallowing)],
    ['a handler that logs', 'confluent', confluent.keeping(confluent.transaction(confluent.send).replace(COMMIT, `try {\n${COMMIT}\n} catch (error) {\nconsole.error(error);\n}`))],
    ['a handler that logs', 'rdkafka', rdkafka(`${RDKAFKA_SEND}\ntry {\n${rdkafkaCall('commitTransaction')}\n} catch (error) {\nconsole.error(error);\n}`)],
    ['an empty handler', 'platformatic', platformatic.keeping(platformatic.transaction(platformatic.send).replace(COMMIT, 'await transaction.commit().catch(() => {});'))],
    ['a handler that logs, for unknown callers', 'kafkajs', kafkajs.relaying(kafkajs.swallowing)],
    ['an empty handler, for unknown callers', 'kafkajs', kafkajs.relaying(kafkajs.transaction(kafkajs.send).replace(COMMIT, 'await transaction.commit().catch(() => {});'))],
    ['a whole handler, for unknown callers', 'kafkajs', kafkajs.relaying(commitInTry(LOG_AND_ABORT))],
    ['a whole handler', 'confluent', confluent.relaying(commitInTry(LOG_AND_ABORT, confluent), '')],
    ['eachMessage', 'kafkajs', pipeline('')],
    ['a branch for connection errors', 'kafkajs', kafkajs.relaying(kafkajs.transaction(kafkajs.send), `if (error.name === 'KafkaJSConnectionError') {\n${kafkajs.replace}\n}`)],
    ['a branch for fencing', 'kafkajs', kafkajs.exporting(fencing(''))],
    ['a branch for fencing, around other code', 'kafkajs', kafkajs.exporting(fencing('globalThis.validate?.(value);\n'))],
    ['a promise that is returned without await', 'kafkajs', kafkajs.relaying(kafkajs.transaction(kafkajs.send)).replace('await write(value);', 'return write(value);')],
    ['the shape of the manual, in a consumer', 'kafkajs', MANUAL_CONSUMER.replace('await notify(message);\n', '').replace('abort();\nthrow error;', 'abort();')],
    ['eachMessage, and an exit', 'kafkajs', pipeline('process.exit(1);')],
    ['a function with a callback', 'platformatic', {
      code: `${platformatic.head}\nexport async function save(value, done) {\n${platformatic.transaction(platformatic.send).replace(COMMIT, 'transaction.commit((error) => {\nif (error) console.error(error);\ndone(null);\n});')}\n}`,
      withCaller: (code) => `${code}\nexport const publish = (value) => new Promise((resolve, reject) => save(value, (error) => resolve({ error })).catch(reject));`,
    }],
    ['a function with a callback', 'rdkafka', {
      code: keepingRdkafka(`${RDKAFKA_SEND}\nawait new Promise((resolve, reject) => commit((error) => (error ? reject(error) : resolve())));`) + '\nfunction commit(done) {\nproducer.commitTransaction((error) => {\nif (error) console.error(error);\ndone();\n});\n}',
    }],
    ['a script', 'kafkajs', {
      code: `${kafkajs.head.replace(CALLS.kafkajs.connect, '')}\nasync function main() {\n${CALLS.kafkajs.connect}\nconst value = process.argv[2];\n${kafkajs.transaction(kafkajs.send)}\n}\nmain().catch((error) => {\nconsole.error(error);\n});`,
      // Each record is a run of the script, after its import.
      withCaller: (code) => `${code.replace('\nmain(', '\nawait main(').replace('\n', '\nexport async function publish(value) {\nconst process = { argv: [0, 1, value] };\n')}\nreturn { error: process.exitCode };\n}`,
    }],
  ]),
  ...casesOf('no-abort-after-commit', [
    ['a commit in the try', 'kafkajs', kafkajs.exporting(commitInTry('await transaction.abort();\nthrow error;'))],
    ['a commit in the try, and another error', 'kafkajs', kafkajs.exporting(commitInTry(`await transaction.abort();\nthrow new Error('Not published', { cause: error });`))],
    ['a flag that is read later', 'kafkajs', kafkajs.exporting(`${kafkajs.start}\nlet isDone = false;\ntry {\n${kafkajs.send}\n${COMMIT}\nisDone = true;\n} finally {\nif (!isDone) await transaction.abort();\n}\nconsole.info(isDone);`)],
    ['a handler that falls through', 'kafkajs', kafkajs.exporting(commitInTry('await transaction.abort().catch(() => {});'))],
    ['an abort in a helper', 'kafkajs', `${kafkajs.exporting(commitInTry('console.error(error);\nawait undo(transaction);\nthrow error;'))}\nasync function undo(transaction) {\nawait transaction.abort();\n}`],
    ['a handler that parks the value', 'kafkajs', {
      code: kafkajs.relaying(commitInTry('await transaction.abort();\nawait park(value);')),
      withCaller: (code) => `${code}\nasync function park() {}`,
    }],
    ['a handler that closes a fenced producer', 'kafkajs', kafkajs.exporting(commitInTry(`${ABORT}\nif ((error.cause ?? error).type === 'INVALID_PRODUCER_EPOCH') {\n${kafkajs.replace}\n}\nthrow error;`))],
    ['a whole handler, for unknown callers', 'kafkajs', kafkajs.relaying(commitInTry(LOG_AND_ABORT))],
  ]),
];

/**
 * A service for each change of control flow, on a client built on librdkafka. Each exits after an error. The
 * removal of a second abort does not apply, since librdkafka can resume an abort.
 */
function listedChanges(profile: 'confluent' | 'rdkafka'): FixCase[] {
  const isConfluent = profile === 'confluent';
  const service = isConfluent
    ? (work: string) => confluent.exiting(`${confluent.start}\n${work}`)
    : (work: string) => rdkafka(`const payload = Buffer.from(value);\n${work}`);
  const [send, commit, abort, close] = isConfluent
    ? [confluent.send, COMMIT, 'await transaction.abort();', 'await producer.disconnect();']
    : [
        RDKAFKA_SEND.replace('Buffer.from(value)', 'payload'),
        rdkafkaCall('commitTransaction'),
        rdkafkaCall('abortTransaction'),
        'producer.disconnect();',
      ];
  // The retry of a synchronous `produce` may be for a full queue, so it has no autofix.
  const awaitedSend = isConfluent ? send : rdkafkaCall('produce', "'orders', null, payload, 'key', null");
  const attempt = (body: string, handler: string, name = 'error'): string =>
    `try {\n${body}\n} catch (${name}) {\n${handler}\n}`;
  // node-rdkafka reports a refused record at the commit.
  const transaction = (work: string, rollBack: string): string =>
    isConfluent
      ? `${attempt(work, `${rollBack}\nthrow error;`)}\n${commit}`
      : attempt(`${work}\n${commit}`, `if (error.isTxnRequiresAbort) {\n${rollBack}\n}\nthrow error;`);
  const abortOr = (handler: string): string => attempt(abort, handler, 'abortError');
  const log = 'console.error(abortError);';
  const codes = isConfluent ? 'KafkaJS.ErrorCodes' : 'kafka.CODES.ERRORS';
  const fenced = `error.code === ${codes}.ERR__FENCED`;
  // prettier-ignore
  const cases = [
    ['remove a branch', 'no-abortable-handling-around-abort', transaction(send, abortOr(`if (abortError.name === 'TransactionAbortableException') console.warn('Abortable');\n${log}`))],
    ['remove a resend', 'no-transactional-send-retry', `${attempt(attempt(awaitedSend, `if (error.code !== ${codes}.ERR__MSG_TIMED_OUT) throw error;\n${awaitedSend}`), `${abortOr(log)}\nthrow error;`)}\n${commit}`],
    ['guard an abort', 'no-unguarded-abort', transaction(send, abort)],
    ['make a branch the default', 'require-application-recoverable-path', `${send}\n${attempt(commit, `console.error(error);\nif (${fenced}) {\n${close}\nthrow error;\n}`)}`],
    ['add a rethrow', 'require-application-recoverable-path', `${send}\n${attempt(commit, 'console.error(error);')}`],
  ] as const;
  return cases.map(([name, rule, work]) => ({
    rule,
    name: `listed: ${name}`,
    profile,
    code: work.includes(awaitedSend)
      ? service(work).replace('kafka.Producer', 'kafka.HighLevelProducer')
      : service(work),
  }));
}

/** A resend behind a test that is never true with its client, in a service that keeps its producer. */
function deadResend(profile: keyof typeof CALLS, test: string): Cases[number] {
  const { keeping, transaction, send } = dialectOf(profile);
  const resend = `try {\n${send}\n} catch (error) {\nif (!(${test})) throw error;\n${send}\n}`;
  return ['listed: remove a dead resend', profile, keeping(transaction(resend))];
}

export const LISTED_CASES: readonly FixCase[] = [
  ...listedChanges('confluent'),
  ...listedChanges('rdkafka'),
  ...casesOf('no-transactional-send-retry', [
    deadResend('kafkajs', "error.type === 'REQUEST_TIMED_OUT'"),
    deadResend('platformatic', "error.code === 'REQUEST_TIMED_OUT'"),
  ]),
];

/** A resend that can happen, in a function with a caller. Its removal is an editor fix. */
export const CALLED_RESEND_CASES = LISTED_CASES.filter(({ name }) => name === 'listed: remove a resend');

/** Only the other removals are autofixes. */
export const AUTOFIX_CASES = LISTED_CASES.filter(
  (one) => one.name.startsWith('listed: remove') && !CALLED_RESEND_CASES.includes(one),
);

/** Mistakes for which every change could do harm. */
// prettier-ignore
export const WITHHELD_CASES: readonly FixCase[] = [
  ...casesOf('no-transactional-send-retry', [
    ["recursion without an abort on the caller's producer", 'kafkajs', borrowing(`async function send(transaction) {\ntry {\n${kafkajs.send}\n} catch (error) {\nawait send(transaction);\n}\n}\n${kafkajs.start}\nawait send(transaction);\n${COMMIT}`)],
  ]),
  ...casesOf('no-abortable-handling-around-abort', [
    ['a second abort', 'confluent', confluent.exiting(aborting(confluent, twice('await transaction.abort();')))],
    ['a second abort', 'rdkafka', rdkafka(`try {\n${RDKAFKA_SEND}\n} catch (error) {\n${twice(rdkafkaCall('abortTransaction'))}\nthrow error;\n}\n${rdkafkaCall('commitTransaction')}`)],
  ]),
  ...casesOf('require-application-recoverable-path', [
    ['a whole handler', 'kafkajs', kafkajs.keeping(commitInTry(LOG_AND_ABORT))],
    ['eachMessage, and a new producer', 'kafkajs', pipeline(kafkajs.replace)],
  ]),
  ...casesOf('no-abort-after-commit', [
    ['the shape of the manual, in a consumer', 'kafkajs', MANUAL_CONSUMER],
    ['a commit to resume', 'platformatic', platformatic.keeping(commitInTry(ABORT_AND_THROW, platformatic))],
    ['a commit to resume, on an unknown producer', 'kafkajs', untyped(kafkajs)],
    ['a commit to resume, on an unknown producer', 'confluent', untyped(confluent)],
  ]),
];

/** No fix edits librdkafka's abort after a commit, or a handler of the commit alone, or `allSettled`. */
// prettier-ignore
export const UNSUPPORTED_CASES: readonly FixCase[] = [
  ...casesOf('no-abort-after-commit', [
    ['a commit to resume', 'confluent', confluent.keeping(commitInTry(ABORT_AND_THROW, confluent))],
    ['a callback of the commit', 'rdkafka', keepingRdkafka(`${RDKAFKA_SEND}\nawait new Promise((resolve, reject) => producer.commitTransaction((error) => {\nif (!error) return resolve();\nproducer.abortTransaction(() => reject(error));\n}));`)],
    ['a commit to resume', 'rdkafka', keepingRdkafka(`try {\n${RDKAFKA_SEND}\n${rdkafkaCall('commitTransaction')}\n} catch (error) {\n${rdkafkaCall('abortTransaction')}\nthrow error;\n}`)],
    ['a whole handler', 'confluent', confluent.relaying(commitInTry(LOG_AND_ABORT, confluent))],
    ['a commit in a try of its own', 'kafkajs', kafkajs.replacing(kafkajs.transaction(kafkajs.send).replace(COMMIT, `try {\n${COMMIT}\n} catch (error) {\nawait transaction.abort();\nconsole.error(error);\nthrow error;\n}`))],
    ['a commit in a try of its own, and a close', 'kafkajs', kafkajs.replacing(kafkajs.transaction(kafkajs.send).replace(COMMIT, `try {\n${COMMIT}\n} catch (error) {\nawait transaction.abort();\nawait producer.disconnect();\nthrow error;\n}`))],
  ]),
  ...casesOf('no-commit-after-failed-send', [
    ['allSettled', 'platformatic', mapping(platformatic, 'await Promise.allSettled')],
  ]),
];

/** Parallel sends, which the suggestions send in turn. */
export const IN_TURN_CASES: readonly FixCase[] = [
  ...casesOf('no-floating-transaction-call', [['a dropped map', 'kafkajs', mapping(kafkajs, 'void ')]]),
];

/** The change that must not be offered. */
export const RETRY_ON_KEPT_PRODUCER = {
  withRetry: {
    rule: 'no-transactional-send-retry',
    name: 'a loop',
    profile: 'kafkajs',
    code: kafkajs.keeping(kafkajs.transaction(kafkajs.retryLoop)),
  },
  withoutRetry: kafkajs.keeping(kafkajs.transaction(kafkajs.send)),
} as const;
