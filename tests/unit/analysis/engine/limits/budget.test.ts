/* Small services stay within the budget, and a search that runs out of steps is not silent. */
import { expect, it } from 'vitest';
import { analyse } from '../../../../../src/analysis/index.ts';
import { checked } from '../../../../harness/checked.ts';
import { lint } from '../../../../harness/lint.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { KAFKA_MODULE, TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

/** `step0` makes 2 ** depth calls of a function with that body. */
const fanOut = (depth: number, body: string): string =>
  Array.from(
    { length: depth },
    (_, n) => `const step${n} = (value) => { step${n + 1}(value); step${n + 1}(value); };\n`,
  ).join('') + `const step${depth} = (value) => { ${body} };`;

const BUSYWORK = 'value.size + 1;'.repeat(100);

it('counts the imported code that a short file runs', () => {
  const project = new TestProject({
    'publish.js': `${KAFKA_MODULE} ${fanOut(6, BUSYWORK)}
      export async function publish(messages) { step0(producer); ${transaction()} }`,
    'main.js': `import { publish } from './publish.js'; ${'await publish([]);'.repeat(11)}`,
  });

  expect(project.lint('main.js')).not.toContain('require-complete-analysis');
});

it('does not repeat a loop for each phase in which a producer was dropped', () => {
  const stepsWith = (close: string): number =>
    analyse(
      sourceOf(`${KAFKAJS}
      let producer;
      export async function run(batches) {
        for (const messages of batches) {
          if (!producer) { producer = make(); await producer.connect(); }
          try { ${transaction()} } catch { ${close} producer = undefined; }
        }
      }`),
    ).budget.spent;

  expect(stepsWith('') / stepsWith('await producer.disconnect();')).toBeLessThan(2.2);
});

it('runs an Express error handler once, although it calls next(error) too', () => {
  const code = `${KAFKA_MODULE}
    import express from 'express';
    const app = express();
    app.put('/', async ({ body: messages }, res, next) => { try { ${transaction()} } catch (error) { next(error); } });
    app.use((error, req, res, next) => next(error));`;

  expect(lint(code, 'program.js').map(({ rule }) => rule)).toEqual([
    'no-concurrent-transactions',
    'no-defunct-producer-reuse',
  ]);
});

it.each([
  ['constructors', 'new Part0(producer)', [{ file: 'main.js', line: 2, reason: 'step-limit' }]],
  ['helpers, whose repeated calls are skipped', 'step0(producer)', []],
])('has `check` name a search only if it runs out of steps, with nested %s', async (_, work, expected) => {
  const parts = Array.from(
    { length: 6 },
    (_, n) => `class Part${n} { constructor(value) { new Part${n + 1}(value); new Part${n + 1}(value); } }`,
  );
  const { root } = new TestProject({
    'publish.js': `${KAFKA_MODULE} export async function publish(messages) { ${transaction()} }`,
    'main.js': `import { producer, publish } from './publish.js';
      export async function run(messages) { ${work}; await publish(messages); }
      ${fanOut(6, BUSYWORK)} ${parts.join(' ')} class Part6 { constructor(value) { ${BUSYWORK} } }`,
  });
  const { notes } = await checked(root);

  expect(notes.filter(({ kind }) => kind === 'unchecked')).toMatchObject(expected);
});
