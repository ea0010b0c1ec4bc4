import { describe, expect, it } from 'vitest';
import { describedMessagesOf } from '../../../harness/whole-descriptions.js';
import { offersOf } from '../../../harness/offered.js';
import {
  CONFLUENT,
  consumed,
  CONSUMER,
  inTransaction,
  KAFKAJS,
  PLATFORMATIC,
  supervised,
  WRITE,
} from '../../../harness/fix-preludes.js';
import { lint } from '../../../harness/lint.js';

/** What the only report of a rule offers: the program after its autofix, or the texts of its suggestions. */
function offerOf(rule: string, code: string): string | string[] {
  const [report, ...others] = describedMessagesOf(code, 'program.ts').filter(({ ruleId }) =>
    ruleId?.endsWith(`/${rule}`),
  );
  expect(report).toBeDefined();
  expect(others).toEqual([]);
  const { fix, suggestions = [] } = report ?? {};
  return fix
    ? code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1])
    : suggestions.map(({ desc }) => desc);
}

const REMAINING = 'A broken producer must still be recreated.';

describe('a resend becomes an abort', () => {
  const RETRY = 'try { await tx.send(m); } catch { await tx.send(m); }';
  const run = inTransaction(RETRY);
  const calledWith = (handler: string, end = 'return { error }'): string => `${run.replace('export ', '')}
    export async function call(m) { try { await run(m); } catch (error) { ${handler}; ${end}; } }`;
  const offer = (code: string): string | string[] => offerOf('no-transactional-send-retry', code);

  it.each([
    ['the process ends', `${KAFKAJS}\n${supervised(run)}`],
    [
      'the producer is replaced',
      `${KAFKAJS}\n${calledWith('await producer.disconnect(); producer = make()', 'throw error')}`,
    ],
    [
      'each call makes a producer',
      `${KAFKAJS}\n${calledWith('', 'throw error').replace('producer.transaction', 'make().transaction')}`,
    ],
    [
      'the process ends, with Platformatic',
      `${PLATFORMATIC}\n${supervised(run).replace('.transaction(', '.beginTransaction(')}`,
    ],
  ])('by an editor fix if it has a caller, where %s', (_, code) => {
    expect(offersOf(code, 'program.ts', /send-retry/)).toEqual([
      {
        summary:
          'editor: Remove the retry, and send once. A timeout will now fail the call. Check that no caller or handler then drops the records, or treats them as sent.',
        output: code.replace(RETRY, 'await tx.send(m);'),
      },
    ]);
  });

  it('by a suggestion where the entry point returns the error', () => {
    expect(offer(`${KAFKAJS}\n${calledWith('await producer.disconnect(); producer = make()')}`)).toEqual([
      'Remove the retry, and send once. A timeout will now fail the call. Check that no caller or handler then drops the records, or treats them as sent.',
    ]);
  });

  it.each([
    ['a caller carries on with the producer', `${KAFKAJS}\n${calledWith('')}`],
    ['the producer is only disconnected', `${KAFKAJS}\n${calledWith('await producer.disconnect()')}`],
    ['only some errors replace it', `${KAFKAJS}\n${calledWith('if (library.isBad(m)) producer = make()')}`],
    ['a consumer delivers the record again', `${KAFKAJS}\n${consumed(run)}`],
    ['unknown callers cannot replace it', `${KAFKAJS}\n${run}`],
    [
      'Platformatic keeps it',
      `${PLATFORMATIC}\n${calledWith('').replace('.transaction(', '.beginTransaction(')}`,
    ],
    [
      'a producer of unknown origin is kept',
      `declare const producer, undo;\n${calledWith('').replaceAll('send(m)', "send({ topic: 't', messages: m })")}`,
    ],
  ])('not at all where %s', (_, code) => {
    expect(offer(code)).toEqual([]);
  });

  it("by an editor fix where the producer is the caller's", () => {
    const code = `${KAFKAJS}\n${inTransaction(RETRY, "producer: import('kafkajs').Producer, m")}`;

    expect(offer(code)).toEqual([
      'Remove the retry, and send once. A timeout will now fail the call. Check that every caller replaces the producer after a failed send.',
    ]);
  });

  it('not at all where the retry also waits for a full queue', () => {
    const retry = (code: string): string =>
      `${CONFLUENT}\n${inTransaction(`for (;;) { try { await tx.send(m); break; } catch (e) { if (e.code !== ErrorCodes.${code} && e.code !== ErrorCodes.ERR__MSG_TIMED_OUT) throw e; } }`)}`;

    expect(offer(retry('ERR__QUEUE_FULL'))).toEqual([]);
    expect(offer(retry('ERR__TIMED_OUT'))).toEqual([
      'Remove the retry, and send once. A timeout will now fail the call.',
    ]);
  });
});

