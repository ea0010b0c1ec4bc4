/* "Await it" is no help where an `await` would not wait for the call. */
import { expect, it } from 'vitest';
import { lint } from '../harness/lint.js';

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
