import { describe, expect, it } from 'vitest';
import { createRequire } from 'node:module';
import {
  profileOf,
  type Behaviour,
  type CallStyle,
  type ErrorVariant,
} from '../../../../src/clients/index.ts';
import type { Operation } from '../../../../src/taxonomy/index.ts';
import type { ConsumedRecord } from '../../../harness/oracle/back-end.ts';
import { plainProgram } from '../../../harness/oracle/program.ts';
import { run, type Driver } from '../../../harness/oracle/run.ts';
import type { Fault, Trace } from '../../../harness/oracle/trace.ts';
import { CLIENTS_IN_USE, type ClientInUse } from '../../../harness/oracle/fakes/clients-in-use.ts';
import { fakes } from '../../../harness/oracle/fakes/index.ts';

const require = createRequire(import.meta.url);

const MAIN: Driver = {
  moduleOf: (specifier) => (specifier.startsWith('node:') ? (require(specifier) as unknown) : undefined),
  drive: (exports, running) => {
    running.call('main', exports['main'] as () => unknown);
  },
};

const CONSUMED: ConsumedRecord = { topic: 'orders', partition: 0, offset: 41, key: 'key', value: 'value' };

/** Runs what `main` does with a client. */
async function runMain({ head }: ClientInUse, main: string, faults: readonly Fault[] = []): Promise<Trace> {
  const text = `${head}
const attempt = async (act) => { try { return await act(); } catch (error) { return error; } };
exports.main = async () => {${main}};`;
  return run(plainProgram('main.js', text), fakes, { driver: MAIN, faults, consumed: [CONSUMED] });
}

async function valueOf(use: ClientInUse, main: string, faults?: readonly Fault[]): Promise<unknown> {
  const { entries } = await runMain(use, main, faults);
  const { outcome, value } = entries.at(-1) ?? {};
  if (outcome !== 'returned') throw new Error(`main ${outcome ?? 'was not called'}`, { cause: value });
  return value;
}

const variantsOf = ({ client }: ClientInUse, operation: Operation, style: CallStyle = 'callback') =>
  profileOf(client).variantsOf(operation, style);

const failing = (operation: Operation, variant: ErrorVariant): Fault => ({
  operation,
  occurrence: 1,
  repeats: 'once',
  variant,
});

function failureOf(use: ClientInUse, operation: Operation, row: ErrorVariant['row']): Fault {
  const variant = variantsOf(use, operation).find((one) => one.row === row);
  if (!variant) throw new Error(`${use.client} has no ${row} of ${operation}`);
  return failing(operation, variant);
}

const BEGUN = `
  const one = make();
  await one.connect();
  await one.init();
  await one.begin();
  await one.send('a');
  await one.sendOffsets();`;

const isTimeout = ({ row }: ErrorVariant): boolean => row === 'TimeoutException';

const hasFailed = 'instanceof Error';

/** Does the call again work after it has timed out, in one way or another? */
const resumes = (end: 'commit' | 'abort') => async (use: ClientInUse) => {
  const timeOuts = variantsOf(use, end).filter(({ row }) => row === 'TimeoutException');
  const isResumed: unknown[] = [];
  for (const variant of timeOuts) {
    isResumed.push(
      await valueOf(
        use,
        `${BEGUN}
  await attempt(one.${end});
  return !((await attempt(one.${end})) ${hasFailed});`,
        [failing(end, variant)],
      ),
    );
  }
  return isResumed.includes(true);
};

/** The truth values that errors have but that are never true. */
async function alwaysFalseOf(use: ClientInUse): Promise<readonly string[]> {
  const seen = new Map<string, boolean>();
  for (const operation of ['send', 'sendOffsets', 'commit', 'abort'] as const) {
    for (const variant of variantsOf(use, operation)) {
      const { events } = await runMain(
        use,
        `${BEGUN}
  await attempt(one.commit);
  await attempt(one.abort);`,
        [failing(operation, variant), ...(operation === 'abort' ? [refusedCommit(use)] : [])],
      );
      for (const { error } of events) {
        for (const [name, value] of Object.entries(error ?? {})) {
          if (typeof value === 'boolean') seen.set(name, (seen.get(name) ?? false) || value);
        }
      }
    }
  }
  return [...seen].filter(([, isEverTrue]) => !isEverTrue).map(([name]) => name);
}

/**
 * The fakes have no sequence numbers and follow KIP-1050 on refused aborts; tests/system/broker checks these
 * flags on the real clients.
 */
