import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';
import type { Operation } from '../../../../src/taxonomy/index.ts';
import { Cluster } from './cluster.ts';
import { startProxy, type Api, type Interceptor } from './proxy.ts';
import { signal } from '../../../harness/wait.ts';

/** A finished call of a transactional operation. */
export interface Call {
  readonly operation: Operation;
  readonly failed: boolean;
  readonly error?: unknown;
}

/** The output topic refuses larger batches. */
export const MAX_RECORD_BYTES = 2000;

export interface ScenarioOptions {
  /** The topic that the application writes to; `orders` by default. */
  readonly output?: 'orders' | 'payments';
  /** The number of partitions of that topic; 1 by default. */
  readonly partitions?: number;
  /** That topic is compacted, so it refuses a record without a key. */
  readonly isCompacted?: boolean;
  /** The number of partitions of the other topic; 1 by default. */
  readonly inputPartitions?: number;
  readonly transactionTimeoutMs?: number;
  /** The broker's port; by default that of the broker which `npm run test:broker` started. */
  readonly port?: number;
}

/** Where a fault can pause the application. */
export type Breakpoint = 'after begin' | 'before sendOffsets' | 'before commit' | 'before abort';

/**
 * The requests that change what a consumer sees. JoinGroup is one: a crashed kafkajs consumer restarts itself
 * and would take the partition.
 */
const WRITES: readonly Api[] = [
  'Produce',
  'OffsetCommit',
  'JoinGroup',
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
  'TxnOffsetCommit',
  'EndTxn',
];

/**
 * One run of an application, from its start to its exit. Its clients reach the broker through a proxy of its
 * own.
 */
export class Application {
  /** The bootstrap address for its clients. */
  address = '';
  hasExited = false;
  /** Stands in for `process` as the source of signals. */
  readonly signals = new EventEmitter();
  private readonly closers: (() => Promise<unknown>)[] = [];

  /** How often it has sent offsets. */
  offsetsSent = 0;

  readonly scenario: Scenario;
  readonly instance: string;

  /** @param instance - The name of the service's instance, which stays the same when it is restarted. */
  constructor(scenario: Scenario, instance: string) {
    this.scenario = scenario;
    this.instance = instance;
  }

  /** Registers how to close a client that the application has created. */
  onExit(close: () => Promise<unknown>): void {
    this.closers.push(close);
  }

  /**
   * Stands in for the end of the process: from now on the proxy drops the application's writes, and its
   * clients are closed.
   */
  exit(): void {
    this.hasExited = true;
    for (const close of this.closers.splice(0)) close().catch(() => undefined);
  }
}

/**
 * One test's own topics, group and transactional ids on a shared broker, and the record of what its
 * applications did.
 */
export class Scenario {
  readonly calls: Call[] = [];
  /** The ids of the producers that its applications have created. */
  readonly transactionalIds = new Set<string>();
  readonly transactionTimeoutMs: number;
  readonly outputTopic: string;
  intercept: Interceptor = () => undefined;

  private readonly prefix = randomUUID().slice(0, 8);
  private readonly applications: Application[] = [];
  private readonly breakpoints = new Map<Breakpoint, () => Promise<void>>();
  private failure = signal();

  readonly cluster: Cluster;

  private constructor(
    cluster: Cluster,
    { output = 'orders', transactionTimeoutMs = 120_000 }: ScenarioOptions,
  ) {
    this.cluster = cluster;
    this.outputTopic = this.name(output);
    this.transactionTimeoutMs = transactionTimeoutMs;
  }

  /** Runs a test body in a new scenario that has the topics `orders` and `payments`. */
  static async run<T>(options: ScenarioOptions, body: (scenario: Scenario) => Promise<T>): Promise<T> {
    const scenario = new Scenario(new Cluster(options.port ?? sharedBrokerPort()), options);
    try {
      await scenario.cluster.createTopics([
        {
          topic: scenario.name(options.output === 'payments' ? 'orders' : 'payments'),
          numPartitions: options.inputPartitions ?? 1,
        },
        {
          topic: scenario.outputTopic,
          numPartitions: options.partitions ?? 1,
          configEntries: [
            { name: 'max.message.bytes', value: String(MAX_RECORD_BYTES) },
            { name: 'cleanup.policy', value: options.isCompacted ? 'compact' : 'delete' },
          ],
        },
      ]);
      return await body(scenario);
    } finally {
      for (const application of scenario.applications) application.exit();
      await scenario.cluster.close();
    }
  }

  /** What a topic, group or transactional id of the docs is called on the broker. */
  name(inDocs: string): string {
    return `${this.prefix}-${inDocs}`;
  }

  async startApplication(instance = '0'): Promise<Application> {
    const application = new Application(this, instance);
    application.address = await startProxy(this.cluster.port, (api, request) => {
      if (!application.hasExited) return this.intercept(api, request);
      return WRITES.includes(api) ? { kind: 'lose-request' } : undefined;
    });
    this.applications.push(application);
    return application;
  }

  /** How often the runs of an instance have sent offsets. */
  offsetsSentBy(instance: string): number {
    const runs = this.applications.filter((application) => application.instance === instance);
    return runs.reduce((sum, { offsetsSent }) => sum + offsetsSent, 0);
  }

  /** Runs an action the next time an application reaches the breakpoint; the application waits for it. */
  once(breakpoint: Breakpoint, action: () => Promise<void>): void {
    this.breakpoints.set(breakpoint, action);
  }

  async reach(breakpoint: Breakpoint): Promise<void> {
    const action = this.breakpoints.get(breakpoint);
    this.breakpoints.delete(breakpoint);
    await action?.();
  }

  record(call: Call): void {
    this.calls.push(call);
    if (!call.failed) return;
    this.failure.fire();
    this.failure = signal();
  }

  /** Resolves when the next operation fails. */
  nextFailure(): Promise<void> {
    return this.failure.done;
  }

  /** Starts a second producer for each transactional id in use. */
  async fence(): Promise<void> {
    for (const id of this.transactionalIds) await this.cluster.fence(id);
  }

  /**
   * Ends the applications and their open transactions, and returns what a `read_committed` consumer gets from
   * the output topic.
   */
  async delivered(): Promise<string[]> {
    for (const application of this.applications) application.exit();
    await this.fence();
    return this.cluster.readCommitted(this.outputTopic);
  }
}

function sharedBrokerPort(): number {
  const port = process.env['KAFKA_TEST_PORT'];
  if (port === undefined) {
    throw new Error('No broker is running: start these tests with `npm run test:broker`.');
  }
  return Number(port);
}
