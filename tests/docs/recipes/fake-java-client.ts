/*
 * Producers with the Java client's API, on a broker in memory. They fail where a test says so, and record
 * each call that KIP-1050 forbids.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Position } from '../../harness/java-recipes.ts';

type ProducerCall = 'create' | 'init' | 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort' | 'close';
export type Call = ProducerCall | 'poll' | 'groupMetadata' | 'seek' | 'closeConsumer';

export const javaError = (name: string, cause?: Error): Error =>
  Object.assign(new Error(name, { cause }), { name });

export const TIMEOUT = javaError('TimeoutException');
export const ABORTABLE = javaError('TransactionAbortableException');
export const WRAPPED_ABORTABLE = javaError('KafkaException', ABORTABLE);
export const FENCED = javaError('ProducerFencedException');

/** The errors that the tests inject at each call. */
export const ERRORS = {
  'a timeout': TIMEOUT,
  'an abortable error': ABORTABLE,
  'a wrapped abortable error': WRAPPED_ABORTABLE,
  'a wrapped timeout': javaError('KafkaException', TIMEOUT),
  fencing: FENCED,
  'an invalid configuration': javaError('TopicAuthorizationException'),
  'an unknown error': new Error('unknown'),
  'a rejection without an error': undefined,
};

export interface Fault {
  readonly call: Call;
  readonly error: unknown;
  /** How many of these calls succeed first. */
  readonly skip?: number;
  /** The broker has executed the send or the commit, although it fails. */
  readonly takesEffect?: boolean;
  /** The send resolves, and the commit throws its error. */
  readonly showsAtCommit?: boolean;
}

export const GROUP = { groupId: 'payments' };

type State = 'new' | 'ready' | 'open' | 'must-abort' | 'in-doubt' | 'broken' | 'closed';

const ALLOWED_CALLS: Readonly<Record<State, readonly Call[]>> = {
  new: ['init', 'close'],
  ready: ['begin', 'close'],
  open: ['send', 'sendOffsets', 'commit', 'abort', 'close'],
  'must-abort': ['abort', 'close'],
  'in-doubt': ['commit', 'close'],
  broken: ['close'],
  closed: [],
};

function stateAfter(call: Call, error: unknown, before: State): State {
  const isAbortable = error === ABORTABLE || error === WRAPPED_ABORTABLE;
  if (call === 'close') return 'closed';
  if (call === 'commit' && error === TIMEOUT) return 'in-doubt';
  if (call === 'commit' && isAbortable && before !== 'in-doubt') return 'must-abort';
  const isSend = call === 'send' || call === 'sendOffsets';
  if (isSend && (isAbortable || error === TIMEOUT)) return 'must-abort';
  return 'broken';
}

export class FakeJavaClient {
  readonly calls: Call[] = [];
  /** The values that a `read_committed` consumer gets. */
  readonly committed: string[] = [];
  /** The group's committed offset for each partition. */
  readonly offsets = new Map<number, bigint>();
  readonly forbiddenCalls: string[] = [];
  readonly producers: FakeProducer[] = [];
  /** The faults that have not struck yet. They strike in order. */
  readonly faults: Fault[];
  private skipped = 0;

  constructor(faults: readonly Fault[] = []) {
    this.faults = [...faults];
  }

  readonly createProducer = async (): Promise<FakeProducer> => {
    const fault = this.record('create');
    await nextTurn();
    if (fault) throw fault.error;
    if (this.openProducers() > 0) this.forbiddenCalls.push('create before the close of the last producer');
    const producer = new FakeProducer(this);
    this.producers.push(producer);
    return producer;
  };

  openProducers(): number {
    return this.producers.filter(({ state }) => state !== 'closed').length;
  }

  /** Records a call, and returns the fault that strikes it. */
  record(call: Call): Fault | undefined {
    this.calls.push(call);
    const [next] = this.faults;
    if (next?.call !== call || this.skipped++ < (next.skip ?? 0)) return undefined;
    this.skipped = 0;
    return this.faults.shift();
  }
}

class FakeProducer {
  state: State = 'new';
  private written: string[] = [];
  private offsets: Position[] = [];
  /** Before 4.4, Apache's client keeps the offsets of a failed call, and sends them with the next one's. */
  private pendingOffsets: Position[] = [];
  private hiddenFault: Fault | undefined;

  private readonly client: FakeJavaClient;

  constructor(client: FakeJavaClient) {
    this.client = client;
  }

  initTransactions(): Promise<void> {
    return this.execute('init', 'ready');
  }

  beginTransaction(): Promise<void> {
    return this.execute('begin', 'open');
  }

  send(message: { readonly value: string }): Promise<void> {
    // Like a real wrapper, this throws at once for a message that is no object.
    const { value } = message;
    if (value === 'large') return Promise.reject(javaError('RecordTooLargeException'));
    return this.execute('send', 'open', () => this.written.push(value));
  }

  async sendOffsetsToTransaction(offsets: Position[], group: unknown): Promise<void> {
    if (group !== GROUP) this.client.forbiddenCalls.push("sendOffsets without the consumer's group");
    this.pendingOffsets.push(...offsets);
    await this.execute('sendOffsets', 'open', () => (this.offsets = [...this.pendingOffsets]));
    this.pendingOffsets = [];
  }

  commitTransaction(): Promise<void> {
    return this.execute('commit', 'ready', () => {
      this.client.committed.push(...this.written.splice(0));
      for (const { partition, offset } of this.offsets.splice(0)) this.client.offsets.set(partition, offset);
    });
  }

  abortTransaction(): Promise<void> {
    this.hiddenFault = undefined;
    return this.execute('abort', 'ready', () => {
      this.written = [];
      this.offsets = [];
    });
  }

  close(): Promise<void> {
    return this.execute('close', 'closed');
  }

  private async execute(call: Call, next: State, effect?: () => unknown): Promise<void> {
    const injected = this.client.record(call);
    const fault = call === 'commit' ? (this.hiddenFault ?? injected) : injected;
    // Other callers run in the meantime.
    await nextTurn();

    if (!ALLOWED_CALLS[this.state].includes(call)) {
      this.client.forbiddenCalls.push(`${call} in the state ${this.state}`);
      throw javaError('IllegalStateException');
    }
    if (call === 'send' && fault?.showsAtCommit) {
      this.hiddenFault = fault;
      return;
    }
    if (!fault || fault.takesEffect) effect?.();
    this.state = fault ? stateAfter(call, fault.error, this.state) : next;
    if (fault) throw fault.error;
  }
}
