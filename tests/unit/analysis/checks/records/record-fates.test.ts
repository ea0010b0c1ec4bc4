/* What keeps the input of a consumer whose transaction has failed. */
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { fixesAndSuggestionsOf, messageTextsFrom, reportCount } from '../../../../harness/reports.ts';
import { ABORT, KAFKAJS } from '../../../../harness/twins.ts';

const RULE = 'require-rewind-after-abort';

const PRELUDE = `${KAFKAJS}
import { alerts, db, telemetry } from 'acme';
let producer = make();
const consumer = kafka.consumer({ groupId: 'g' }), failures = [], health = {};
await producer.connect();
let isStopping = false, lastError;
async function shutdown(code) { await telemetry.flush(); await consumer.disconnect(); process.exit(code); }
process.on('SIGTERM', () => shutdown(0));`;

const WORK = `await tx.send({ topic: 'out', messages: [{ value: message.value }] });
  await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic, partitions: [{ partition, offset: String(Number(message.offset) + 1) }] }] });`;

const RENEW = 'producer = make(); await producer.connect();';

const handling = (handler: string, guard = ''): string => `${PRELUDE}
await consumer.run({ autoCommit: false, async eachMessage({ topic, partition, message }) {
  ${guard}
  const tx = await producer.transaction().catch(() => process.exit(1));
  try { ${WORK} } catch (error) { ${ABORT} ${handler} return; }
  await tx.commit().catch(() => process.exit(1));
} });`;

describe('telling someone of the error', () => {
  it.each([
    'await alerts.send(error);',
    'await alerts.send(`cannot forward ${message.value}`);',
    "await fetch(process.env.SLACK_WEBHOOK_URL, { method: 'POST', body: JSON.stringify({ offset: message.offset }) });",
    'lastError = error;',
    'failures.push(error);',
    'health.lastFailure = { offset: message.offset, error };',
  ])('does not keep the input: `%s`', (handler) => {
    expect(reportCount(RULE, handling(`${RENEW} ${handler}`))).toBe(1);
  });

  it.each([
    'await db.saveForRetry(message);',
    'await db.insert({ topic, partition, offset: message.offset });',
    'failures.push({ message, error });',
    'await alerts.send(error); throw error;',
  ])('is not all that `%s` does', (handler) => {
    expect(reportCount(RULE, handling(`${RENEW} ${handler}`))).toBe(0);
  });
});

it('judges a helper that is named like an alert by its body', () => {
  const code = (body: string): string => `${handling(`${RENEW} await notifyFailure(message, error);`)}
async function notifyFailure(message, error) { ${body} }`;

  expect(reportCount(RULE, code('await db.insert({ value: message.value, error });'))).toBe(0);
  expect(reportCount(RULE, code('await alerts.send(error);'))).toBe(1);
});

it('reports a consumer whose records come through unknown code', () => {
  const code = `${PRELUDE}
for await (const { topic, partition, message } of db.bridge(consumer)) {
  const tx = await producer.transaction().catch(() => process.exit(1));
  try { ${WORK} } catch { await tx.abort().catch(() => process.exit(1)); ${RENEW} continue; }
  await tx.commit().catch(() => process.exit(1));
}`;

  expect(reportCount(RULE, code)).toBe(1);
});

