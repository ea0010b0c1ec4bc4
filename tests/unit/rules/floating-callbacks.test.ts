/* "Await it" is no help where an `await` would not wait for the call. */
import { expect, it } from 'vitest';
import { lint } from '../../harness/lint.js';

const CALLBACK = "async (value) => { await tx.send({ topic: 't', messages: [{ value }] }); }";
const LOOP = 'Use a `for...of` loop instead, and await each call before committing.';

it.each([
  [`await values.map(${CALLBACK});`, LOOP],
  [`values.forEach(${CALLBACK});`, LOOP],
  [`const send = ${CALLBACK}; await values.flatMap(send);`, LOOP],
  [`await setTimeout(${CALLBACK}, 0);`, 'Move the call out of the callback, and await it.'],
  [`const send = ${CALLBACK}; send(values[0]);`, 'Await it before committing.'],
])('says how to wait for `%s`', (statement, help) => {
  const code = `import { Kafka } from 'kafkajs';
    const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 't' });
    export async function publish(values) {
      const tx = await producer.transaction();
      ${statement}
      await tx.commit();
    }`;
  const reports = lint(code, 'program.js', 'recommended').filter(({ rule }) => rule.includes('floating'));

  expect(reports.map(({ message }) => message.slice(-help.length))).toEqual([help]);
});

it.each([
  ['lines.forEach((line) => producer.send(line));', '', false],
  ['const futures = lines.map((line) => producer.send(line));', '', false],
  ['for (const line of lines) line && producer.send(line);', '', false],
  ['lines.forEach((line) => producer.send(line));', 'await ', true],
  ['lines.forEach(async (line) => producer.send(await parse(line)));', '', true],
  ['lines.forEach((line) => producer.send(line).then(count));', '', true],
])("with the Java client's API, judges `%s` before `%scommitTransaction()`", (sends, wait, isReported) => {
  const code = `export async function load(producer, lines) {
    ${wait}producer.initTransactions();
    ${wait}producer.beginTransaction();
    ${sends}
    ${wait}producer.commitTransaction();
  }`;

  expect(lint(code, 'program.js').some(({ rule }) => rule === 'no-floating-transaction-call')).toBe(
    isReported,
  );
});