describe('a swallowed error in eachMessage is rethrown', () => {
  const run = (work = 'await write(m);'): string =>
    `export async function run(m) { try { ${work} } catch (e) { console.error(e); } }`;
  const replacing = (work: string): string => `${KAFKAJS}\n${run(work).replace('export ', '')}
    ${CONSUMER}.run({ async eachMessage(m) { try { await run(m); } catch (e) { producer = make(); throw e; } } });`;
  const offer = (code: string): string | string[] => offerOf('require-application-recoverable-path', code);

  it('by a suggestion where an abort leaves the sequence numbers right', () => {
    expect(offer(`${CONFLUENT}\n${WRITE}\n${consumed(run())}`)).toEqual([
      'Rethrow `e`. A record that always fails, such as an oversized one, will now stop the consumer. The process must still exit if the producer breaks.',
    ]);
  });

  it('where the transaction carries the offsets only if the process ends', () => {
    const code = replacing(`const tx = await producer.transaction();
      try { await tx.send(m); await tx.sendOffsets(m); } catch (e) { await undo(tx); throw e; }
      await tx.commit();`);

    expect(offer(code)).toEqual([]);
    const exiting = code.replace('producer = make(); throw e;', 'process.exit(1);');

    expect(offersOf(exiting, 'program.ts', /recoverable-path/)[0]?.output).toContain(
      'console.error(e); throw e;',
    );
  });

  it('by a suggestion where kafkajs would drop the redelivered record', () => {
    expect(offer(`${KAFKAJS}\n${consumed(run())}`)).toEqual([
      'Rethrow `e`. A record that always fails, such as an oversized one, will now stop the consumer. The process must still exit if the producer breaks.',
    ]);
  });

  it('not at all where a new producer would repeat a commit that may have succeeded', () => {
    expect(offer(replacing('await write(m);'))).toEqual([]);
  });

  it.each([
    ['does not parse', 'await write(JSON.parse(m.value));'],
    ['is invalid', "if (!m.key) throw new Error('no key'); await write(m);"],
  ])('not at all where the handler skips a record that %s', (_, work) => {
    expect(offer(`${KAFKAJS}\n${consumed(run(work))}`)).toEqual([]);
  });
});

describe('a handler that passes the work on gets no rethrow', () => {
  it('after a dead-letter send', () => {
    const code = `${KAFKAJS}
    const plain = kafka.producer();
    export async function run(m) {
      try { await write(JSON.parse(m.value)); } catch (e) { await plain.send({ topic: 'dead', messages: [m] }); }
    }`;

    expect(offerOf('require-application-recoverable-path', code)).toEqual([]);
  });

  const offer = (handler: string): string | string[] =>
    offerOf(
      'no-commit-after-failed-send',
      `${KAFKAJS}
      const park = (m) => library.store(m);
      ${inTransaction(`try { await tx.send(m); } catch (e) { ${handler} }`)}`,
    );

  it.each(['await park(m);', 'o.sendStatus(503);'])('after %s', (handler) => {
    expect(offer(handler)).toEqual([]);
  });

  it('unlike one that only cleans up', () => {
    expect(offer('library.lock.release();')).toEqual([`Rethrow \`e\`. ${REMAINING}`]);
  });
});

