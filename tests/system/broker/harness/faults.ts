import type { Api } from './proxy.ts';
import { MAX_RECORD_BYTES, type Scenario, type ScenarioOptions } from './scenario.ts';
import { signal, waitUntil } from '../../../harness/wait.ts';

/** Ends a fault. */
type Repair = () => Promise<void>;

/** Something that goes wrong with the next transaction. */
export interface Fault {
  readonly name: string;
  /** It strikes a producer's initialisation, so it is injected before the application starts. */
  readonly strikesAtStart?: true;
  /** It strikes only transactions that carry offsets. */
  readonly needsOffsets?: true;
  /** The size to which the record of the struck transaction is padded. */
  readonly recordBytes?: number;
  /** It closes connections. Whether a client then reports a network error or a time-out depends on timing. */
  readonly closesConnections?: true;
  /** What the scenario needs for it. */
  readonly options?: ScenarioOptions;
  /** Sets the fault up. `strike` is called when it takes effect, with its repair if it lasts. */
  arm(scenario: Scenario, strike: (repair?: Repair) => void): Promise<void> | void;
}

/** A fault in progress. */
export interface Injection {
  readonly hasStruck: () => boolean;
  /** Repairs the fault unless that has happened, and waits for the repair. */
  readonly end: () => Promise<void>;
}

/** Injects a fault. It lasts until an operation of the application fails, or until `end` is called. */
export async function inject(scenario: Scenario, fault: Fault): Promise<Injection> {
  let hasStruck = false;
  let repair: Repair | undefined;
  let repairing: Promise<void> | undefined;
  const end = async (): Promise<void> => {
    repairing ??= repair?.();
    await repairing;
  };
  await fault.arm(scenario, (given) => {
    if (hasStruck) return;
    hasStruck = true;
    repair = given;
    void scenario.nextFailure().then(end);
  });
  return { hasStruck: () => hasStruck, end };
}

/** Waits until the coordinator has the scenario's transaction in one of these states. */
export async function untilTransactionIs(scenario: Scenario, ...states: readonly string[]): Promise<void> {
  for (const id of scenario.transactionalIds) {
    await waitUntil(`${id} is ${states.join(' or ')}`, async () =>
      states.includes((await scenario.cluster.transactionState(id)) ?? ''),
    );
  }
}

/** Holds back the next EndTxn request (KAFKA-17754). The result delivers it. */
export function delayNextEnd(scenario: Scenario): () => Promise<void> {
  const [release, answer] = [signal(), signal()];
  scenario.intercept = (api) => {
    if (api !== 'EndTxn') return undefined;
    scenario.intercept = () => undefined;
    return { kind: 'delay-request', until: release.done, onAnswer: answer.fire };
  };
  return async () => {
    await untilTransactionIs(scenario, 'Ongoing');
    release.fire();
    await answer.done;
  };
}

/** Holds back the next request of one kind, and loses its retries. The result delivers it. */
export function holdRequests(scenario: Scenario, held: Api, onHold?: () => void): () => Promise<void> {
  const [release, answer] = [signal(), signal()];
  let isHolding = false;
  scenario.intercept = (api) => {
    if (api !== held) return undefined;
    if (isHolding) return { kind: 'lose-request' };
    isHolding = true;
    onHold?.();
    return { kind: 'delay-request', until: release.done, onAnswer: answer.fire };
  };
  return () => {
    release.fire();
    return answer.done;
  };
}

function responseFault(api: Api, how: 'lost' | 'late' | 'lost once'): Fault {
  return {
    name: `${api} response ${how}`,
    ...(api === 'InitProducerId' && { strikesAtStart: true }),
    ...(api === 'AddOffsetsToTxn' && { needsOffsets: true }),
    ...(how !== 'late' && { closesConnections: true }),
    arm(scenario, strike) {
      const repaired = signal();
      const repair = (): Promise<void> => {
        scenario.intercept = () => undefined;
        repaired.fire();
        return repaired.done;
      };
      scenario.intercept = (requested, request) => {
        // kafkajs also initialises a second, non-transactional producer id, in `connect()`.
        const isTransactional = [...scenario.transactionalIds].some((id) => request.includes(id));
        if (requested !== api || !isTransactional) return undefined;
        strike(repair);
        if (how === 'lost once') void repair();
        return how === 'late' ? { kind: 'delay-response', until: repaired.done } : { kind: 'lose-response' };
      };
    },
  };
}

