import type { ClientId } from '../../../../src/clients/index.ts';
import type { Application } from '../harness/scenario.ts';

/** Short enough to wait for, and far longer than a request takes on loopback. */
export const REQUEST_TIMEOUT_MS = 5000;

/** A transaction, the same for all clients. */
export interface TestTransaction {
  /** The client's own handle, or its producer where it has none. */
  readonly native: unknown;
  /** Sends one record without a key. */
  readonly send: (value: string) => Promise<unknown>;
  readonly sendOffsets: () => Promise<unknown>;
  readonly commit: () => Promise<unknown>;
  readonly abort: () => Promise<unknown>;
}

/** A producer with the transactional id `orders-0`, which writes to `orders`. */
export interface TestProducer {
  /** The client's own object, for programs that take a producer. */
  readonly native: unknown;
  begin(): Promise<TestTransaction>;
}

/** One real client package. */
export interface TestClient {
  readonly name: string;
  readonly profile: ClientId;
  /** The specifier by which the docs import it. */
  readonly specifier: string;
  /**
   * The package as the application gets it: with short time-outs, no logging, and its operations reported to
   * the scenario.
   */
  moduleFor(application: Application): unknown;
  /** Creates a producer, ready to begin. `isHighLevel` asks the RdKafka API for its `HighLevelProducer`. */
  connect(application: Application, isHighLevel?: boolean): Promise<TestProducer>;
}
