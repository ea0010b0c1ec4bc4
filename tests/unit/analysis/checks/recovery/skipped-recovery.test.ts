import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { blocksUnder, MAIN_RULES_REFERENCE } from '../../../../harness/manual/rule-documents.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const PRELUDE = `${KAFKAJS}
let producer = make();
await producer.connect();
const isFenced = (error) => error.type === 'INVALID_PRODUCER_EPOCH';
async function renew() { const old = producer; producer = make(); await old.disconnect(); await producer.connect(); }
async function write(messages) { ${transaction()} }`;

const publisher = (handler: string, before = ''): string => `${PRELUDE}
let isBroken = false;
export async function publish(messages) {
  ${before}
  try { await write(messages); }
  catch (error) { ${HERE}
    ${handler}
    throw error;
  }
}`;

const job = (handler: string, before = ''): string => `import cron from 'node-cron';
${publisher(handler, before)}
cron.schedule('* * * * *', async () => publish(await load()));`;

const poller = (handler: string): string => `${PRELUDE}
export async function poll(store) {
  let failures = 0;
  try {
    for (;;) {
      try { await write(await store.next()); failures = 0; }
      catch (error) { ${HERE}
        ${handler}
      }
    }
  } finally { await producer.disconnect(); }
}`;

const RDKAFKA = `import Kafka from 'node-rdkafka';
let producer;
export function open(done) {
  producer = new Kafka.Producer({ 'transactional.id': 't' });
  producer.connect({}, (error) => (error ? done(error) : producer.initTransactions(done)));
}`;

const LISTED = 'if (isFenced(error)) await renew();';
const ALWAYS = 'await renew();';
const MANY_CASES = [29, 30, 31, 17, 18, 21, 35, 43, 53, 58].map((code) => `case ${code}:`).join(' ');

describe('an unknown error that skips the recovery', () => {
  itTellsApart(
    RULE,
    [
      twins('an if before a rethrow', publisher, LISTED, ALWAYS),
      twins(
        'an early rethrow',
        publisher,
        `if (!isFenced(error)) throw error; ${ALWAYS}`,
        `if (isFenced(error)) process.exit(1); ${ALWAYS}`,
      ),
      twins(
        'a long switch',
        (rest) =>
          publisher(
            `switch (error.code) { case 47: ${ALWAYS} break; ${MANY_CASES} process.exit(1); default: ${rest} }`,
          ),
        'console.error(error);',
        ALWAYS,
      ),
      twins(
        'a classifier',
        (rest) => `${publisher(`if (kindOf(error) === Kind.Fatal) ${ALWAYS}`)}
      enum Kind { Fatal, Other }
      function kindOf(error) { if (isFenced(error)) return Kind.Fatal; return Kind.${rest}; }`,
        'Other',
        'Fatal',
      ),
      twins(
        'a table of actions',
        (rest) => `${publisher(`if ((ACTIONS[error.type] ?? '${rest}') === 'renew') ${ALWAYS}`)}
      const ACTIONS = { INVALID_PRODUCER_EPOCH: 'renew' };`,
        'none',
        'renew',
      ),
      twins(
        'a test of the message',
        publisher,
        `if (/fenced|epoch/.test(error.message)) ${ALWAYS}`,
        `if (isFatal(error)) ${ALWAYS}`,
      ),
      twins(
        'a test for one class of the client',
        publisher,
        `if (error.name === 'KafkaJSConnectionError') ${ALWAYS}`,
        `if (error instanceof require('kafkajs').KafkaJSError) ${ALWAYS}`,
      ),
      twins(
        'unknown code that all errors reach',
        publisher,
        `await audit(error); ${LISTED}`,
        `${LISTED} else await audit(error);`,
      ),
      twins(
        'a flag that nothing reads',
        (reader) => publisher(`${LISTED} else isBroken = true;`) + reader,
        '',
        'export { isBroken };',
      ),
      twins(
        'a flag that all errors set',
        (handler) => `${publisher(handler)} export { isBroken };`,
        `isBroken = true; ${LISTED}`,
        `${LISTED} else isBroken = true;`,
      ),
      twins(
        'a recovery that a shutdown suspends',
        publisher,
        `if (isFenced(error) && !process.exitCode) ${ALWAYS}`,
        `${LISTED} else if (!process.exitCode) ${ALWAYS}`,
      ),
      twins(
        'a rejection handler',
        (handler) => `${PRELUDE}
      export const publish = (messages) => write(messages).catch(async (error) => { ${HERE}
        ${handler} throw error;
      });`,
        LISTED,
        ALWAYS,
      ),
      twins(
        'a producer that the next call finds',
        (operator) => `${KAFKAJS}
      let producer;
      export async function publish(messages) {
        producer ${operator} make();
        try { await producer.connect(); ${transaction()} }
        catch (error) { ${HERE}
          if (error.code === 47) producer = undefined;
          throw error;
        }
      }`,
        '??=',
        '=',
      ),
      twins(
        'the handler that swallows, not the clean-up that fencing reaches',
        (handler) => `${PRELUDE}
      export async function poll(store) {
        try {
          for (const messages of store.all) {
            const tx = await producer.transaction();
            await tx.send({ topic: 't', messages });
            try { await tx.commit(); } catch (error) { ${handler} } ${HERE}
          }
        } finally { if (store.isVerbose) console.info('stopping'); await producer.disconnect(); }
      }`,
        'if (isFenced(error)) throw error;',
        'throw error;',
      ),
      twins('a job, once', job, LISTED, ALWAYS),
      twins(
        'a caller that logs the error, once',
        (handler) => `${publisher(handler)}
      export const tryPublish = (messages) => publish(messages).catch((error) => console.error(error));`,
        LISTED,
        ALWAYS,
      ),
      [
        'an exit in a program that goes on',
        job('if (isFenced(error)) process.exit(1);'),
        publisher('if (isFenced(error)) process.exit(1);'),
      ],
      [
        'a close in a program that goes on',
        job('if (isFenced(error)) await producer.disconnect();'),
        publisher('if (isFenced(error)) await producer.disconnect();'),
      ],
      [
        'a rethrow that does not end the process',
        publisher(LISTED),
        `${publisher(LISTED).replace('export ', '')} await publish([]);`,
      ],
      twins(
        'a flag for the next call',
        (handler) => job(handler, `if (isBroken) { ${ALWAYS} isBroken = false; }`),
        'if (isFenced(error)) isBroken = true;',
        'if (isFenced(error)) process.exit(1); isBroken = true;',
      ),
      twins(
        'a poller that gives up',
        (handler) => poller(`${handler} if (++failures > 4) throw error;`),
        LISTED,
        ALWAYS,
      ),
      twins(
        'a poller that exits at its limit',
        (handler) => poller(`if (++failures > 4) process.exit(1); ${handler}`),
        LISTED,
        ALWAYS,
      ),
      twins(
        'a poller that exits at once only if fenced',
        poller,
        'if (isFenced(error) || ++failures > 4) process.exit(1);',
        `${LISTED} else throw error;`,
      ),
      twins(
        'a timer that exits at its limit',
        (handler) => `${PRELUDE}
      let failures = 0;
      async function tick() {
        try { await write(await load()); failures = 0; }
        catch (error) { ${HERE}
          failures += 1;
          if (failures > 4) process.exit(1);
          ${handler}
        }
        setTimeout(tick, 100);
      }
      setTimeout(tick, 100);`,
        LISTED,
        ALWAYS,
      ),
      twins(
        'an error callback',
        (test) => `${RDKAFKA}
      export function finish(done) {
        producer.commitTransaction((error) => { ${HERE}
          if (${test}) return producer.disconnect(() => open(() => done(error)));
          done(error);
        });
      }`,
        'error && error.code === Kafka.CODES.ERRORS.ERR__FENCED',
        'error',
      ),
      twins(
        'a function that error callbacks share, once',
        (test) => `${RDKAFKA}
      function fail(error, done) { ${HERE}
        if (${test}) return open(() => done(error));
        done(error);
      }
      export function touch(done) {
        producer.beginTransaction((error) => {
          if (error) return fail(error, done);
          producer.commitTransaction((error) => (error ? fail(error, done) : done()));
        });
      }`,
        'error.isTxnRequiresAbort || error.code === Kafka.CODES.ERRORS.ERR__FENCED',
        'error',
      ),
    ],
    ['no-dead-error-check'],
  );

  it('reports the example in the reference', () => {
    const examples = blocksUnder(MAIN_RULES_REFERENCE, 'A recovery that unknown errors skip');

    expect(examples.flatMap(({ code }) => lint(code, 'program.ts').map(({ rule }) => rule))).toEqual([RULE]);
  });

  it('accepts a rethrow that discards a local producer', () => {
    const code = `${KAFKAJS}
      export async function poll(store) {
        for (let producer = make(); ; ) {
          const messages = await store.next();
          try { await producer.connect(); ${transaction()} }
          catch (error) { if (error.code !== 47) throw error; producer = make(); }
        }
      }`;

    expect(lint(code, 'program.ts')).toEqual([]);
  });
});

describe('a skipped recovery in an imported file', () => {
  const reportsOn = (text: string, call = 'await publish(await load());'): string[][] => {
    const project = new TestProject({
      'publish.js': text,
      'job.js': `import cron from 'node-cron';
        import { publish } from './publish.js';
        cron.schedule('* * * * *', async () => { ${call} });`,
    });
    return [project.lint('publish.js'), project.lint('job.js')];
  };

  it('is reported there alone, whether the caller rethrows or logs', () => {
    expect(reportsOn(publisher(LISTED))).toEqual([[RULE], []]);
    expect(reportsOn(publisher(LISTED), 'await publish([]).catch(console.error);')).toEqual([[RULE], []]);
  });

  it('is reported at the call if only the caller shows that the program goes on', () => {
    expect(reportsOn(publisher('if (isFenced(error)) process.exit(1);'))).toEqual([[], [RULE]]);
  });

  it('is not reported if a failed abort of librdkafka replaces the producer', () => {
    const aborting = (onFailure: string): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
      const make = () => new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
      let producer = make();
      const renew = () => (producer = make()).connect();
      export async function publish(record) {
        await producer.transaction();
        try { await producer.send(record); }
        catch (error) {
          if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) await renew();
          else await producer.abort().catch(${onFailure});
          throw error;
        }
        await producer.commit().catch(() => process.exit(1));
      }`;

    expect(reportsOn(aborting('console.error'))).toEqual([[RULE], []]);
    expect(reportsOn(aborting('renew'))).toEqual([[], []]);
  });
});

describe('a consumer that replaces its producer and rethrows', () => {
  const consumer = (handler: string): string => `${PRELUDE}
    await kafka.consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message }) {
      try { ${transaction("await tx.send({ topic: 't', messages: [message] }); await tx.sendOffsets(after(message));")} }
      catch (error) { ${HERE}
        ${handler}
        throw error;
      }
    } });`;

  itTellsApart('no-replay-after-commit', [
    twins(
      'a close before the creation',
      consumer,
      'await producer.disconnect(); producer = make(); await producer.connect();',
      'process.exit(1);',
    ),
    twins('a close after the creation', consumer, ALWAYS, `${ALWAYS} process.exit(1);`),
  ]);
});
