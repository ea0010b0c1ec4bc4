/*
 * What outlives a service's process: brokers in memory with their faults, and the producers of the real
 * kafkajs that use them.
 */
import type { Producer, Transaction } from 'kafkajs';
import {
  KafkajsCluster,
  MESSAGE_TOO_LARGE,
  REQUEST_TIMED_OUT,
} from '../../../../harness/runner/kafkajs-cluster.ts';
import type { Fault, Operation, Step } from './scenarios.ts';

export const REBALANCE_IN_PROGRESS = 27;
const REFUSALS: Partial<Record<Fault, number>> = {
  unreachable: REQUEST_TIMED_OUT,
  'too large': MESSAGE_TOO_LARGE,
  rebalance: REBALANCE_IN_PROGRESS,
};

const latency = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1));

export class World {
  readonly connected = new Set<Producer>();
  /** The operation from which each of the client's errors came. */
  readonly origins = new Map<unknown, Operation>();
  /** Runs once, before the next send. */
  interruption: (() => unknown) | undefined;
  isLookUpDown = false;

  readonly #cluster = new KafkajsCluster();
  #armed: Partial<Record<Operation, Fault | undefined>> = {};
  #active: Fault | undefined;
  #isDown = false;
  #successorEpoch: number | undefined;

  constructor() {
    this.#cluster.leaders = [0];
    this.#cluster.receive = async (request) => {
      if (request === 'addPartitions') await latency();
      if (this.#isDown) return REQUEST_TIMED_OUT;
      return this.#active && request !== 'addPartitions' ? REFUSALS[this.#active] : undefined;
    };
    this.#cluster.respond = async (request) => {
      // Simultaneous first calls each ask for an epoch, and get their responses one after the other.
      if (request === 'init') await latency();
      return this.#active === 'response lost' && request !== 'addPartitions' ? REQUEST_TIMED_OUT : undefined;
    };
  }

  get records(): string[] {
    return this.#cluster.committed.filter((one) => !one.startsWith('input '));
  }

  get offset(): number | undefined {
    const last = this.#cluster.committed.findLast((one) => one.startsWith('input '));
    return last === undefined ? undefined : Number(last.split(' ')[2]);
  }

  get successor(): 'none' | 'running' | 'fenced' {
    if (this.#successorEpoch === undefined) return 'none';
    return this.#successorEpoch === this.#cluster.epoch ? 'running' : 'fenced';
  }

  /** Ends the troubles of the previous step, and starts those of this one. */
  enter({ faults, event }: Step): void {
    this.#armed = { ...faults };
    this.#isDown = event === 'outage';
    this.isLookUpDown = event === 'look-up fails';
    this.interruption = undefined;
    if (event === 'successor starts') this.#successorEpoch = this.#cluster.fence();
  }

  async #perform<R>(operation: Operation, call: () => Promise<R>): Promise<R> {
    const { interruption } = this;
    if (operation === 'send' && interruption) {
      this.interruption = undefined;
      await interruption();
    }
    this.#active = this.#armed[operation];
    if (this.#active !== 'too large') this.#armed[operation] = undefined;
    try {
      return await call();
    } catch (error) {
      this.origins.set(error, operation);
      throw error;
    } finally {
      this.#active = undefined;
    }
  }

  /** The calls of a process that has exited never settle. */
  producer(hasExited: () => boolean): Partial<Producer> {
    const producer = this.#cluster.producer();
    const ifAlive = <R>(call: () => Promise<R>): Promise<R> =>
      hasExited() ? new Promise(() => undefined) : call();
    const perform = <R>(operation: Operation, call: () => Promise<R>) =>
      ifAlive(() => this.#perform(operation, call));
    const observed = (tx: Transaction): Transaction => ({
      ...tx,
      send: (record) => perform('send', () => tx.send(record)),
      sendOffsets: (offsets) => perform('sendOffsets', () => tx.sendOffsets(offsets)),
      commit: () => perform('commit', () => tx.commit()),
      abort: () => perform('abort', () => tx.abort()),
    });
    return {
      connect: () =>
        ifAlive(async () => {
          if (this.#isDown) throw new Error('Connection refused');
          await producer.connect();
          this.connected.add(producer);
        }),
      disconnect: () => ifAlive(() => producer.disconnect().then(() => void this.connected.delete(producer))),
      transaction: () => perform('begin', () => producer.transaction()).then(observed),
    };
  }
}
