import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { rulesWithSharedProducer } from '../../../../harness/reports.ts';
import { ABORT, KAFKAJS, transaction } from '../../../../harness/twins.ts';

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

describe('callers that the analysis has not seen', () => {
  it.each([
    ['', ['no-dead-error-check']],
    ['export const load = (query) => logged(query);', []],
  ])('may bring other errors to a helper: %s', (other, rules) => {
    const code = `async function logged(call) {
      try { return await call(); } catch (error) { if (error.code === 'ER_LOCK_DEADLOCK') console.warn(error); throw error; }
    }
    export const publish = (messages) => logged(async () => { ${transaction()} });
    ${other}`;

    expect(rulesWithSharedProducer(code)).toEqual(rules);
  });

  it.each([
    ['tick', false],
    ['publish', true],
  ])('may need the error that a failed abort replaces: %s', (method, isReported) => {
    const project = new TestProject({
      'publisher.js': `${KAFKAJS} export class Publisher {
        async publish(messages) { const producer = make(); await producer.connect(); ${transaction().replace(ABORT, 'await tx.abort();')} }
        async tick() { try { await this.publish([]); } catch { process.exitCode = 1; } }
      }`,
      'main.js': `import { Publisher } from './publisher.js'; await new Publisher().${method}([]);`,
    });

    expect(project.lint('publisher.js').includes('no-unguarded-abort')).toBe(isReported);
  });
});