describe('an exit', () => {
  const LATE = [
    'void shutdown(1);',
    "process.kill(process.pid, 'SIGTERM');",
    'setTimeout(() => process.exit(1), 500);',
    'telemetry.flush().then(() => process.exit(1));',
    'telemetry.flush().finally(() => process.exit(1));',
  ];

  it.each(LATE)('comes too late after `%s`', (exit) => {
    expect(messageTextsFrom(RULE, handling(exit))).toEqual([
      expect.stringMatching(
        /^This handler returns before the shutdown on line \d+ ends the process, .* first set a flag/,
      ),
    ]);
  });

  it.each(LATE)('may come late if a flag turns the next record away: `%s`', (exit) => {
    expect(rulesIn(handling(`isStopping = true; ${exit}`, 'if (isStopping) return;'))).toEqual([]);
  });

  it('may come late if the flag is a text', () => {
    const code = handling(
      "health.phase = 'stopping'; void shutdown(1);",
      "if (health.phase === 'stopping') return;",
    );

    expect(rulesIn(code)).toEqual([]);
  });

  it('may come late if another module has the flag', () => {
    const project = new TestProject({
      'main.js': `import { isRunning, stop } from './lifecycle.js'; ${handling('void stop();', 'if (!isRunning()) return;')}`,
      'lifecycle.js': `import { telemetry } from 'acme';
        let phase = 'running';
        export const isRunning = () => phase === 'running';
        export async function stop() { phase = 'stopping'; await telemetry.flush(); process.exit(1); }`,
    });

    expect(project.lint('main.js')).toEqual([]);
  });

  it('comes too late if nothing tests the flag', () => {
    expect(reportCount(RULE, handling('isStopping = true; void shutdown(1);'))).toBe(1);
  });

  // knownMiss: the callback of `close()` runs at once, so its exit seems to come before the handler returns.
  it.fails("comes too late in the callback of a server's `close()`", () => {
    const code = `import { createServer } from 'node:http'; const server = createServer();
      ${handling('server.close(() => process.exit(1));')}`;

    expect(reportCount(RULE, code)).toBe(1);
  });

  it('may come late if the flag is tested after a lookup', () => {
    const guard = 'await db.load(message.key); if (isStopping) return;';

    expect(rulesIn(handling('isStopping = true; void shutdown(1);', guard))).toEqual([]);
  });

  it.each([
    'process.exit(1);',
    'await telemetry.flush(); process.exit(1);',
    'void consumer.disconnect().then(() => process.exit(1));',
    'consumer.pause([{ topic }]); void shutdown(1);',
    'void shutdown(1); throw error;',
  ])('comes in time with `%s`', (exit) => {
    expect(reportCount(RULE, handling(exit))).toBe(0);
  });
});

describe('in a batch handler', () => {
  const batch = (inTry: string, handler: string, after: string): string => `${PRELUDE}
await consumer.run({ autoCommit: false, eachBatchAutoResolve: false, async eachBatch({ batch, resolveOffset, heartbeat }) {
  const { topic, partition } = batch;
  for (const message of batch.messages) {
    const tx = await producer.transaction().catch(() => process.exit(1));
    try { ${WORK} ${inTry} } catch (error) { ${handler} }
    ${after}
  }
} });`;
  const COMMIT = 'await tx.commit().catch(() => process.exit(1));';
  const RESOLVE = 'resolveOffset(message.offset);';

  it('a `resolveOffset` that also follows a commit is no deliberate skip', () => {
    expect(reportCount(RULE, batch(COMMIT, `${ABORT} ${RENEW}`, RESOLVE))).toBe(1);
  });

  it('a `resolveOffset` in the handler is one', () => {
    expect(reportCount(RULE, batch(COMMIT, `${ABORT} ${RENEW} ${RESOLVE} continue;`, ''))).toBe(0);
  });

  it.each([
    [`${ABORT} throw error;`, []],
    ['throw error;', ['require-transaction-end']],
    [`${ABORT} continue;`, [RULE]],
  ])('`heartbeat()` can reject, and `%s` handles that', (onRebalance, rules) => {
    const handler = `if (error.type === 'REBALANCE_IN_PROGRESS') { ${onRebalance} } process.exit(1);`;

    expect(rulesIn(batch('await heartbeat();', handler, `${COMMIT} ${RESOLVE}`))).toEqual(rules);
  });
});

it.each([
  ["await alerts.critical('relay failed', { rowId: row.id, error });", 0],
  ['await store.saveForRetry(row, error);', 1],
])('after `%s`, offers %d aborts that let a relay go on', (handler, count) => {
  const code = `import { KafkaJS } from '@confluentinc/kafka-javascript';
    import { alerts } from 'acme';
    const producer = new KafkaJS.Kafka().producer({ kafkaJS: { transactionalId: 't' } });
    await producer.connect();
    async function publish(row) {
      const tx = await producer.transaction();
      await tx.send({ topic: 'changes', messages: [{ value: JSON.stringify(row) }] });
      await tx.commit();
    }
    export async function relay(store) {
      for (const row of await store.rowsAfterCursor()) {
        try { await publish(row); await store.saveCursor(row.id); } catch (error) { ${handler} }
      }
    }`;

  expect(rulesIn(code)).toContain('require-transaction-end');
  expect(fixesAndSuggestionsOf(code)).toHaveLength(count);
});
