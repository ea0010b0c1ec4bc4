/* Consumers whose callback is called again when it throws. No change may make one commit its output twice. */
import { describe, expect, it } from 'vitest';
import type { ErrorVariant } from '../../../../src/clients/index.ts';
import { variantTable } from '../../../../src/analysis/domain/variants.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { fakes } from '../../../harness/oracle/fakes/index.ts';
import { dialectOf } from '../generated/dialects/index.ts';
import { plainProgram } from '../../../harness/oracle/program.ts';
import { run } from '../../../harness/oracle/run.ts';
import type { Fault } from '../../../harness/oracle/trace.ts';
import { fixedText, offersIn } from './offers.ts';

type Client = 'kafkajs' | 'confluent';

const GUARDED = 'await tx.abort().catch(console.error);';
const RECREATE = 'await producer.disconnect(); producer = create(); await producer.connect();';
const LATE_WORK = ['', 'await app.notify(message);', 'app.check(message);'];
const HANDLERS = ['await tx.abort();', GUARDED, `console.error(error); await tx.abort();`].flatMap((abort) =>
  ['', 'throw error;', `${RECREATE} throw error;`].map((rest) => `${abort} ${rest}`),
);

function consumer(client: Client, work: string, handler: string): string {
  const { head, send, sendOffsets } = dialectOf(client);
  return `${head.replace('const producer =', 'const create = () =>')}
const app = require('application');
${client === 'kafkajs' ? "const consumer = kafka.consumer({ groupId: 'group' });" : ''}
let producer = create();
exports.run = async () => {
  await consumer.connect();
  await producer.connect();
  await consumer.run({
    ${client === 'kafkajs' ? 'autoCommit: false,' : ''}
    eachMessage: async ({ message }) => {
      const next = { offset: String(Number(message.offset) + 1) };
      const tx = await producer.transaction();
      try {
        await ${send('message.value')};
        ${sendOffsets.join('')}
        await tx.commit();
        ${work}
      } catch (error) {
        ${handler}
      }
    },
  });
};`;
}

/** How often the output of one record is committed. A commit that times out has reached the broker. */
async function copiesUnder(
  client: Client,
  text: string,
  failing: 'commit' | 'send' | 'work',
): Promise<number> {
  // The broker can refuse a commit with its own time-out, which leaves no doubt.
  const isOwnTimeout = ({ row, layers }: ErrorVariant): boolean =>
    row === 'TimeoutException' && (client === 'kafkajs' || Number(layers[0].fields['code']) < 0);
  const variant = failing !== 'work' && variantTable(client, failing, 'promise').variants.find(isOwnTimeout);
  const faults: Fault[] = variant ? [{ operation: failing, occurrence: 1, repeats: 'once', variant }] : [];
  let failures = failing === 'work' ? 1 : 0;
  const check = (): void => {
    if (failures-- > 0) throw new Error('The service is down.');
  };
  const { events } = await run(plainProgram('consumer.js', text), fakes, {
    faults,
    asksAlways: true,
    consumed: [{ topic: 'input', partition: 0, offset: 0, key: 'k', value: 'v' }],
    driver: {
      moduleOf: () => ({ check, notify: () => Promise.resolve().then(check) }),
      drive: (exports, running) => void running.call('run', exports['run'] as () => unknown),
    },
  });
  const commits = events.filter(
    ({ operation, outcome, fault }) => operation === 'commit' && (outcome === 'ok' || fault),
  );
  return new Set(commits.map(({ transaction }) => transaction)).size;
}

describe.each(['kafkajs', 'confluent'] as const)('a consumer of %s', (client) => {
  const programs = LATE_WORK.flatMap((work) => HANDLERS.map((handler) => consumer(client, work, handler)));

  it('commits no more copies after any change', { timeout: 120_000 }, async () => {
    let changes = 0;
    for (const text of programs) {
      for (const changed of new Set([fixedText(text), ...offersIn(text).map((offer) => offer.changed)])) {
        if (changed === text) continue;
        changes++;
        for (const failing of ['commit', 'send', 'work'] as const) {
          expect
            .soft(await copiesUnder(client, changed, failing), `${changed}\nwhen the ${failing} fails`)
            .toBeLessThanOrEqual(Math.max(1, await copiesUnder(client, text, failing)));
        }
      }
    }
    expect(changes).toBeGreaterThanOrEqual(3);
  });

  it('is reported for a replay if a commit that times out doubles its output', async () => {
    const doubling: string[] = [];
    for (const text of programs) if ((await copiesUnder(client, text, 'commit')) > 1) doubling.push(text);

    expect(doubling).not.toEqual([]);
    for (const text of doubling) {
      expect(
        messagesOf(text, 'consumer.cjs').map(({ messageId }) => messageId),
        text,
      ).toContain('redelivered');
    }
  });
});
