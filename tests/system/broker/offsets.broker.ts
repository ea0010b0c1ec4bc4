// Pipelines whose offsets do not match their work. The reported form loses or doubles records, and the
// corrected form does not.

import { describe, expect, it } from 'vitest';
import { rejectionOf } from '../../harness/clients/observed-error.ts';
import { lint } from '../../harness/lint.ts';
import type { TestClient } from './clients/client.ts';
import { clientsOf } from './clients/index.ts';
import { FAULTS, inject } from './harness/faults.ts';
import type { Program } from './harness/program.ts';
import { Scenario } from './harness/scenario.ts';
import { eventually, waitUntil } from '../../harness/wait.ts';
import { runUntilCommitted, supervise, Supervisor } from './harness/workloads.ts';

interface Parts {
  /** What the transaction does before its commit. */
  readonly work: string;
  readonly afterCommit?: string;
  readonly autoCommit?: boolean;
  readonly autoResolve?: boolean;
}

/**
 * A pipeline from `orders` to `payments`, for kafkajs or Confluent's KafkaJS API. It exits after an error of
 * the client, which a loaded machine can cause: the consumer would go on for ever with an unusable producer.
 */
function pipeline({ profile }: TestClient, parts: Parts): Program {
  const { work, afterCommit = '', autoCommit = false, autoResolve = true } = parts;
  const start =
    profile === 'kafkajs'
      ? `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'payments-0', idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: 'payments' });
const group = { consumerGroupId: 'payments' };`
      : `import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['kafka:9092'] } });
const producer = kafka.producer({ kafkaJS: { transactionalId: 'payments-0' } });
const consumer = kafka.consumer({ kafkaJS: { groupId: 'payments', fromBeginning: true, autoCommit: ${autoCommit} } });
const group = { consumer };`;
  const only = (option: string): string => (profile === 'kafkajs' ? option : '');
  const code = `${start}
let hasFailed = false;
async function eachBatch({ batch, resolveOffset }) {
  let last;
  const tx = await producer.transaction().catch(() => process.exit(1));
  try {
    ${work}
  } catch (error) {
    if (error.message !== 'No such order') process.exit(1);
    await tx.abort().catch(() => process.exit(1));
    throw error;
  }
  await tx.commit().catch(() => process.exit(1));
  ${afterCommit}
}
export async function run() {
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['orders'], ${only('fromBeginning: true')} });
  await consumer.run({ ${only(`autoCommit: ${autoCommit},`)} eachBatchAutoResolve: ${autoResolve}, eachBatch });
}`;
  return { language: 'js', code };
}

const each = (body: string): string => `for (const message of batch.messages) { ${body} }`;
const SEND =
  "await tx.send({ topic: 'payments', messages: [{ key: 'key', value: message.value }] }); last = message.offset;";
const sendOffsets = (offset = 'batch.lastOffset()'): string =>
  `await tx.sendOffsets({ ...group, topics: [{ topic: batch.topic, partitions: [{ partition: batch.partition, offset: String(BigInt(${offset}) + 1n) }] }] });`;

// Both strike at the second record of a batch.
const FAIL_ONCE =
  "if (last !== undefined && !hasFailed) { hasFailed = true; throw new Error('No such order'); }";
const STOP = 'if (last !== undefined) break;';
const retriedOffsets = (before = ''): string =>
  `for (let left = 5; ; left -= 1) { ${before} try { ${sendOffsets()} break; } catch (error) { if (left === 0) throw error; } }`;

/** Runs a pipeline until it has committed all of its input, and gives that input. */
type Run = (scenario: Scenario, client: TestClient, program: Program) => Promise<string[]>;

/** Confluent's first batches have one record. */
const backlog: Run = async (scenario, client, program) => {
  const input = Array.from({ length: 10 }, (_, index) => String(index));
  await scenario.cluster.write(scenario.name('orders'), input);
  await supervise(scenario, client, program)(input.length);
  return input;
};

const lateOffsets: Run = async (scenario, client, program) => {
  await scenario.cluster.write(scenario.name('orders'), ['a']);
  await supervise(scenario, client, program)(1, await inject(scenario, FAULTS.addOffsetsLate));
  return ['a'];
};