const NOT_FAKED = [
  'reusableAfterFailedSend',
  'parallelSends',
  'mergesRequests',
  'secondAbortCuresRefusedAbort',
  'abortProves',
  'losesRecordAfterAbort',
  'renewedByReconnect',
  'canReconnect',
  'hasAbortableAbort',
  // The generated programs always connect first.
  'needsConnect',
  // They have no serializers.
  'delaysSends',
  // Only the Java client's API has these, and it has no fake here.
  'followsKipHandling',
  'hasAnyCallStyle',
  'sendReturnsFuture',
  'sendTakesCallback',
  'reopensByOwnMethod',
  'neverQueuesBegins',
  'mayRecoverBeforeThrowing',
] as const;

type FakedFlag = Exclude<keyof Behaviour, (typeof NOT_FAKED)[number]>;

/** A commit error after which the transaction is not committed. kafkajs gets no abortable one. */
const refusedCommit = (use: ClientInUse): Fault =>
  failureOf(
    use,
    'commit',
    use.client === 'kafkajs' ? 'InvalidTxnStateException' : 'TransactionAbortableException',
  );

/** Each flag of a profile's behaviour, as the client's fake has it. */
const OBSERVED: Readonly<Record<FakedFlag, (use: ClientInUse) => Promise<unknown>>> = {
  operationsOn: (use) =>
    valueOf(
      use,
      `
  const one = make();
  await one.connect();
  await one.init();
  const transaction = await one.begin();
  return transaction && transaction !== one.producer ? 'handle' : 'producer';`,
    ),
  resumesCommit: resumes('commit'),
  resumesAbort: resumes('abort'),
  abortsAfterFailedCommit: (use) =>
    valueOf(
      use,
      `${BEGUN}
  await attempt(one.commit);
  return !((await attempt(one.abort)) ${hasFailed});`,
      [refusedCommit(use)],
    ),
  stuckAfterFailedEnd: (use) =>
    valueOf(
      use,
      `${BEGUN}
  await attempt(one.commit);
  await attempt(one.abort);
  return (await attempt(one.begin)) ${hasFailed};`,
      [refusedCommit(use)],
    ),
  ongoingAfterFailedBegin: (use) =>
    valueOf(
      use,
      `
  const one = make();
  await one.connect();
  await one.init();
  await attempt(one.begin);
  return (await attempt(one.begin)) ${hasFailed};`,
      [failureOf(use, 'begin', variantsOf(use, 'begin').some(isTimeout) ? 'TimeoutException' : 'local')],
    ),
  ongoingAfterFailedCommit: (use) =>
    valueOf(
      use,
      `${BEGUN}
  await attempt(one.commit);
  const isRefused = (await attempt(one.begin)) ${hasFailed};
  await attempt(one.abort);
  return isRefused && !((await attempt(one.begin)) ${hasFailed});`,
      [refusedCommit(use)],
    ),
  initialisedBy: async (use) => {
    const row = 'TransactionalIdAuthorizationException';
    const faults = (['init', 'begin'] as const).flatMap((operation) =>
      variantsOf(use, operation).some((variant) => variant.row === row)
        ? [failureOf(use, operation, row)]
        : [],
    );
    return valueOf(
      use,
      `
  const one = make();
  for (const call of ['connect', 'init', 'begin']) if ((await attempt(one[call])) ${hasFailed}) return call;`,
      faults,
    );
  },
  commitFlushes: async (use) => {
    const { events } = await runMain(
      use,
      `
  const one = make();
  await one.connect();
  await one.init();
  await one.begin();
  await one.send('a');
  attempt(() => one.send('b'));
  await one.commit();`,
    );
    const [, late] = events.filter(({ operation }) => operation === 'send');
    const commit = events.find(({ operation }) => operation === 'commit');
    return late?.outcome === 'ok' && (late.endedAt ?? Infinity) < (commit?.endedAt ?? 0);
  },
  offsets: (use) =>
    valueOf(use, 'return new Promise((resolve) => consume(({ offset }) => resolve(typeof offset)));'),
  alwaysFalse: alwaysFalseOf,
};

const FLAGS = Object.keys(OBSERVED) as FakedFlag[];

describe.each(CLIENTS_IN_USE)('the fake of $client ($module)', (use) => {
  const { behaviour } = profileOf(use.client);

  it('has all flags', () => {
    // A profile may leave out an optional flag, and none of those is faked.
    const given = Object.keys(behaviour).filter((flag) => !NOT_FAKED.some((other) => other === flag));

    expect(FLAGS.toSorted()).toEqual(given.toSorted());
  });

  it.each(FLAGS)('behaves as the profile says: %s', async (flag) => {
    expect(await OBSERVED[flag](use)).toEqual(behaviour[flag]);
  });
});
