import { describe, expect, it } from 'vitest';
import { analyse } from '../../../../../src/analysis/index.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const PRELUDE = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't' });
async function write(producer, messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (error) {
    await tx.abort().catch(console.warn);
    throw error;
  }
  await tx.commit();
}`;

const onFailure = (handler: string): string =>
  `let p = make(); export async function run(m) { p ??= make(); try { await write(p, m); } catch (e) { ${handler}; throw e; } }`;

describe('the fate of a producer after a failed send', () => {
  it.each([
    ['kept', 'a rethrow to unknown callers', onFailure('')],
    ['kept', 'a handler that answers', onFailure('return { error: e }')],
    ['replaced', 'a new producer', onFailure('await p.disconnect(); p = make()')],
    ['replaced', 'a cleared variable', onFailure('await p.disconnect(); p = undefined')],
    ['closed', 'a disconnect alone', onFailure('await p.disconnect()')],
    ['exits', 'process.exit', onFailure('process.exit(1)')],
    ['exits', 'a rejected top level', 'await write(make(), []);'],
    ['discarded', 'a producer for one call', 'export const run = (m) => write(make(), m);'],
    ['discarded', 'a script that logs', 'const p = make(); write(p, []).catch(console.error);'],
    [
      'returned',
      "the caller's producer",
      `export const run = (p: import('kafkajs').Producer, m) => write(p, m);`,
    ],
    [
      'kept',
      'a rethrow from eachMessage',
      `const p = make(); kafka.consumer({ groupId: 'g' }).run({ eachMessage: ({ message }) => write(p, [message]) });`,
    ],
  ])('is %s after %s', (fate, _, code) => {
    const outcomes = analyse(sourceOf(`${PRELUDE}\n${code}`)).entryPoints.flatMap((entry) => entry.outcomes);
    const fates = outcomes.filter(({ operation }) => operation === 'send').map((outcome) => outcome.fate);
    expect(new Set(fates)).toEqual(new Set([fate]));
  });
});

it('leaves out the entry points that it is told to skip', () => {
  const text = `${PRELUDE}
const p = make();
export async function first() { await write(p, []).catch(() => {}); }
export async function second() { const tx = await p.transaction(); }`;
  const kindsOf = (skips?: (offset: number) => boolean): string[] =>
    analyse(sourceOf(text), undefined, { skips }).findings.map(({ kind }) => kind);
  expect(kindsOf()).toContain('left-open');
  expect(kindsOf((offset) => offset === text.indexOf('async function second'))).toEqual(
    kindsOf().filter((kind) => kind !== 'left-open'),
  );
});

it('enters a wrapped handler with a transaction after three that only send', () => {
  const project = new TestProject({
    'checked.js': 'export const checked = (action) => async (request) => action(request);',
    'commands.js': `import { checked } from './checked.js'; ${KAFKAJS} const producer = make();
      export function install(channel) {
        channel.handle(checked((record) => producer.send(record)));
        channel.handle(checked((record) => producer.sendBatch(record)));
        channel.handle(checked((record) => producer.send({ ...record, acks: -1 })));
        channel.handle(checked(async (record) => {
          const tx = await producer.transaction();
          await tx.send(record).catch(() => tx.send(record));
          await tx.commit();
        }));
      }`,
  });

  expect(project.lint('commands.js')).toContain('no-transactional-send-retry');
});
