/* A send that only a failed send leads to is a resend, unless its records are known to be others. */
import { expect, it } from 'vitest';
import { mainRulesIn, RESEND } from '../../../../harness/main-rules.ts';
import { messagesOf } from '../../../../harness/lint.ts';

const program = (
  work: string,
): string => `import { chunk, clock, Envelope, stamped, toDeadLetter, isInvalid, encode } from 'tools';
export async function publish(producer: import('kafkajs').Producer, record, messages, cursor, config) {
  const tx = await producer.transaction();
  ${work}
  await tx.commit();
}`;
const after = (first: string, handler: string): string =>
  `try { await tx.send(${first}); } catch (e) { ${handler} }`;
const attempts = (record: string): string =>
  `for (let n = 0; ; n++) { try { await tx.send(${record}); break; } catch (e) { if (n > 2) throw e; } }`;
const BATCH = "{ topic: 'a', messages }";
const IN_CHUNKS = after(
  BATCH,
  "for (const part of chunk(messages, 9)) await tx.send({ topic: 'a', messages: part });",
);
const TIMED = "{ topic: 'a', messages: [{ value: JSON.stringify({ record, at: clock().format() }) }] }";

it('does not claim that the records are the same, and offers no fix', () => {
  expect(
    messagesOf(program(IN_CHUNKS), 'program.ts')
      .filter(({ ruleId }) => ruleId?.endsWith(RESEND))
      .map(({ message, fix, suggestions }) => ({ message, fix, suggestions })),
  ).toEqual([
    {
      message:
        'This sends again in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT from `send()` (line 4), which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    },
  ]);
});

it.each([
  ["a library's clock", attempts(TIMED)],
  ["a library's clock, for each record", `for (const record of messages) { ${attempts(TIMED)} }`],
  [
    "a library's clock, with a flag",
    `let sent = false; while (!sent) { try { await tx.send(${TIMED}); sent = true; } catch {} }`,
  ],
  [
    "a library's clock, by recursion",
    `const add = async () => { ${after(TIMED, 'await add();')} }; await add();`,
  ],
  ['a constructor', after("new Envelope('a', record)", "await tx.send(new Envelope('a', record));")],
  ['a changed copy', after('record', 'await tx.send(stamped(record));')],
  [
    'parts of a record',
    after(
      'record',
      'for (const part of chunk(record.messages, 9)) await tx.send({ ...record, messages: part });',
    ),
  ],
  [
    "parts with the record's topic",
    after(
      'record',
      'for (const part of chunk(record.messages, 9)) await tx.send({ topic: record.topic, messages: part });',
    ),
  ],
  [
    'halves, by recursion',
    `const add = async (messages) => { ${after(BATCH, 'for (const half of chunk(messages, messages.length / 2)) await add(half);')} }; await add(messages);`,
  ],
])('reports a resend with %s', (_name, work) => {
  expect(mainRulesIn(program(work))).toEqual([RESEND]);
});

it.each([
  ['another topic', after(BATCH, "await tx.send({ topic: 'b', messages });")],
  ['a configured topic', after('record', 'await tx.send({ ...record, topic: config.other });')],
  [
    'another topic in a constructor',
    after("new Envelope('a', record)", "await tx.send(new Envelope('b', record));"),
  ],
  ['a dead letter', after('record', 'await tx.send(toDeadLetter(record));')],
  [
    'a record made from the error',
    after(BATCH, "await tx.send({ topic: 'a', messages: [{ value: e.message }] });"),
  ],
  ['a send that also follows a success', `${after(BATCH, '')} await tx.send(${TIMED});`],
  [
    'the next element',
    `for (const message of messages) { ${after("{ topic: 'a', messages: [message] }", '')} }`,
  ],
  [
    'the next index',
    `for (let i = 0; i < messages.length; i++) { ${after("{ topic: 'a', messages: [messages[i]] }", '')} }`,
  ],
  [
    'the next page',
    `while (cursor.hasNext()) { ${after("{ topic: 'a', messages: await cursor.next() }", '')} }`,
  ],
  [
    'the next page, by recursion',
    `const add = async () => { ${after("{ topic: 'a', messages: await cursor.next() }", '')} if (cursor.hasNext()) await add(); }; await add();`,
  ],
  [
    'a substitute for a record that cannot be encoded',
    after(
      "{ topic: 'a', messages: await encode(messages) }",
      `if (!isInvalid(e)) throw e; await tx.send(${BATCH});`,
    ),
  ],
])('sees no resend in %s', (_name, work) => {
  expect(mainRulesIn(program(work))).not.toContain(RESEND);
});

const OFFSETS = "await tx.sendOffsets({ consumerGroupId: 'g', topics: config.topics });";
const untilOffsetsAreSent = (sends: string): string =>
  `for (;;) { ${sends} try { ${OFFSETS} break; } catch (e) { if (!e.retriable) throw e; } }`;

it.each([
  ['one record', `await tx.send(${TIMED});`],
  ['each record', `for (const record of messages) await tx.send(${TIMED});`],
])("reports a retry of the offsets that repeats %s with a library's clock", (_name, sends) => {
  expect(mainRulesIn(program(untilOffsetsAreSent(sends)))).toContain(RESEND);
});

it.each([
  ['takes the next page', untilOffsetsAreSent("await tx.send({ topic: 'a', messages: cursor.next() });")],
  [
    "takes from a package's queue",
    `const queue = new Envelope(); ${untilOffsetsAreSent("await tx.send({ topic: 'a', messages: queue.remove(0, 9) });")}`,
  ],
  ['fetches again', untilOffsetsAreSent("await tx.send({ topic: 'a', messages: await chunk() });")],
  [
    'also repeats after a success',
    `while (cursor.isOpen()) { await tx.send(${TIMED}); try { ${OFFSETS} } catch (e) { if (!e.retriable) throw e; } }`,
  ],
])('sees no resend after failed offsets in a loop that %s', (_name, work) => {
  expect(mainRulesIn(program(work))).not.toContain(RESEND);
});

// An assignment to the length of an unknown list is not modelled.
it('knownFalse: a list that is emptied before the offsets are retried', () => {
  const sends = `for (const record of messages) await tx.send(${TIMED}); messages.length = 0;`;

  expect(mainRulesIn(program(untilOffsetsAreSent(sends)))).toContain(RESEND);
});

it.each([
  ['link.onRetry()', true],
  ['link.restartTransaction()', false],
])('reports other records after a timeout unless a restart may precede them: %s', (call, isReported) => {
  const code = `export async function add(link, record) {
    await link.producer.beginTransaction();
    try { await link.producer.send(record); } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      await ${call};
      await link.producer.send(await reload(record));
    }
    await link.producer.commitTransaction();
  }`;

  expect(messagesOf(code, 'program.ts').some(({ ruleId }) => ruleId?.endsWith(RESEND))).toBe(isReported);
});
