/* Code that also serves callers which the analysis of its file does not see. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

itTellsApart(
  'valid-transactional-producer',
  [
    twins(
      'a subclass that drops its settings, unlike one without a constructor',
      (constructor) => `import Kafka from 'node-rdkafka';
export class Beacon extends Kafka.Producer {
  ${HERE} ${constructor}
  start(done) { this.initTransactions(5000, (error) => (error ? done(error) : this.beginTransaction(done))); }
}`,
      'constructor() { super({}); }',
      '',
    ),
  ],
  ['require-transaction-end'],
);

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

describe.each(['./describe.js', './app.js'])('a formatter of errors in %s', (home) => {
  function reportsOn(test: string): string[] {
    const formatter = `import * as errors from 'kafkajs';
export function describe(error) { if (${test}) return 'refused'; return String(error); }`;
    const imported = `import { describe } from '${home}';`;
    return new TestProject({
      'describe.js': formatter,
      'app.js': `${KAFKAJS}
${home === './app.js' ? formatter : imported}
export async function publish(messages) {
  const producer = make();
  try { await producer.connect(); ${transaction()} } catch (error) { return describe(error); } finally { await producer.disconnect(); }
}`,
      'topics.js': `${imported} export const create = (admin, topics) => admin.createTopics({ topics }).catch(describe);`,
    }).lint('app.js');
  }

  it.each([
    'error instanceof errors.KafkaJSAggregateError',
    "error.name === 'KafkaJSAggregateError'",
    'error instanceof errors.KafkaJSDeleteGroupsError',
  ])('may test `%s` if an admin client uses it too', (test) => {
    expect(reportsOn(test)).toEqual([]);
  });

  it("may test for the admin client's protocol errors", () => {
    expect(reportsOn("error.type === 'TOPIC_ALREADY_EXISTS'")).toEqual([]);
  });

  it.each(["error.type === 'PRODUCER_FENCED'", "error.name === 'KafkaJSAgregateError'"])(
    'may never test `%s`',
    (test) => {
      expect(reportsOn(test)).toEqual(['no-dead-error-check']);
    },
  );
});
