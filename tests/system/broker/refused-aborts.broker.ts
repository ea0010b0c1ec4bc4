// Whether each client refuses an abort after a failure, and whether the record is committed. The rules draw
// conclusions from a successful abort, so these outcomes are literal, and not read from the profiles.

import { setTimeout as sleep } from 'node:timers/promises';
import type { KafkaJS } from '@confluentinc/kafka-javascript';
import { afterAll, describe, expect, it } from 'vitest';
import { LIBRDKAFKA_CODES } from '../../../src/clients/codes/librdkafka.ts';
import { rejectionOf } from '../../harness/clients/observed-error.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { eventually, signal } from '../../harness/wait.ts';
import type { TestClient, TestTransaction } from './clients/client.ts';
import { CLIENTS, clientsOf, IS_EXTRA, requireExtra } from './clients/index.ts';
import { JavaBridge } from './clients/java.ts';
import { FAULTS, holdRequests, inject, type Fault } from './harness/faults.ts';
import { succeeds } from './harness/recovery.ts';
import { Scenario } from './harness/scenario.ts';

type Family = 'kafkajs' | 'librdkafka' | 'platformatic' | 'apache';
type Outcome = `${'refused' | 'succeeds'}, ${'committed' | 'not committed'}`;
type Transaction = Pick<TestTransaction, 'send' | 'commit' | 'abort'>;

interface Subject {
  readonly name: string;
  readonly family: Family;
  /** Creates a producer, and returns its function that begins a transaction. */
  connect(scenario: Scenario): Promise<() => Promise<Transaction>>;
}

const subjectOf = (client: TestClient): Subject => ({
  name: client.name,
  family: client.profile === 'kafkajs' || client.profile === 'platformatic' ? client.profile : 'librdkafka',
  async connect(scenario) {
    const producer = await client.connect(await scenario.startApplication());
    return () => producer.begin();
  },
});

let bridge: JavaBridge | undefined;
afterAll(() => bridge?.stop());

const APACHE: Subject = {
  name: 'Apache',
  family: 'apache',
  async connect(scenario) {
    bridge ??= new JavaBridge();
    const application = await scenario.startApplication();
    const settings = ['max.block.ms=5000', `transaction.timeout.ms=${scenario.transactionTimeoutMs}`];
    const producer = await bridge.createProducer(application, { settings });
    await producer.initTransactions();
    return async () => {
      await producer.beginTransaction();
      return {
        send: (value) => producer.send({ value }),
        commit: producer.commitTransaction,
        abort: producer.abortTransaction,
      };
    };
  },
};

/** The default run leaves out the cases that wait for a time-out, and Apache's client, which needs a JVM. */
const RUNS_ALL = IS_EXHAUSTIVE || IS_EXTRA;
const SUBJECTS = [...CLIENTS.map(subjectOf), ...(IS_EXHAUSTIVE ? [APACHE] : [])];

/** The broker sees no EndTxn until the commit has failed. It then gets the first, if that is only late. */
const endTxnRequest = (how: 'lost' | 'late'): Fault => ({
  name: `EndTxn request ${how}`,
  arm(scenario, strike) {
    const deliver = holdRequests(scenario, 'EndTxn', () => {
      strike(async () => {
        scenario.intercept = () => undefined;
        if (how === 'late') await deliver();
      });
    });
  },
});

interface Case {
  readonly fault: Fault;
  /** A second send comes between the fault and the commit. */
  readonly strikesSecondSend?: true;
  readonly isSlow?: true;
  readonly expected: Outcome;
  readonly except?: Partial<Record<Family, Outcome>>;
}

const CASES: readonly Case[] = [
  // kafkajs sends no EndTxn for a transaction to which it has added nothing.
  {
    fault: FAULTS.fencedBeforeSend,
    expected: 'refused, not committed',
    except: { kafkajs: 'succeeds, not committed' },
  },
  { fault: FAULTS.fencedBeforeCommit, expected: 'refused, not committed' },
  { fault: FAULTS.fencedBeforeCommit, strikesSecondSend: true, expected: 'refused, not committed' },
  { fault: FAULTS.transactionTimeout, isSlow: true, expected: 'refused, not committed' },
  {
    fault: FAULTS.transactionTimeout,
    strikesSecondSend: true,
    isSlow: true,
    expected: 'refused, not committed',
    except: { apache: 'succeeds, not committed' },
  },
  {
    fault: endTxnRequest('lost'),
    expected: 'refused, not committed',
    except: { platformatic: 'succeeds, not committed' },
  },
  { fault: endTxnRequest('late'), expected: 'refused, committed' },
  { fault: FAULTS.endTxnLost, expected: 'refused, committed' },
  { fault: FAULTS.endTxnLate, isSlow: true, expected: 'refused, committed' },
];

