/*
 * Fixes that would lose something that the program needs: a wait for the queue, an abort, an error or a log
 * line.
 */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../harness/lint.js';
import { offersOf } from '../../../harness/offered.js';

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'id' });
let producer = create();`;

const KAFKAJS = `import { Kafka } from 'kafkajs';
const create = () => new Kafka({ brokers: ['b'] }).producer({ transactionalId: 'id', idempotent: true, maxInFlightRequests: 1 });
let producer = create();`;

const offerOf = (code: string, rule: RegExp) => offersOf(code, 'app.js', rule)[0];

describe('the removal of a retry', () => {
  const program = (attempt: string, rethrows: string): string => `${CONFLUENT}
export async function save(record, offsets) {
  try {
    const tx = await producer.transaction();
    for (let n = 1; ; n++) {
      try { ${attempt} break; } catch (error) { if (${rethrows}) throw error; }
    }
    await tx.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}`;
  const SEND = 'await tx.send(record);';

  it.each([
    ['every error', SEND, 'n > 2'],
    ['all errors but one', SEND, 'n > 2 || error.code === KafkaJS.ErrorCodes.ERR__FATAL'],
    ['the errors of sendOffsets too', `${SEND} await tx.sendOffsets(offsets);`, 'n > 2'],
  ])('is an editor fix if it gets %s, and so a full queue', (_, attempt, rethrows) => {
    expect(offerOf(program(attempt, rethrows), /send-retry/)?.summary).toBe(
      'editor: Remove the retry, and send once. A timeout will now fail the call. Check that you do not need the retry to wait for a full local queue (`ERR__QUEUE_FULL`).',
    );
  });

  it('is an unsafe fix if the handler rethrows a full queue', () => {
    const code = program(SEND, 'n > 2 || error.code === KafkaJS.ErrorCodes.ERR__QUEUE_FULL');

    expect(offerOf(code, /send-retry/)?.summary).toBe(
      'unsafe: Remove the retry, and send once. A timeout will now fail the call.',
    );
  });
});

describe('an abort behind a check that is never true', () => {
  const program = (attempt: string, branch = 'await tx.abort();'): string => `${CONFLUENT}
async function attempt(record, isPreview) {
  const tx = await producer.transaction();
  ${attempt}
  catch (error) {
    if (!error.abortable) throw error;
    ${branch}
  }
}
export const save = (record, isPreview) => attempt(record, isPreview).catch(() => process.exit(1));`;

  it('is not removed after a deliberate abort if it also serves a failed send', () => {
    const code = program(
      'try { await tx.send(record); if (isPreview) await tx.abort(); else await tx.commit(); }',
    );

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toEqual([
      'no-dead-error-check',
      'no-abortable-handling-around-abort',
    ]);
    expect(lint(code, 'app.js')[1]?.message).toContain('Move the first abort out of this `try`.');
    expect(offerOf(code, /dead-error/)?.output).toBe(code);
    expect(offerOf(code, /around-abort/)?.output).toBe(code);
  });

  it('is removed by an autofix if only the deliberate abort leads to it', () => {
    const code = program('await tx.send(record); try { await tx.abort(); }');

    expect(offerOf(code, /around-abort/)?.summary).toBe('autofix');
  });

  it('is removed only by an editor fix if unknown code may send before the deliberate abort', () => {
    const code = `export async function rehearse(producer, work) {
      await producer.beginTransaction();
      try {
        await work(producer);
        await producer.abortTransaction();
      } catch (error) {
        if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
        throw error;
      }
    }`;

    expect(offerOf(code, /around-abort/)?.summary).toBe(
      'editor: Remove the check and its branch. The handler also gets the errors of other calls: check that none of them needs this branch.',
    );
  });

  it('is not removed by an autofix together with a resend, if nothing else aborts', () => {
    const code = program(
      'try { await tx.send(record); await tx.commit(); }',
      'try { await tx.send(record); } catch (second) { await tx.abort(); throw second; } await tx.commit();',
    );

    expect(offerOf(code, /send-retry/)?.summary).toBe('unsafe: Remove the check and its branch.');
  });
});

describe('the only branch of a handler', () => {
  const ABORT = 'producer.abortTransaction()';
  const TEST = "error.name === 'TransactionAbortableException'";
  const program = (body: string): string => `export async function undo(producer) {\n  ${body}\n}`;

  it.each([
    `try { await ${ABORT}; } catch (error) { if (${TEST}) await ${ABORT}; }`,
    `try { await ${ABORT}; } catch (error) { if (!(${TEST})) return; await ${ABORT}; }`,
    `for (;;) { try { await ${ABORT}; break; } catch (error) { if (!(${TEST})) break; } }`,
    `try { await ${ABORT}; } catch (error) { switch (error.name) { case 'TransactionAbortableException': await ${ABORT}; break; default: break; } }`,
    `await ${ABORT}.catch((error) => { if (${TEST}) return ${ABORT}; });`,
    `await ${ABORT}.catch((error) => (${TEST} ? ${ABORT} : undefined));`,
  ])('goes together with the handler, by a suggestion: %s', (body) => {
    expect(offerOf(program(body), /around-abort/)).toEqual({
      summary:
        'editor: Remove the handler so that the error propagates. Check that every caller handles the rejection and still cleans up.',
      output: program(`await ${ABORT};`),
    });
  });

  it('goes together with the handler of a send, if it holds a resend that never runs', () => {
    const sending = (body: string): string => `${KAFKAJS}
async function write(record) {
  const tx = await producer.transaction();
  try {
    ${body}
    await tx.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
export const save = (record) => write(record);`;
    const resend = "catch (error) { if (error.type === 'REQUEST_TIMED_OUT') await tx.send(record); }";

    expect(offerOf(sending(`try { await tx.send(record); } ${resend}`), /send-retry/)).toEqual({
      summary: 'unsafe: Remove the handler so that the error propagates.',
      output: sending('await tx.send(record);'),
    });
  });

  it('goes alone, by an editor fix, if a rethrow would skip clean-up', () => {
    const body = (handler: string): string =>
      `try { await ${ABORT}; } catch ${handler}\n  await producer.close();`;
    const code = program(body(`(error) { if (${TEST}) await ${ABORT}; }`));

    expect(offerOf(code, /around-abort/)).toEqual({
      summary:
        'editor: Remove the check and its branch. The handler is then empty: check that every error can be ignored here.',
      output: program(body('{ }')),
    });
  });
});

it('keeps the log line of the old default when a recovery becomes the default', () => {
  const RECOVERY = 'await producer.disconnect();\n      throw error;';
  const program = (added: string): string => `${KAFKAJS}
export async function save(record) {
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    if (error.type === 'INVALID_PRODUCER_EPOCH') {
      ${RECOVERY}
    } else {
      console.warn('skipped', error);${added}
    }
  }
}`;

  expect(offerOf(program(''), /recoverable-path/)).toEqual({
    summary:
      'editor: Use the branch for application-recoverable errors as the default. Check that what the default branch logs or records is still true. Check that every caller handles the rejection and still cleans up.',
    output: program(`\n      ${RECOVERY}`),
  });
});

it.each([
  ['the handler', 'producer = undefined;', 'unsafe: Abort only if `tx.isActive()`.'],
  [
    'a flag',
    'isBroken = true;',
    'editor: Abort only if `tx.isActive()`. Check that your recovery code also runs after these errors.',
  ],
  [
    'a listener',
    "events.emit('broken');",
    'editor: Abort only if `tx.isActive()`. Check that your recovery code also runs after these errors.',
  ],
  [
    'nothing',
    '',
    'editor: Abort only if `tx.isActive()`. The fix does not replace a broken producer, so check that the process exits after the error.',
  ],
])('describes what is left to do if %s replaces the producer', (_, reaction, summary) => {
  const code = `${KAFKAJS}
import { EventEmitter } from 'node:events';
const events = new EventEmitter();
events.on('broken', () => { producer = undefined; });
let isBroken = false;
export async function save(record) {
  if (!producer || isBroken) { producer = create(); isBroken = false; await producer.connect(); }
  const tx = await producer.transaction();
  try {
    await tx.send(record);
    await tx.commit();
  } catch (error) {
    await tx.abort().catch(console.warn);
    ${reaction}
    return false;
  }
}`;

  expect(offerOf(code, /after-commit/)?.summary).toBe(summary);
});
