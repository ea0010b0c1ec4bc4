/* Repeated sends and aborts that depend on how the analysis tells records and errors apart. */
import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.js';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../../harness/client-preludes.js';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.js';

const RESEND = 'no-transactional-send-retry';
const UNGUARDED = ['no-unguarded-abort'];

const textsOf = (code: string, preset?: 'recommended'): string[] =>
  lint(code, 'program.ts', preset).map(({ message }) => message);
const fixesOf = (code: string) =>
  messagesOf(code, 'program.ts', 'recommended').flatMap(({ fix, suggestions = [] }) =>
    fix ? [fix] : ([...suggestions] as object[]),
  );

describe('one test for the errors of a commit and an abort', () => {
  const lastError = (keyword: string): string =>
    rdkafka(`
    const errorOf = (promise) => promise.then(() => undefined, (error) => error);
    export async function end() {
      let last = await errorOf(commit());
      ${keyword} (last?.isTxnRequiresAbort) last = await errorOf(abort()); ${HERE}
      if (last) throw last;
    }`);
  const endLoop = (handler: string, [commit, abort] = ['commit()', 'abort()']): string => `
    export async function end() {
      let isAborting = false;
      for (;;) { ${HERE}
        try { return await (isAborting ? ${abort} : ${commit}); }
        catch (error) { ${handler} isAborting = true; }
      }
    }`;
  const guarded = (name: string, program: (guard: string) => string) =>
    twins(name, program, '', 'isAborting ||');

  itTellsApart(
    'no-abortable-handling-around-abort',
    [
      twins('the condition of a loop', lastError, 'while', 'if'),
      guarded('a loop that also resumes after a timeout', (guard) =>
        rdkafka(
          endLoop(`if (error.isRetriable) continue; if (${guard} !error.isTxnRequiresAbort) throw error;`),
        ),
      ),
      guarded('a classifier', (guard) =>
        rdkafka(`const kindOf = (error) => error.isFatal ? 'fatal' : error.isTxnRequiresAbort ? 'abort' : 'other';
      ${endLoop(`if (${guard} kindOf(error) !== 'abort') throw error;`)}`),
      ),
      guarded('a list of codes', (guard) =>
        confluent(
          endLoop(`if (${guard} ![120].includes(error.code)) throw error;`, [
            'producer.commit()',
            'producer.abort()',
          ]),
        ),
      ),
      guarded(
        'a class of the Java client',
        (guard) => `import { producer, TransactionAbortableException } from './port';
      ${endLoop(`if (${guard} !(error instanceof TransactionAbortableException)) throw error;`, ['producer.commitTransaction()', 'producer.abortTransaction()'])}`,
      ),
      twins(
        'a callback that passes itself to the abort',
        (callback) =>
          rdkafka(`
      export function end(done) {
        producer.commitTransaction(function ended(error) {
          if (error?.isTxnRequiresAbort) return producer.abortTransaction(${callback}); ${HERE}
          done(error);
        });
      }`),
        'ended',
        '() => done(error)',
      ),
    ],
    UNGUARDED,
  );

  it('names the test, and offers no fix, because the commit needs it', () => {
    expect(textsOf(lastError('while'), 'recommended')).toMatchInlineSnapshot(`
      [
        "This repeats \`abort()\` (line 5) if the check on line 5 finds its error abortable, but a second abort cannot repair a failed one (KIP-1050). Catch the abort's error separately. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.",
      ]
    `);
    expect(fixesOf(lastError('while'))).toEqual([]);
  });

  it('reports a deliberate abort inside the try of a commit', () => {
    const code = rdkafka(`export async function publish(orders) {
      for (const order of orders) {
        await begin();
        try { if (order.isDryRun) await abort(); else await commit(); }
        catch (error) { if (!error.isTxnRequiresAbort) throw error; await abort(); }
      }
    }`);

    expect(textsOf(code, 'recommended')).toEqual([
      expect.stringContaining('Move the first abort out of this `try`.'),
    ]);
  });
});

