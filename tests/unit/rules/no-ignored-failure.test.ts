import { expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { kafkajs } from '../../harness/client-preludes.ts';
import { invoked } from '../../harness/invoked.ts';
import { messagesOf } from '../../harness/lint.ts';
import { QUEUED_PUBLISHER } from '../../harness/publisher-program.ts';
import { project } from '../../harness/temporary-project.ts';

const RULE = 'kafka-transactions/no-ignored-failure';

const program = (next = ''): string => `${QUEUED_PUBLISHER}
import { db } from 'acme';
export async function ship(row) {
  await publish(row).catch(console.error);
  ${next}
}`;

it.each(['recommended', 'all'] as const)('is a warning without a fix in %s', (preset) => {
  const [message, ...others] = messagesOf(program(), 'a.js', preset);

  expect(message).toMatchObject({
    ruleId: RULE,
    severity: 1,
    line: 15,
    message:
      'This handler drops errors from `commit()` (line 8), and the program goes on as it does after a commit. The records are lost unless their sender sees a failure instead of a success and sends them again, or you store them for a retry (readers must skip duplicates). If they are best-effort, say so in a comment that disables this rule.',
  });
  expect([message?.fix, message?.suggestions, ...others]).toEqual([undefined, undefined]);
});

it('gives way to the error for a receipt, unless that rule is off', () => {
  const code = program('await db.markSent(row);');
  const { recommended } = plugin.configs;
  const rules = { ...recommended.rules, 'kafka-transactions/require-transaction-end': 'off' } as const;

  expect(messagesOf(code, 'a.js', recommended).map(({ ruleId }) => ruleId)).toEqual([
    'kafka-transactions/require-transaction-end',
  ]);
  expect(messagesOf(code, 'a.js', { ...recommended, rules }).map(({ ruleId }) => ruleId)).toEqual([RULE]);
});

it('does not blame a handler that rethrows into a promise which `forEach` drops', () => {
  const code = kafkajs(`
    async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { await tx.abort().catch(console.warn); throw error; }
      await tx.commit();
    }
    export function publishAll(records) { records.forEach(async (record) => { await publish(record); }); }`);
  const rules = messagesOf(code, 'a.js', 'recommended').map(({ ruleId }) => ruleId);

  expect(rules).toContain('kafka-transactions/no-floating-transaction-call');
  expect(rules).not.toContain(RULE);
});

it('has a trace from the failure to the handler', async () => {
  const { out } = await invoked(['check', 'a.js'], project({ 'a.js': program() }));

  expect(out).toMatch(/the commit fails[^]*this handler does not pass the error on/);
});