describe('a commit stays in its try', () => {
  const program = (abort: string, rest: string): string => `${KAFKAJS}
    export async function run(producer: import('kafkajs').Producer, m) {
      const tx = await producer.transaction();
      try { await tx.send(m); await tx.commit(); } catch (e) { ${abort}; ${rest} }
    }`;
  const GUARDED = 'await tx.abort().catch(() => {})';
  const offer = (code: string): string | string[] => offerOf('no-abort-after-commit', code);

  it('where the handler closes a fenced producer', () => {
    const rest = "if (e.type === 'INVALID_PRODUCER_EPOCH') { await producer.disconnect(); return; } throw e;";

    expect(offer(program(GUARDED, rest))).toEqual([`Abort only if \`tx.isActive()\`. ${REMAINING}`]);
  });

  it('and an unguarded abort is reported although the process exits later', () => {
    const code = `${KAFKAJS}
      async function run(record) {
        const tx = await producer.transaction();
        try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
      }
      await run({ topic: 't', messages: [] }).catch(console.error);
      process.exit(1);`;

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toContain('no-abort-after-commit');
  });

  it('and is not reported at all where the handler ends the process', () => {
    const code = program(GUARDED, 'console.error(e); process.exit(1);');

    expect(lint(code, 'app.js').map(({ rule }) => rule)).not.toContain('no-abort-after-commit');
  });

  it("and its error is thrown where only the abort's failure kept it from being swallowed", () => {
    expect(offer(program('await tx.abort()', 'await library.park(m);'))).toEqual([
      `Rethrow \`e\` instead of aborting once the commit has started. Check that a failed commit does not need the rest of the handler, which the rethrow skips. ${REMAINING}`,
    ]);
  });
});

describe('a dead check', () => {
  const program = (handler: string): string => `${KAFKAJS}
    export async function run(m) { try { await write(m); } catch (e) { ${handler} throw e; } }`;
  const offer = (handler: string): string | string[] => offerOf('no-dead-error-check', program(handler));

  it('gets the spelling that it nearly has', () => {
    expect(offer("producer = make(); if (e.type === 'INVALID_PRODUCER_EPOC') process.exit(1);")).toEqual([
      'Replace with INVALID_PRODUCER_EPOCH. Check that a supervisor restarts the process.',
    ]);
  });

  it('gets no other spelling if it guards the only recovery, which unknown errors would still skip', () => {
    const handler = "if (e.type === 'INVALID_PRODUCER_EPOC') producer = make();";

    expect(offer(handler)).toEqual([]);
    expect(describedMessagesOf(program(handler), 'program.ts').map(({ message }) => message)).toEqual([
      expect.stringMatching(/^This handler recovers only from the errors that it recognises/),
      "kafkajs never sets `type` to 'INVALID_PRODUCER_EPOC' here, so this branch never runs. Remove the check and recover after every error, but never resend after a failed commit.",
    ]);
  });

  it.each([
    'if (e.isFatal) producer = make();',
    'if (e.isFatal) process.exit(1);',
    'if (!e.isFatal) throw e; await producer.disconnect();',
  ])('is not removed with the recovery that it guards: %s', (handler) => {
    expect(offer(handler)).toEqual([]);
  });

  it('is removed with its log line', () => {
    expect(offer("if (e.isFatal) console.warn('fatal');")).toEqual([
      'Remove the check and the code that only it guards.',
    ]);
  });
});

describe('a check for abortable errors from an abort', () => {
  const program = (handler: string): string => `${CONFLUENT}
export async function run(m) {
  const tx = await producer.transaction();
  try {
    await tx.abort();
  } catch (e) {
    ${handler}
  }
}`;
  const offer = (handler: string): string | string[] =>
    offerOf('no-abortable-handling-around-abort', program(handler));

  it('is removed with the code that only it leads to', () => {
    expect(offer("if (!e.abortable) throw e;\n    console.warn('again');\n    await tx.abort();")).toBe(
      program('').replace(/try \{[^]*\n {2}\}/, 'await tx.abort();'),
    );
  });

  it('is removed with the code further out that becomes unreachable', () => {
    expect(offer("{ if (!e.abortable) throw e; }\n    console.warn('again');")).toBe(program('{ throw e; }'));
  });
});

it("leaves it to the editor to give a commit's error to a caller that requeues some errors", () => {
  const code = `${KAFKAJS}
    async function place(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); await tx.commit(); } catch (e) { await tx.abort(); throw e; }
    }
    export async function run(m) {
      try { await place(m); } catch (e) { producer = make(); if (e.retriable) library.requeue(m); }
    }`;

  expect(offersOf(code, 'a.js', /no-abort-after-commit/).map(({ summary }) => summary)).toEqual([
    'editor: Move the commit after the `try`. Check that your recovery code suits the errors that now reach it. A failed commit may have succeeded, so its records must not be sent again.',
  ]);
});