describe('a flush that fails', () => {
  const produce = (value = 'order'): string => `producer.produce('orders', null, ${value});`;
  const flushing = (work: string): string =>
    rdkafka(`const flush = promisify(producer.flush.bind(producer));
    export async function publish(order, orders) {
      await begin();
      try {
        ${work}
      } catch (error) { await abort().catch(console.warn); throw error; }
      await commit();
    }`);
  const onTimeout = (action: string, test = 'error.code === Kafka.CODES.ERRORS.ERR__TIMED_OUT'): string =>
    flushing(`${produce()}
    try { await flush(500); } catch (error) {
      if (!(${test})) throw error;
      ${action} ${HERE}
    }`);
  const all = `for (const one of orders) ${produce('one')}`;
  const attempts = (first: string): string => `for (let attempt = 1; ; attempt++) { ${HERE}
    ${first} try { await flush(500); break; } catch (error) { if (attempt === 3) throw error; } }`;

  itTellsApart(RESEND, [
    twins('a produce after its timeout', onTimeout, produce(), 'await flush(5000);'),
    ...['error.code === -1', '/timed out/i.test(error.message)'].map((test) =>
      twins(`a produce if ${test}`, (action) => onTimeout(action, test), produce(), ''),
    ),
    twins('a loop around a batch and its flush', flushing, attempts(all), all + attempts('')),
    twins(
      'the second of two records',
      (value) =>
        flushing(`${produce('order.head')} ${produce('order.body')}
      await new Promise((resolve) => producer.flush(500, (error) => { if (error) ${produce(value)} resolve(); })); ${HERE}`),
      'order.body',
      'order.warning',
    ),
  ]);

  it.each([
    [
      'after each record',
      `for (const one of orders) { ${produce('one')} await flush(500).catch(console.warn); }`,
    ],
    [
      'before each record',
      `for (const one of orders) { await flush(500).catch(console.warn); ${produce('one')} }`,
    ],
    [
      'in a loop with an index',
      `for (let i = 0; i < orders.length; i++) { ${produce('orders[i]')} await flush(500).catch(console.warn); }`,
    ],
    [
      'in a loop that repeats one record on purpose',
      `for (let i = 0; i < 10; i++) { ${produce()} await flush(500).catch(console.warn); }`,
    ],
  ])('may be logged %s, because the commit waits for the queue', (_, work) => {
    expect(textsOf(flushing(work))).toEqual([]);
  });

  it('has its own message, and no fix', () => {
    expect(textsOf(onTimeout(produce()))).toMatchInlineSnapshot(`
      [
        "This produces the same records again after \`flush()\` (line 6) has timed out. They are still queued, so the transaction can commit them twice. After a timeout, repeat only the flush, and abort if it keeps failing.",
      ]
    `);
    expect(fixesOf(onTimeout(produce()))).toEqual([]);
  });

  it.each([produce(), 'console.warn(error);'])(
    'gets no autofix for %s behind a flag that its error lacks',
    (action) => {
      const code = flushing(
        `${produce()} try { await flush(500); } catch (error) { if (error.isRetriable) { ${action} } else throw error; }`,
      );

      expect(messagesOf(code, 'program.ts').map(({ fix }) => fix)).toEqual([undefined]);
    },
  );
});

const closing = (work: string, before = ''): string =>
  kafkajs(`
  export async function publish(work, queue) {
    ${before}
    try {
      const tx = await producer.transaction();
      ${work}
      await tx.commit();
    } finally { await producer.disconnect(); }
  }`);

