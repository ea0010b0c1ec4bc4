/* A consumer with the Java client's API, on the broker of a `FakeJavaClient`. An abort does not move it. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Input, Position } from '../../harness/java-recipes.ts';
import { GROUP, type Call, type FakeJavaClient } from './fake-java-client.ts';

const MAX_POLL_RECORDS = 3;

export class FakeJavaConsumer {
  isClosed = false;
  /** Selects the inputs of the polls after the first, which may come from fewer partitions. */
  laterInputs = (inputs: readonly Input[]): readonly Input[] => inputs;
  private hasPolled = false;
  private readonly positions: Map<number, bigint>;

  private readonly client: FakeJavaClient;
  private readonly inputs: readonly Input[];
  private readonly onEnd: () => void;
  private readonly offsetOf: (offset: bigint) => unknown;

  /**
   * @param onEnd - Called by each poll that finds no input.
   * @param offsetOf - Converts an offset to the type in which the wrapper gives it.
   */
  constructor(
    client: FakeJavaClient,
    inputs: readonly Input[],
    onEnd: () => void,
    offsetOf: (offset: bigint) => unknown = BigInt,
  ) {
    this.client = client;
    this.inputs = inputs;
    this.onEnd = onEnd;
    this.offsetOf = offsetOf;
    this.positions = new Map(client.offsets);
  }

  async poll(): Promise<object[]> {
    if (this.client.producers.at(-1)?.state !== 'ready') {
      this.client.forbiddenCalls.push('poll while a transaction may be open');
    }
    const available = this.hasPolled ? this.laterInputs(this.inputs) : this.inputs;
    this.hasPolled = true;
    const batch = available
      .filter(({ partition, offset }) => offset >= (this.positions.get(partition) ?? 0n))
      .slice(0, MAX_POLL_RECORDS);
    // A poll that fails loses its records.
    for (const { partition, offset } of batch) this.positions.set(partition, offset + 1n);
    await this.execute('poll');
    if (batch.length === 0) this.onEnd();
    return batch.map((input) => ({ ...input, offset: this.offsetOf(input.offset) }));
  }

  async groupMetadata(): Promise<object> {
    await this.execute('groupMetadata');
    return GROUP;
  }

  async seek({ partition }: Omit<Position, 'offset'>, offset: bigint): Promise<void> {
    await this.execute('seek');
    this.positions.set(partition, offset);
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.execute('closeConsumer');
  }

  private async execute(call: Call): Promise<void> {
    const fault = this.client.record(call);
    await nextTurn();
    if (fault) throw fault.error;
  }
}