/** The process dies after its first transaction, before a commit of its consumer has reached the broker. */
const crashAfterCommit: Run = async (scenario, client, program) => {
  const supervisor = new Supervisor(scenario, client, program);
  const commits = (): number =>
    scenario.calls.filter(({ operation, failed }) => operation === 'commit' && !failed).length;
  scenario.intercept = (api) => (api === 'OffsetCommit' ? { kind: 'lose-request' } : undefined);
  await scenario.cluster.write(scenario.name('orders'), ['a']);
  await supervisor.keepRunning();
  await waitUntil('it commits', () => commits() > 0);
  supervisor.kill();
  scenario.intercept = () => undefined;
  await scenario.cluster.write(scenario.name('orders'), ['b']);
  await runUntilCommitted(scenario, [supervisor], 2);
  return ['a', 'b'];
};

interface Case {
  readonly name: string;
  readonly rule: string;
  readonly run: Run;
  readonly damage: 'loses' | 'doubles';
  readonly reported: Parts;
  readonly corrected: Parts;
}

const CASES: readonly Case[] = [
  {
    name: 'resolveOffset before the commit',
    rule: 'require-rewind-after-abort',
    run: backlog,
    damage: 'loses',
    reported: { work: `${each(`${FAIL_ONCE} ${SEND} resolveOffset(last);`)} ${sendOffsets()}` },
    corrected: {
      work: `${each(`${FAIL_ONCE} ${SEND}`)} ${sendOffsets()}`,
      afterCommit: 'resolveOffset(last);',
    },
  },
  {
    name: 'a batch that is left early',
    rule: 'require-matching-offsets',
    run: backlog,
    damage: 'loses',
    reported: { work: `${each(`${STOP} ${SEND}`)} ${sendOffsets()}` },
    corrected: {
      work: `${each(`${STOP} ${SEND}`)} ${sendOffsets('last')}`,
      afterCommit: 'resolveOffset(last);',
      autoResolve: false,
    },
  },
  {
    name: 'a transaction without offsets',
    rule: 'require-matching-offsets',
    run: crashAfterCommit,
    damage: 'doubles',
    reported: { work: each(SEND), autoCommit: true },
    corrected: { work: `${each(SEND)} ${sendOffsets()}` },
  },
  {
    name: 'a retry after a time-out of sendOffsets',
    rule: 'no-transactional-send-retry',
    run: lateOffsets,
    damage: 'doubles',
    reported: { work: retriedOffsets(each(SEND)) },
    corrected: { work: `${each(SEND)} ${retriedOffsets()}` },
  },
];

// A stall of the machine adds a time-out to the injected fault; a wrong claim fails every attempt.
describe.concurrent('on a real broker', { retry: 2, timeout: 120_000 }, () => {
  describe.each(clientsOf('kafkajs', 'confluent'))('$name', (client) => {
    describe.each(CASES)('$name', ({ rule, run, damage, reported, corrected }) => {
      function outcomeOf(parts: Parts) {
        const program = pipeline(client, parts);
        return Scenario.run({ output: 'payments' }, async (scenario) => {
          const input = await run(scenario, client, program);
          const delivered = await scenario.delivered();
          return {
            isReported: lint(program.code, 'pipeline.js').some((report) => report.rule === rule),
            loses: input.some((value) => !delivered.includes(value)),
            doubles: new Set(delivered).size < delivered.length,
          };
        });
      }
      const SOUND = { isReported: false, loses: false, doubles: false };

      it(`is reported, and ${damage} records`, async () => {
        expect(await outcomeOf(reported)).toEqual({ ...SOUND, isReported: true, [damage]: true });
      });

      it('delivers each record once when corrected', async () => {
        expect(await outcomeOf(corrected)).toEqual(SOUND);
      });
    });
  });

  describe.each(clientsOf('platformatic', 'rdkafka'))('$name', (client) => {
    it.for([
      ['the send too', ['a', 'a']],
      ['only sendOffsets', ['a']],
    ] as const)('repeats %s after a time-out of sendOffsets, and delivers %j', ([repeated, delivered]) =>
      Scenario.run({}, async (scenario) => {
        const transaction = await (await client.connect(await scenario.startApplication())).begin();
        const injection = await inject(scenario, FAULTS.addOffsetsLate);
        await transaction.send('a');
        await rejectionOf(transaction.sendOffsets());
        await injection.end();
        if (repeated === 'the send too') await transaction.send('a');
        await eventually('the offsets are sent', transaction.sendOffsets);
        await transaction.commit();

        expect(await scenario.delivered()).toEqual(delivered);
      }),
    );
  });
});