/** The begin of a producer that has committed once, so that its connections are open. */
function warmBegin(scenario: Scenario, subject: Subject): Promise<() => Promise<Transaction>> {
  return eventually('a first transaction is committed', async () => {
    const begin = await subject.connect(scenario);
    const transaction = await begin();
    await transaction.send('warm-up');
    await transaction.commit();
    return begin;
  });
}

async function outcomeOf(scenario: Scenario, abort: Promise<boolean>): Promise<Outcome> {
  const verdict = (await abort) ? 'succeeds' : 'refused';
  const isCommitted = (await scenario.delivered()).includes('struck');
  return `${verdict}, ${isCommitted ? 'committed' : 'not committed'}`;
}

// A stall of the machine adds a time-out to the injected fault; a wrong claim fails every attempt.
describe.concurrent.each(SUBJECTS)('the abort of $name', { retry: 2 }, (subject) => {
  const { family } = subject;

  for (const { fault, strikesSecondSend, isSlow, expected, except } of CASES) {
    it.runIf(RUNS_ALL || !isSlow)(
      `after: ${fault.name}${strikesSecondSend ? ', and another send' : ''}`,
      () =>
        Scenario.run({ ...fault.options }, async (scenario) => {
          const begin = await warmBegin(scenario, subject);
          const injection = await inject(scenario, fault);
          const transaction = await begin();
          async function work(): Promise<void> {
            await transaction.send('struck');
            if (strikesSecondSend) {
              await scenario.reach('before commit').then(() => transaction.send('second'));
            }
            await transaction.commit();
          }
          await rejectionOf(work());
          await injection.end();

          expect(injection.hasStruck()).toBe(true);
          expect(await outcomeOf(scenario, succeeds(transaction.abort()))).toBe(except?.[family] ?? expected);
        }),
    );
  }

  // Apache's calls block, so none can overtake another.
  it.skipIf(family === 'apache')('while the commit is pending', () =>
    Scenario.run({}, async (scenario) => {
      const transaction = await (await warmBegin(scenario, subject))();
      await transaction.send('struck');
      const [sent, answer] = [signal(), signal()];
      scenario.intercept = (api) => {
        if (api !== 'EndTxn') return undefined;
        sent.fire();
        return { kind: 'delay-response', until: answer.done };
      };
      const commit = succeeds(transaction.commit());
      await sent.done;
      const abort = succeeds(transaction.abort());
      await Promise.race([abort, sleep(500)]);
      answer.fire();
      await commit;

      expect(await outcomeOf(scenario, abort)).toBe(
        family === 'platformatic' ? 'succeeds, committed' : 'refused, committed',
      );
    }),
  );
});

describe.concurrent.each(clientsOf('confluent'))('the abort of $name', { retry: 2 }, (client) => {
  it('after a commit that has timed out because its record has expired', () =>
    Scenario.run({}, async (scenario) => {
      const application = await scenario.startApplication();
      const { Kafka, logLevel } = (requireExtra()(client.specifier) as { KafkaJS: typeof KafkaJS }).KafkaJS;
      const transactionalId = scenario.name('orders-0');
      scenario.transactionalIds.add(transactionalId);
      const kafka = new Kafka({ kafkaJS: { brokers: [application.address], logLevel: logLevel.NOTHING } });
      // The record expires within the five seconds for which the commit waits.
      const producer = kafka.producer({ 'message.timeout.ms': 1000, kafkaJS: { transactionalId } });
      application.onExit(() => producer.disconnect());
      await producer.connect();
      await producer.transaction();
      scenario.intercept = (api) => (api === 'Produce' ? { kind: 'lose-request' } : undefined);
      void succeeds(producer.send({ topic: scenario.outputTopic, messages: [{ value: 'struck' }] }));
      const error = await rejectionOf(producer.commit());
      scenario.intercept = () => undefined;

      expect(error).toMatchObject({ code: LIBRDKAFKA_CODES.ERR__TIMED_OUT });
      // librdkafka may need longer than one call to reconnect.
      const abort = producer.abort().catch(() => producer.abort());
      expect(await outcomeOf(scenario, succeeds(abort))).toBe('succeeds, not committed');
    }));
});
