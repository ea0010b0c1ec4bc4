/* What a file settles for its callers, and the traces of what is left to them. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { analyse, skipReasonOf } from '../../../../../src/analysis/index.ts';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { sourceOf } from '../../../../harness/source-of.ts';

/** The commit is on line 6, and the handler on line 7. */
const publishing = (handler: string): string => `${KAFKA_MODULE}
export async function publish(record) {
  const tx = await producer.transaction();
  try { await tx.send(record);
    await tx.commit();
  } catch (error) { ${handler} }
}`;
const CORRECT = publishing('if (tx.isActive()) await tx.abort().catch(console.warn); throw error;');

const projectOf = (callee: string, caller: string): TestProject =>
  new TestProject({
    'publish.js': callee,
    'orders.js': `import { publish } from './publish.js';\n${caller}`,
  });

function argumentsFor(project: TestProject, file: string): Parameters<typeof skipReasonOf> {
  const filename = project.path(file);
  return [sourceOf(readFileSync(filename, 'utf8')), { filename, cwd: project.root, settings: {} }];
}

const tracesIn = (project: TestProject, file: string): string[][] =>
  analyse(...argumentsFor(project, file)).findings.map(({ traceOf }) =>
    traceOf().map((step) => `${basename(step.file)}:${step.line} ${step.message}`),
  );

describe('a mistake of an imported function', () => {
  it('is not reported in a handler that calls it', () => {
    const project = projectOf(
      publishing('await tx.abort(); throw error;'),
      'export async function place(a, b, save) { await publish(a); try { await save(); } catch (error) { await publish(b); throw error; } }',
    );

    expect([project.lint('orders.js'), project.lint('publish.js')]).toEqual([[], ['no-abort-after-commit']]);
  });

  it('supersedes its consequence in a caller', () => {
    const project = projectOf(
      publishing('if (tx.isActive()) await tx.abort().catch(console.warn);'),
      "source.on('data', (record) => publish(record).catch(() => process.exit(1)));",
    );

    expect([project.lint('orders.js'), project.lint('publish.js')]).toEqual([
      [],
      ['require-application-recoverable-path'],
    ]);
  });
});

it('the callers of a wrapper are analysed only if they use a function that leads to its transaction', () => {
  const reasonWith = (name: string) => {
    const project = new TestProject({
      'kafka.js': `${CORRECT} export const format = (record) => record;`,
      'orders.js': `import { ${name} } from './kafka.js'; export const place = (record) => ${name}(record);`,
    });
    return skipReasonOf(...argumentsFor(project, 'orders.js'));
  };

  expect([reasonWith('format'), reasonWith('publish')]).toEqual(['transaction-not-used', undefined]);
});

describe("a caller's own mistake", () => {
  const RETRY = `const actionFor = (error) => {
  if (error.type === 'INVALID_PRODUCER_EPOCH') return 'stop';
  return 'retry'; };
export async function place(record) {
  for (let attempt = 0; attempt < 3; attempt++)
    try { return await publish(record); }
    catch (error) { if (actionFor(error) === 'stop') throw error; }
  throw new Error('not sent');
}`;

  it('is traced through both files, with the default of its classifier', () => {
    expect(tracesIn(projectOf(CORRECT, RETRY), 'orders.js')).toEqual([
      [
        'publish.js:6 the commit fails',
        'orders.js:7 the error comes out of this call',
        'orders.js:8 the error is caught here',
        'orders.js:4 the error gets this default',
        'orders.js:6 the loop runs again',
        'publish.js:5 the same producer is tried again',
      ],
    ]);
  });

  it('names the method that the other file calls, and no test that every error passes', () => {
    const callee = `${KAFKA_MODULE}\n/** @param {import('kafkajs').Transaction} tx */ export const publish = (tx, batch) => tx.sendBatch(batch);`;
    const project = projectOf(
      callee,
      'export const place = (transaction, batch) => publish(transaction, batch).catch((e) => console.warn(e instanceof Error ? e.stack : e)).then(() => transaction.abort());',
    );

    expect(project.messages('orders.js')[0]?.message).toContain('`sendBatch()` (publish.js:3)');
    expect(tracesIn(project, 'orders.js').join()).not.toContain('chooses');
  });

  it('names the real place of the operation, and an error that is not handled', () => {
    expect(
      projectOf(CORRECT, RETRY)
        .messages('orders.js')
        .map(({ message }) => message),
    ).toEqual([
      'This retry cannot succeed on the same producer after an application-recoverable error such as INVALID_PRODUCER_ID_MAPPING from `commit()` (publish.js:6). Never resend after a failed commit. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    ]);
  });
});
