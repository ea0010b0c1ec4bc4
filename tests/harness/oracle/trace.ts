import type { ClientId, ErrorVariant } from '../../../src/clients/index.ts';
import type { Operation } from '../../../src/taxonomy/index.ts';

/**
 * An error that a run injects: the nth call of an operation fails with it.
 */
export interface Fault {
  readonly operation: Operation;
  /** Which call of the operation fails, counted from 1 over all producers of the run. */
  readonly occurrence: number;
  /** `once`: that call alone. `always`: that call and every later one, on the line if there is one. */
  readonly repeats: 'once' | 'always';
  readonly line?: number | undefined;
  /** The error, as the client's profile describes it. */
  readonly variant: ErrorVariant;
}

/** How a call ended; `pending` until it has. A call past the step bound never ends. */
export type Outcome = 'pending' | 'ok' | 'failed';

/** A call of a client's operation. */
export interface OperationEvent {
  readonly client: ClientId;
  readonly operation: Operation;
  /** The producer's number: each producer made in the run has its own. */
  readonly producer: number;
  /**
   * The transaction's number; undefined for what is done outside of one. That of a begin is known once it has
   * succeeded.
   */
  transaction: number | undefined;
  /** Fingerprints of the records or offsets that are sent: equal records have equal ones. */
  readonly records: readonly string[];
  /**
   * The line of the program's text that made the call; undefined where nothing of the program is on the
   * stack.
   */
  readonly line: number | undefined;
  outcome: Outcome;
  /** What it failed with. */
  error: unknown;
  /**
   * Which call of its operation it is among those that can be made to fail, counted from 1; undefined for one
   * that cannot.
   */
  occurrence: number | undefined;
  /** The fault that made it fail; undefined for an error of the client's own. */
  fault: Fault | undefined;
  /** When it began and ended, in the order of everything that a run records. */
  readonly beganAt: number;
  endedAt: number | undefined;
}

/**
 * Something that only the client or the consumer notices: a producer's own send beside an open transaction,
 * offsets committed through the consumer, a cancelled transaction, a call that the client does not have or
 * misinterprets. Also a call of the application's own services, such as a clean-up or a response.
 */
export interface SideEffect {
  readonly is: 'sent-outside' | 'consumer-commit' | 'local-end' | 'misunderstood' | 'application';
  readonly producer: number | undefined;
  readonly line: number | undefined;
  readonly at: number;
  readonly what: string;
}

/** How a function of the program that was called from outside ended. */
export interface Entry {
  readonly name: string;
  outcome: 'returned' | 'threw' | 'pending';
  /** What it returned or threw. */
  value: unknown;
  readonly beganAt: number;
  endedAt: number | undefined;
}

/** Everything that a run records. */
export interface Trace {
  readonly events: readonly OperationEvent[];
  readonly sideEffects: readonly SideEffect[];
  readonly entries: readonly Entry[];
  /** What was handed to error callbacks, emitters and other code that the program does not contain. */
  readonly surfaced: readonly unknown[];
  /** Unhandled rejections, and what listeners and timers threw. */
  readonly unhandled: readonly unknown[];
  /** The application's own errors, and when they were thrown. */
  readonly ownErrors: readonly { readonly at: number; readonly error: Error }[];
  /** The process was ended, with this code. */
  readonly exit: { readonly code: unknown; readonly at: number } | undefined;
  /** The step bound was reached. */
  readonly endless: boolean;
  /** The run was ended while the program would have gone on. */
  readonly isCut: boolean;
  /** It was cut off in a loop of timers. */
  readonly isBusy: boolean;
  /** When a timer of the program's has fired. */
  readonly wakes: readonly number[];
}

/** The most operations that a run does: more are the sign of a loop without an end. */
export const STEP_BOUND = 48;

/** Thrown to stop code that runs on after `process.exit` or past the step bound. */
export class Stopped extends Error {}

/** What is known of a call when it starts. */
export type OperationStart = Pick<
  OperationEvent,
  'client' | 'operation' | 'producer' | 'transaction' | 'records'
>;

/** Writes the trace of a run, and says which calls are to fail. A back end has one for each run. */
export class Recorder implements Trace {
  readonly events: OperationEvent[] = [];
  readonly sideEffects: SideEffect[] = [];
  readonly entries: Entry[] = [];
  readonly surfaced: unknown[] = [];
  readonly unhandled: unknown[] = [];
  readonly ownErrors: { readonly at: number; readonly error: Error }[] = [];
  exit: { readonly code: unknown; readonly at: number } | undefined;
  endless = false;
  #now = 0;
  #producers = 0;
  #transactions = 0;
  readonly #calls = new Map<Operation, number>();
  isCut = false;
  isBusy = false;
  readonly wakes: number[] = [];

  readonly faults: readonly Fault[];
  readonly lineOf: () => number | undefined;

  /**
   * @param faults - The errors to inject.
   * @param lineOf - The line of the program that is making a call now.
   */
  constructor(faults: readonly Fault[], lineOf: () => number | undefined) {
    this.faults = faults;
    this.lineOf = lineOf;
  }

  /** Records that a producer is made. */
  newProducer(client: ClientId): number {
    const producer = ++this.#producers;
    const event = this.begin({ client, operation: 'create', producer, transaction: undefined, records: [] });
    this.succeeded(event);
    return producer;
  }

  newTransaction(): number {
    return ++this.#transactions;
  }

  /** The next moment of the run. */
  tick(): number {
    return ++this.#now;
  }

  /** Nothing is recorded any more: the process has ended, or the run does not end by itself. */
  get isOver(): boolean {
    return this.exit !== undefined || this.endless;
  }

  /** Records that a call is made. */
  begin({ client, operation, producer, transaction, records }: OperationStart): OperationEvent {
    // Field by field: V8 gives each object that extends a spread a shape of its own, which makes every read
    // of it slow.
    const event: OperationEvent = {
      client,
      operation,
      producer,
      transaction,
      records,
      occurrence: undefined,
      line: this.lineOf(),
      outcome: 'pending',
      error: undefined,
      fault: undefined,
      beganAt: this.tick(),
      endedAt: undefined,
    };
    if (this.isOver) return event;
    if (this.events.length >= STEP_BOUND) this.endless = true;
    else this.events.push(event);
    return event;
  }

  /** The fault that a call is to fail with; to be asked once for each call that reaches the broker. */
  faultOf(event: OperationEvent): Fault | undefined {
    const call = (this.#calls.get(event.operation) ?? 0) + 1;
    this.#calls.set(event.operation, call);
    event.occurrence = call;
    return this.faults.find(
      ({ operation, occurrence, repeats, line }) =>
        operation === event.operation &&
        (call === occurrence ||
          (repeats === 'always' && call > occurrence && (line === undefined || line === event.line))),
    );
  }

  succeeded(event: OperationEvent): void {
    event.outcome = 'ok';
    event.endedAt = this.tick();
  }

  failed(event: OperationEvent, error: unknown, fault?: Fault): void {
    event.outcome = 'failed';
    event.error = error;
    event.fault = fault;
    event.endedAt = this.tick();
  }

  sideEffect(is: SideEffect['is'], producer: number | undefined, what = ''): void {
    if (!this.isOver) this.sideEffects.push({ is, producer, line: this.lineOf(), at: this.tick(), what });
  }

  /** Records an error of the application's own. */
  ownError(error: Error): Error {
    this.ownErrors.push({ at: this.tick(), error });
    return error;
  }

  /** The program has ended its process. */
  exited(code: unknown): void {
    if (!this.isOver) this.exit = { code, at: this.tick() };
  }
}
