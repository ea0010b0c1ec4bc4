import { expect, it } from 'vitest';
import { RESEND } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const publish = (imports: string, work: string): string => `${imports} ${KAFKAJS}
export async function publish(record) {
  const producer = make();
  await producer.connect();
  try { const tx = await producer.transaction(); ${work} await tx.commit(); }
  finally { await producer.disconnect(); }
}`;

const LIBRARIES = [
  ["import pTimeout, { TimeoutError } from 'p-timeout';", 'pTimeout(tx.send(record), { milliseconds: 50 })'],
  [
    "import PQueue, { TimeoutError } from 'p-queue'; const queue = new PQueue({ timeout: 50 });",
    'queue.add(() => tx.send(record))',
  ],
  [
    "import { TaskCancelledError as TimeoutError, timeout, TimeoutStrategy } from 'cockatiel';",
    'timeout(50, TimeoutStrategy.Aggressive).execute(() => tx.send(record))',
  ],
] as const;

itTellsApart(
  RESEND,
  LIBRARIES.flatMap(([imports, send]) => [
    twins(
      `a resend in a \`catch\` after ${send}`,
      (next) =>
        publish(
          imports,
          `try { await ${send}; } catch (e) { if (!(e instanceof TimeoutError)) throw e; ${next} }`,
        ),
      `await ${HERE} tx.send(record);`,
      'await tx.abort().catch(console.warn); throw e;',
    ),
    twins(
      `a loop around ${send}`,
      (limit) =>
        publish(
          imports,
          `${HERE} for (let n = 1; ; n++) { try { await ${send}; break; } catch (e) { if (!(e instanceof TimeoutError) || ${limit}) throw e; } }`,
        ),
      'n === 3',
      'n === 1',
    ),
  ]),
);

it.each([
  [undefined, "(error) => error.name === 'KafkaJSNumberOfRetriesExceeded'", [RESEND]],
  [undefined, "({ error }) => error.name === 'KafkaJSNumberOfRetriesExceeded'", [RESEND]],
  [undefined, '({ attemptNumber }) => attemptNumber < 3', [RESEND]],
  [undefined, '(error) => error instanceof RangeError', []],
  [undefined, '(context) => (({ error }) => error instanceof RangeError)(context)', []],
  [undefined, '(errorContext) => errorContext.error instanceof RangeError', []],
  [undefined, '(err) => err.error instanceof RangeError', []],
  [undefined, '(err) => err.error instanceof RangeError || !err.error', []],
  [undefined, '(err) => (({ error }) => error instanceof RangeError)(err)', []],
  [undefined, "(err) => err.error.name === 'KafkaJSNumberOfRetriesExceeded'", [RESEND]],
  [
    undefined,
    "function (e) { const { error } = e; return error.name === 'KafkaJSNumberOfRetriesExceeded'; }",
    [RESEND],
  ],
  ['^7.0.0', "(error) => error.name === 'KafkaJSNumberOfRetriesExceeded'", []],
])('with p-retry %s, judges `shouldRetry: %s`', (version, hook, rules) => {
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies: { kafkajs: '2', 'p-retry': version } }),
    'bus.js': publish(
      "import pRetry from 'p-retry';",
      `await pRetry(() => tx.send(record), { shouldRetry: ${hook} });`,
    ),
  });

  expect(project.lint('bus.js')).toEqual(rules);
});

it.each([
  ['(err) => { if (!(err.error instanceof RangeError)) throw err.error; }', []],
  ['(err) => { if (err.error instanceof RangeError) throw err.error; }', [RESEND]],
])('with an unknown p-retry, judges `onFailedAttempt: %s`', (hook, rules) => {
  const code = publish(
    "import pRetry from 'p-retry';",
    `await pRetry(() => tx.send(record), { onFailedAttempt: ${hook} });`,
  );

  expect(new TestProject({ 'bus.js': code }).lint('bus.js')).toEqual(rules);
});
