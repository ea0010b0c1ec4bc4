import { describe, expect, it } from 'vitest';
import { noteTextsOn } from '../../../../../harness/checked.ts';
import { TestProject } from '../../../../../harness/linted-project.ts';
import { SERVICE_PRELUDE } from '../../../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../../harness/twins.ts';

it.each([
  ['callback(faults.make(503))', []],
  ['callback()', ['require-application-recoverable-path']],
])('judges a handler that ends with `%s`', (answer, reports) => {
  const project = new TestProject({
    'faults.js':
      'export const faults = { make(status) { const e = new Error(); e.status = status; return e; } };',
    'app.js': `${KAFKAJS}
import { faults } from './faults.js';
const producer = make();
await producer.connect();
export async function write(messages, callback) {
  try { ${transaction()} callback(null); } catch (error) { console.error(error); ${answer}; }
}`,
  });

  expect(project.lint('app.js')).toEqual(reports);
});

describe('a promise that ends the session', () => {
  const program = (inHandler: string) => `${SERVICE_PRELUDE}
await new Promise((resolve, reject) => {
  new Worker('q', async ({ data: messages }) => {
    try { ${HERE} ${transaction()} } catch (error) { ${inHandler} }
  });
}).catch(() => process.exit(1));`;
  itTellsApart('no-defunct-producer-reuse', [
    twins('one that is not rejected', program, 'throw error;', 'reject(error);'),
  ]);
});

describe('a callback that is wrapped in once()', () => {
  const program = (reaction: string) => `import _ from 'lodash';
import type { Producer } from 'node-rdkafka';
export function publish(producer: Producer) {
  producer.beginTransaction((failure) => {
    if (failure) process.exit(1);
    producer.commitTransaction(5000, _.once((error) => { if (error) ${reaction}; })); ${HERE}
  });
}`;
  itTellsApart('require-application-recoverable-path', [
    twins('one that only logs', program, 'console.error(error)', 'process.exit(1)'),
  ]);
});

it('notes a kept producer although its handler passes a new error to a wrapped callback', async () => {
  const app = `${KAFKAJS}
import { errors, once } from 'toolbox';
const producer = make();
await producer.connect();
export async function write(messages, callback) {
  const context = { finish: once(callback) };
  try { ${transaction()} } catch (error) { process.nextTick(() => context.finish(errors.Internal.describe(error.message))); }
}`;

  expect(await noteTextsOn({ 'app.js': app })).toContain(
    'A failed commit can leave `producer` unusable, and no recovery was found, unless `process.nextTick(…)` (line 11) leads to one.',
  );
});
