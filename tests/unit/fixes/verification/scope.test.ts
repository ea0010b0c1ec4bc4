import { expect, it } from 'vitest';
import { analyse } from '../../../../src/analysis/index.ts';
import { inserted } from '../../../../src/fixes/editing/change.ts';
import { verificationScopeOf } from '../../../../src/fixes/verification/scope.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { afterFirstOffer } from '../../../harness/offered.ts';
import { KAFKAJS } from '../../../harness/fix-preludes.ts';

const SWALLOWS = 'try { await write(m); } catch { /* here */ }';

/** The names of the entry points that are analysed again for a change in the handler that swallows. */
function selectedIn(code: string): (string | undefined)[] {
  const text = `${KAFKAJS}\n${code}\nexport async function unrelated(m) { await write(m); }`;
  const source = sourceOf(text);
  const analysis = analyse(source);
  const resolves = analysis.findings.filter(({ kind }) => kind === 'swallowed');
  expect(resolves).not.toEqual([]);
  return verificationScopeOf(
    { resolves, change: [inserted(text.indexOf('/* here */'), 'throw 1;')] },
    analysis,
    source,
  )
    .entryPoints.flatMap(({ node }) => (node ? [/function (\w+)/.exec(text.slice(...node.range))?.[1]] : []))
    .sort();
}

it('selects every caller of a changed helper', () => {
  expect(
    selectedIn(`async function helper(m) { ${SWALLOWS} }
    export async function first(m) { await helper(m); }
    export async function second(m) { await helper(m); }`),
  ).toEqual(['first', 'second']);
});

it('selects the entry point that registers a changed callback', () => {
  expect(
    selectedIn(`async function handle(m) { ${SWALLOWS} }
    export async function start() { await kafka.consumer({ groupId: 'g' }).run({ eachMessage: handle }); }`),
  ).toEqual(['handle', 'start']);
});

it('selects the callbacks that a changed function registers', () => {
  expect(
    selectedIn(
      `export async function start(m) { setInterval(function tick() { return write(m); }, 1); ${SWALLOWS} }`,
    ),
  ).toEqual(['start', 'tick']);
});

it('selects all entry points where the top level runs the change', () => {
  expect(selectedIn(`async function helper(m) { ${SWALLOWS} }\nawait helper([]);`)).toContain('unrelated');
});

it('selects the entry points that share an error test with the changed code', () => {
  expect(
    selectedIn(`const isFenced = (e) => e.type === 'INVALID_PRODUCER_EPOCH';
    export async function first(m) { try { await write(m); } catch (e) { console.warn(isFenced(e)); /* here */ } }
    export async function second(m) { try { await write(m); } catch (e) { console.warn(isFenced(e)); throw e; } }`),
  ).toEqual(['first', 'second']);
});

it('suggests a change in a CommonJS module that also exports a function which is left out', () => {
  const code = `const { Kafka } = require('kafkajs');
  const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });
  async function publish(m) {
    const tx = await producer.transaction();
    try { await tx.send(m); } catch (e) { await tx.abort(); throw e; }
    await tx.commit();
  }
  async function stop() { await producer.disconnect(); }
  module.exports = { publish, stop };`;
  const report = messagesOf(code, 'program.js').find(({ ruleId }) => ruleId?.endsWith('/no-unguarded-abort'));

  expect(afterFirstOffer(code, report)).toContain('tx.abort().catch(');
});
