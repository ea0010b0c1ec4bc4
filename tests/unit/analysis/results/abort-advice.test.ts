/* The abort rule does not ask for a recovery that the program has. */
import { expect, it } from 'vitest';
import { TestProject, type Files } from '../../../harness/linted-project.js';
import { KAFKAJS } from '../../../harness/twins.js';

function adviceFor(recovery: string, others?: Files): string[] {
  const bus = `${KAFKAJS}
let producer = make();
export async function publish(record) {
  try {
    await producer.connect();
    const tx = await producer.transaction();
    try { await tx.send(record); } catch (error) {
      await tx.abort().catch(() => tx.abort()).catch(console.error);
      throw error;
    }
    await tx.commit();
  } catch (error) { ${recovery}; throw error; }
}`;
  return new TestProject({ 'bus.js': bus, ...others })
    .messages('bus.js')
    .flatMap(({ message }) => /Abort once.*/.exec(message)?.[0] ?? []);
}

it.each(['producer = make()', 'process.exit(1)'])('asks only for one abort before `%s`', (recovery) => {
  expect(adviceFor(recovery)).toEqual(['Abort once.']);
});

it.each(['console.error(error)', "if (error.type === 'INVALID_PRODUCER_EPOCH') producer = make()"])(
  'asks for a new producer too before `%s`',
  (recovery) => {
    expect(adviceFor(recovery)).toEqual([
      'Abort once. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  },
);

it('allows for a recovery in an importer', () => {
  const main = "import { publish } from './bus.js'; publish({}).catch(() => process.exit(1));";

  expect(adviceFor('', { 'main.js': main })).toEqual([
    'Abort once. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. A caller may do that instead.',
  ]);
});
