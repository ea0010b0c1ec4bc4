/* The third mistake in a function that owns the recovery, and errors that only end in a log line. */
import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.js';
import { TestProject } from '../../../../harness/linted-project.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const RULE = 'require-application-recoverable-path';

const PRELUDE = `${KAFKAJS}
let producer = make();
await producer.connect();
async function renew() { await producer.disconnect(); producer = make(); await producer.connect(); }
async function write(messages) { ${transaction()} }`;

const inOneTry = (handler: string) => `${PRELUDE}
export async function publish(messages) {
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send({ topic: 'orders', messages });
    await tx.commit();
  } catch (error) { ${HERE}
    ${handler}
  }
}`;

const ABORT = 'await tx.abort().catch(console.warn);';

const commitAfterTry = (end: string, commit: string) => `${PRELUDE}
export async function publish(messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'orders', messages });
  } catch (error) {
    ${ABORT}
    await renew();
    ${end}
  }
  ${commit} ${HERE}
}`;

const returning = (handler: string) => (call: string) => `${PRELUDE}
export async function publish(messages) {
  try {
    return ${call}; ${HERE}
  } catch (error) {
    ${handler}
  }
}`;

const counting = (handler: string) => `${PRELUDE}
let epoch = 0, current = 0;
export async function publish(messages) {
  if (current !== epoch) { await renew(); current = epoch; }
  try { await write(messages); }
  catch (error) { ${HERE}
    ${handler}
    throw error;
  }
}`;

const importing = (after: string) => `${PRELUDE}
export async function importAll(rows) {
  for (const row of rows) {
    let failure;
    try { await write(row); }
    catch (error) { failure = error; } ${HERE}
    if (failure) { ${after} }
  }
}`;

const retrying = (handler: string) => `${PRELUDE}
export async function publish(messages) {
  for (let attempt = 1; ; attempt++) {
    let tx;
    try {
      tx = await producer.transaction();
      await tx.send({ topic: 'orders', messages });
    } catch (error) { ${HERE}
      await tx?.abort().catch(console.warn);
      ${handler}
      if (attempt < 3) continue;
      throw error;
    }
    return tx.commit().catch(() => process.exit(1));
  }
}`;

itTellsApart(RULE, [
  twins(
    'a replacement after a failed commit only',
    inOneTry,
    `if (tx?.isActive()) ${ABORT} else await renew(); throw error;`,
    `if (tx?.isActive()) ${ABORT} await renew(); throw error;`,
  ),
  twins(
    'a replacement after a failed send only',
    (commit) => commitAfterTry('throw error;', commit),
    'await tx.commit();',
    'await tx.commit().catch(async (error) => { await renew(); throw error; });',
  ),
  twins(
    'a throw that keeps the producer, if the recovering path throws too',
    (end) => commitAfterTry(end, 'await tx.commit();'),
    'throw error;',
    'return false;',
  ),
  twins(
    'a missing await before a replacement',
    returning('await renew(); throw error;'),
    'write(messages)',
    'await write(messages)',
  ),
  twins(
    'a missing await before an exit',
    returning('process.exit(1);'),
    'write(messages).then(() => true)',
    'write(messages).catch(() => process.exit(1))',
  ),
  twins(
    'a missing await only if the handler recovers',
    (handler) => returning(handler)('write(messages)'),
    'await renew(); throw error;',
    'console.error(error); throw error;',
  ),
  twins(
    'a generation that only a listed error raises',
    counting,
    "if (error.type === 'INVALID_PRODUCER_EPOCH') epoch++;",
    'epoch++;',
  ),
  twins(
    'an error that is copied to a variable and logged',
    importing,
    'console.error(failure);',
    'throw failure;',
  ),
  twins(
    'a listed recovery instead of the futile retry that follows',
    retrying,
    "if (error.type === 'INVALID_PRODUCER_EPOCH') await renew();",
    'await renew();',
  ),
]);

it('names both paths', () => {
  const code = inOneTry(`if (tx?.isActive()) ${ABORT} else await renew(); throw error;`);
  const lineOf = (text: string) => code.split('\n').findLastIndex((line) => line.includes(text)) + 1;

  expect(lint(code, 'a.js').map(({ message }) => message)).toEqual([
    `The producer is replaced after a failed commit (line ${lineOf('tx.commit')}), but kept after an unknown error from \`send()\` (line ${lineOf('tx.send')}), which leaves it unusable too. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
  ]);
});

it('suggests the missing await, and does not apply it', () => {
  const code = returning('await renew(); throw error;')('write(messages)');
  const [report] = messagesOf(code, 'a.js');
  const start = code.indexOf('return write') + 'return '.length;

  expect(report?.message).toMatch(
    /^This promise is returned without `await`, so errors from `commit\(\)` \(line \d+\) bypass the recovery in the `catch` on line \d+\. Use `return await`\.$/,
  );
  expect(report?.fix).toBeUndefined();
  expect(report?.suggestions).toMatchObject([
    {
      desc: 'Add `await`. Check that nothing resends after a failed commit. Check that your recovery suits the new errors, also during other calls.',
      fix: { range: [start, start], text: 'await ' },
    },
  ]);
});

it('suggests no await if the catch passes the records on, which could send them twice', () => {
  const code = returning('await renew(); return globalThis.requeue(messages);')('write(messages)');
  const reports = messagesOf(code, 'a.js');

  expect(reports.map(({ messageId }) => messageId)).toEqual(['unawaited']);
  expect(reports[0]?.suggestions).toBeUndefined();
});

describe('an error callback that another file supplies', () => {
  const clock = (handler: string) => `${PRELUDE}
export class Clock {
  constructor({ onError }) { this.onError = onError; }
  start() { setInterval(() => write([{ value: 'tick' }]).catch(${handler}), 3_600_000); }
}
export function startClock(onError) {
  setInterval(async () => { try { await write([{ value: 'tick' }]); } catch (error) { onError(error); } }, 3_600_000);
}
export class Base {
  start() { setInterval(() => write([{ value: 'tick' }]).catch((error) => this.failed(error)), 3_600_000); }
  failed(error) { process.exit(1); }
}`;
  const reportsFor = (main: string, handler = '(error) => this.onError(error)') => {
    const project = new TestProject({
      'package.json': '{ "dependencies": { "kafkajs": "2" } }',
      'clock.js': clock(handler),
      'main.js': `import { Base, Clock, startClock } from './clock.js';\n${main}`,
    });
    return [...project.lint('clock.js'), ...project.lint('main.js')];
  };

  it.each([
    (action: string) => `new Clock({ onError(error) { ${action} } }).start();`,
    (action: string) => `startClock((error) => { ${action} });`,
    (action: string) => `class Quiet extends Base { failed(error) { ${action} } } new Quiet().start();`,
  ])('is reported if it only logs (%#)', (main) => {
    expect(reportsFor(main('console.error(error);'))).toEqual([RULE]);
    expect(reportsFor(main('process.exit(1);'))).toEqual([]);
  });

  it('may be a logger itself', () => {
    expect(reportsFor('new Clock({ onError: console.error }).start();', 'this.onError')).toEqual([RULE]);
    expect(reportsFor('new Clock({ onError: globalThis.onError }).start();', 'this.onError')).toEqual([]);
  });
});