describe('the same records', () => {
  const SEND = "await tx.send({ topic: 't', messages });";
  const EMIT = '(value) => messages.push({ value })';
  const publishing = (loop: string): string => `${KAFKAJS}
    import { connect } from 'database';
    async function publish(messages) {
      const producer = make();
      try {
        await producer.connect();
        const tx = await producer.transaction();
        ${SEND}
        await tx.commit();
        return true;
      } catch (error) { console.error(error); return false; } finally { await producer.disconnect(); }
    }
    export async function run(work) { ${loop} } ${HERE}`;
  const onceOrUntilDone = (name: string, loop: (call: string) => string) =>
    twins(
      name,
      (call) => publishing(loop(call)),
      'while (!(await publish(messages)));',
      'await publish(messages);',
    );

  itTellsApart(
    RESEND,
    [`{ emit: ${EMIT} }`, `{ outbox: { add(value) { messages.push({ value }); } } }`].map((argument) =>
      twins(
        `a list that is filled through ${argument}`,
        (handler) =>
          closing(
            `for (let left = 3; ; left--) try { ${SEND} break; } catch (error) { ${handler} } ${HERE}`,
            `const messages = []; await work(${argument});`,
          ),
        'if (left === 0) throw error;',
        'throw error;',
      ),
    ),
  );

  itTellsApart(
    'no-replay-after-commit',
    [
      ...[EMIT, `{ emit: ${EMIT} }`].map((argument) =>
        onceOrUntilDone(
          `a list that ${argument} fills in each iteration`,
          (call) => `for (;;) { const messages = []; await work(${argument}); ${call} }`,
        ),
      ),
      ...[3, 5, 9].map((length) =>
        onceOrUntilDone(
          `an element from a chain of ${length} calls`,
          (call) =>
            `for await (const row of connect()${".open('a')".repeat(length)}) { const messages = [{ value: JSON.stringify(row.after.order) }]; ${call} }`,
        ),
      ),
    ],
    ['no-futile-retry'],
  );

  it('reports a resend if they are put back into a queue', () => {
    const work = `while (queue.length > 0) { const messages = queue.splice(0, 9); try { ${SEND} } catch { queue.unshift(...messages); } }`;

    expect(textsOf(closing(work))).toEqual([
      'This repeats `send()` (line 6) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });

  it('names both risks if they are appended to the list of the loop', () => {
    const work = `for (const messages of queue) { try { ${SEND} } catch { queue.push(messages); } }`;

    expect(textsOf(closing(work))).toEqual([
      'The commit on line 7 runs even if `send()` (line 6) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost or duplicated. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });

  it('names only the loss if the loop moves on', () => {
    expect(textsOf(closing(`for (const messages of queue) { try { ${SEND} } catch {} }`))).toEqual([
      expect.stringContaining('so records can be lost.'),
    ]);
  });
});

describe('a send after an abort', () => {
  const ticking = (afterAbort: string, beforeSend = ''): string =>
    confluent(`
    export async function run(records, isOpen) {
      await producer.transaction();
      for (const record of records) {
        ${beforeSend}
        try { await producer.send(record); } catch (error) { ${HERE}
          if (error.code !== KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) process.exit(1);
          await producer.abort().catch(() => process.exit(1));
          ${afterAbort}
          continue;
        }
        await producer.commit();
        await producer.transaction();
      }
      await producer.disconnect();
    }`);

  itTellsApart(
    'valid-operation-order',
    [
      twins('a loop that begins only after a commit', ticking, '', 'await producer.transaction();'),
      twins(
        'a test that cannot detect the abort',
        (test) => ticking('', `if (${test}) break;`),
        '!record.topic',
        '!isOpen()',
      ),
      twins(
        'an aborted handle',
        (exit) =>
          closing(`for (const record of queue) {
      try { await work(record); } catch (error) { ${ABORT} ${exit} }
      await tx.send(record); ${HERE}
    }`),
        'continue;',
        'throw error;',
      ),
      twins(
        'a produce after an aborted commit',
        (next) =>
          rdkafka(`export async function publish(order) {
      await begin();
      for (let attempt = 1; ; attempt++) {
        producer.produce('orders', null, order); ${HERE}
        try { return await commit(); } catch (error) {
          if (!error.isTxnRequiresAbort) throw error;
          await abort();
          if (attempt === 3) throw error;
          ${next}
        }
      }
    }`),
        '',
        'await begin();',
      ),
    ],
    [...UNGUARDED, 'require-transaction-end'],
  );

  it('accepts sends that all start before one of them aborts', () => {
    const code = confluent(`export async function run(records) {
      await producer.transaction();
      await Promise.all(records.map(async (record) => {
        try { await producer.send(record); } catch (error) { await producer.abort().catch(console.warn); throw error; }
      }));
      await producer.commit();
    }`);

    expect(lint(code, 'program.ts').map(({ rule }) => rule)).not.toContain('valid-operation-order');
  });

  it('says that the aborted records are gone', () => {
    expect(textsOf(ticking(''))).toMatchInlineSnapshot(`
      [
        "\`send()\` can run after the abort on line 8, when no transaction is open. Rethrow the error after the abort, or begin a new transaction and send all of the aborted records again.",
      ]
    `);
  });
});

describe('a Platformatic consumer that exits after a failure', () => {
  const consuming = (options: string, handler = 'process.exit(1);'): string =>
    platformatic(`
    import { Consumer, MessagesStreamModes } from '@platformatic/kafka';
    const consumer = new Consumer({ clientId: 'c', groupId: 'g', bootstrapBrokers: ['b'] });
    for await (const message of await consumer.consume({ topics: ['in'], ${options} autocommit: false })) { ${HERE}
      const tx = await producer.beginTransaction();
      try {
        await tx.send({ messages: [{ topic: 'out', value: message.value }] });
        await tx.addConsumer(consumer);
        await tx.addOffset(message);
      } catch (error) { ${ABORT} ${handler} }
      await tx.commit();
    }`);

  itTellsApart('require-rewind-after-abort', [
    twins('the default mode', consuming, '', "mode: 'committed',"),
    twins(
      'a mode from the enum',
      consuming,
      'mode: MessagesStreamModes.LATEST,',
      'mode: MessagesStreamModes.COMMITTED,',
    ),
    twins(
      'an uncaught error',
      (options) => consuming(options, 'throw error;'),
      "mode: 'earliest',",
      '...JSON.parse(process.env.OPTIONS),',
    ),
  ]);

  it('is told which options to pass', () => {
    expect(textsOf(consuming(''))).toMatchInlineSnapshot(`
      [
        "This stream starts at the end of the topic, so a restart after a failed transaction skips the aborted input and the backlog. Set \`mode: 'committed'\`, and \`fallbackMode: 'earliest'\` for partitions without a committed offset.",
      ]
    `);
    expect(messagesOf(consuming(''), 'program.ts')[0]).not.toHaveProperty('suggestions');
  });
});