export const FAULTS = {
  fencedBeforeSend: {
    name: 'Fenced before the send',
    arm(scenario, strike) {
      scenario.once('after begin', async () => {
        await scenario.fence();
        strike();
      });
    },
  },
  fencedBeforeCommit: {
    name: 'Fenced before the commit',
    arm(scenario, strike) {
      scenario.once('before commit', async () => {
        await untilTransactionIs(scenario, 'Ongoing');
        await scenario.fence();
        strike();
      });
    },
  },
  transactionTimeout: {
    name: 'Transaction time-out',
    options: { transactionTimeoutMs: 10_000 },
    arm(scenario, strike) {
      scenario.once('before commit', async () => {
        await untilTransactionIs(scenario, 'CompleteAbort');
        strike();
      });
    },
  },
  recordTooLarge: {
    name: 'Record too large',
    recordBytes: 2 * MAX_RECORD_BYTES,
    arm(scenario, strike) {
      strike(() => scenario.cluster.liftRecordLimit(scenario.outputTopic));
    },
  },
  topicDenied: {
    name: 'Topic denied',
    async arm(scenario, strike) {
      strike(await scenario.cluster.deny('topic', scenario.outputTopic));
    },
  },
  groupDenied: {
    name: 'Group denied',
    needsOffsets: true,
    arm(scenario, strike) {
      scenario.once('before sendOffsets', async () => {
        strike(await scenario.cluster.deny('group', scenario.name('payments')));
      });
    },
  },
  transactionalIdDenied: {
    name: 'Transactional id denied before the commit',
    arm(scenario, strike) {
      scenario.once('before commit', async () => {
        await untilTransactionIs(scenario, 'Ongoing');
        const [id = ''] = scenario.transactionalIds;
        strike(await scenario.cluster.deny('transactionalId', id));
      });
    },
  },
  initLost: responseFault('InitProducerId', 'lost'),
  initLate: responseFault('InitProducerId', 'late'),
  produceLostOnce: responseFault('Produce', 'lost once'),
  produceLost: responseFault('Produce', 'lost'),
  produceLate: responseFault('Produce', 'late'),
  addOffsetsLost: responseFault('AddOffsetsToTxn', 'lost'),
  addOffsetsLate: responseFault('AddOffsetsToTxn', 'late'),
  endTxnLostOnce: responseFault('EndTxn', 'lost once'),
  endTxnLost: responseFault('EndTxn', 'lost'),
  endTxnLate: responseFault('EndTxn', 'late'),
} as const satisfies Readonly<Record<string, Fault>>;

/** Every fault that needs no broker of its own. */
export const ALL_FAULTS: readonly Fault[] = Object.values(FAULTS);

/** For programs that abort. */
export const FENCED_BEFORE_ABORT: Fault = {
  name: 'Fenced before the abort',
  arm(scenario, strike) {
    scenario.once('before abort', async () => {
      await scenario.fence();
      strike();
    });
  },
};

/** The send fails, and the response to the abort that follows is lost. */
export const FAILED_ABORT: Fault = {
  ...FAULTS.recordTooLarge,
  name: 'Record too large, and the abort fails',
  arm(scenario, strike) {
    scenario.once('before abort', async () => {
      await FAULTS.endTxnLost.arm(scenario, strike);
    });
  },
};

/**
 * The proxy answers every EndTxn with a code that a healthy broker never returns. This fault is never
 * repaired.
 */
export const refusedEndTxn = (code: number): Fault => ({
  name: `EndTxn refused with ${code}`,
  arm(scenario, strike) {
    // librdkafka sends no EndTxn for a transaction that the coordinator has not heard of.
    scenario.once('before abort', () => untilTransactionIs(scenario, 'Ongoing'));
    scenario.intercept = (api) => {
      if (api !== 'EndTxn') return undefined;
      strike();
      return { kind: 'inject-error', code };
    };
  },
});
