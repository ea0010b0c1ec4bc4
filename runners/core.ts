// What the runners of all clients share. scripts/build/runner-source.ts joins it with one adapter into the module that users print.

import { AsyncResource } from 'node:async_hooks';

/** The error categories of KIP-1050. */
export type Category =
  | 'producer-retriable'
  | 'producer-refresh-retriable'
  | 'producer-abortable'
  | 'application-recoverable'
  | 'invalid-configuration';

export type Operation = 'begin' | 'send' | 'sendOffsets' | 'commit' | 'abort';

/** Defined by the adapter. */
declare function categoryOf(error: unknown, operation: Operation): Category;

/** A Kafka failure. `cause` is the client's error. */
export class TransactionError extends Error {
  override readonly name = 'TransactionError';
  declare readonly cause: unknown;
  readonly operation: Operation;
  /** `aborted`: nothing is committed. `in-doubt`: everything or nothing is, so running the work again may duplicate it. */
  readonly outcome: 'aborted' | 'in-doubt';
  readonly category: Category;
  /** Set if the abort failed too. The next `run`, or the broker's time-out, then ends the transaction. */
  declare readonly abortError?: unknown;

  constructor(operation: Operation, cause: unknown, outcome: 'aborted' | 'in-doubt') {
    super(`Kafka ${operation} failed, transaction ${outcome}: ${String(cause)}`);
    this.cause = cause;
    this.operation = operation;
    this.outcome = outcome;
    this.category = categoryOf(cause, operation);
  }

  /** A client's error can hold values that JSON cannot, such as a BigInt. */
  toJSON(): object {
    const { name, message, operation, outcome, category } = this;
    const [cause, abortError] = [this.cause, this.abortError].map((error) => {
      if (typeof error !== 'object') return error;
      const { name, message, code, type } = Object(error) as Record<string, unknown>;
      return { name, message, code, type };
    });
    return { name, message, operation, outcome, category, cause, abortError };
  }
}

export interface Limits {
  /** The milliseconds after which a call rejects with a `TimeoutError`, its time in the queue included. No limit by default. */
  timeout?: number | undefined;
  /** How many calls can be running or waiting. Another one rejects with a `QueueFullError`. No limit by default. */
  maxPending?: number | undefined;
}

/** An AbortSignal, which older versions of `@types/node` declare only in part. */
interface Signal {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

type WorkWith<Methods, T> = (transaction: Methods) => T | Promise<T>;
/** A number, which `works.map(runner.run)` passes, is ignored. */
type RunOptions = { signal?: Signal | undefined } | number;

export interface Runner<Methods> {
  /**
   * Runs `work` in a transaction after all earlier calls, commits, and resolves to the result of `work`. Rejects with a
   * TransactionError if Kafka fails, or with the error of `work` after an abort. `work` must not wait for `run` or `close`.
   * Until the commit or abort starts, `signal` cancels the call: it rejects with the signal's reason, and commits nothing.
   */
  run<T>(work: WorkWith<Methods, T>, options?: RunOptions): Promise<T>;
  /** Waits for the earlier calls of `run`, and closes the producer. Later calls reject. */
  close(): Promise<void>;
}

/** One producer of the client. */
export interface Adapter<Methods> {
  connect?(): Promise<unknown>;
  /** Asked before each transaction but the first. */
  isUsable?(): Promise<boolean>;
  begin(calls: Calls): Promise<OpenTransaction<Methods>>;
  close(): Promise<unknown>;
}

interface OpenTransaction<Methods> {
  /** What the work gets. */
  methods: Methods;
  commit(): Promise<unknown>;
  abort(): Promise<unknown>;
  /** Whether the producer can be kept, if nothing has failed. */
  isReusable(end: 'commit' | 'abort'): boolean;
  /** Whether the error of a commit says that nothing is committed. */
  requiresAbort?(error: unknown): unknown;
  /** Whether the error of an abort says that the records may be committed. */
  mayBeCommitted?(abortError: unknown): boolean;
}

/** The calls that the work makes in one transaction. */
export class Calls {
  /** The first failure counts, whether or not the work catches it. */
  failure: TransactionError | undefined;
  settled: Promise<unknown> = Promise.resolve();
  running = 0;
  hasStarted = false;
  isOpen = true;
  readonly deadline: Deadline;

  constructor(deadline: Deadline) {
    this.deadline = deadline;
  }

  admit(): void {
    if (!this.isOpen) throw new Error('The transaction was used after its work had ended');
    this.hasStarted = true;
  }

  fail(operation: Operation, cause: unknown): void {
    this.failure ??= new TransactionError(operation, cause, 'aborted');
  }

  /** Starts a call after the earlier ones, or at once if it may overlap them. */
  async start<R>(operation: Operation, call: () => Promise<R>, mayOverlap = false): Promise<R> {
    this.admit();
    const earlier = this.settled;
    const result = (async () => {
      if (mayOverlap) return call();
      if (this.running > 0) await earlier;
      if (this.failure) throw this.failure.cause;
      return call();
    })();
    this.running += 1;
    const ended = result.catch(this.fail.bind(this, operation)).then(() => (this.running -= 1));
    this.settled = earlier.then(() => ended);
    return result;
  }
}

/** The calls with one signal share one listener: Node.js warns of more than ten. */
const cancelsOf = new WeakMap<Signal, Set<() => void>>();
function onAbort(this: Signal): void {
  for (const cancel of cancelsOf.get(this) ?? []) cancel();
}

type Deadline = ReturnType<typeof startDeadline>;

/** Cancels one call of `run` when its time is up or its signal is aborted. */
function startDeadline(timeout: number, signal: Signal | undefined) {
  let reject: (reason: unknown) => void;
  const cancelled = new Promise<never>((_, rejectCall) => (reject = rejectCall));
  let isCancelled = false;
  const cancelWith = (reason: unknown) => {
    isCancelled = true;
    reject(reason);
  };
  const cancel = () => {
    const message = `The transaction did not reach its commit within ${timeout} ms`;
    cancelWith(signal?.aborted ? signal.reason : namedError('TimeoutError', message));
  };
  const cancels = (signal && cancelsOf.get(signal)) ?? new Set<() => void>();
  signal?.addEventListener('abort', onAbort);
  if (signal) cancelsOf.set(signal, cancels.add(cancel));
  const timer = timeout === Infinity ? undefined : setTimeout(cancel, timeout);
  if (signal?.aborted) cancel();
  return {
    due: Date.now() + timeout,
    cancel,
    cancelWith,
    isCancelled: () => isCancelled,
    /** Rejects if the call is cancelled, now or before `value` settles. */
    race: <T>(value: T | Promise<T>): Promise<T> => Promise.race([cancelled, value]),
    stop() {
      clearTimeout(timer);
      if (cancels.delete(cancel) && cancels.size === 0) signal?.removeEventListener('abort', onAbort);
    },
  };
}

export function createRunner<P, Methods>(
  createProducer: () => P,
  adapt: (producer: P) => Adapter<Methods>,
  { timeout = Infinity, maxPending = Infinity }: Limits,
): Runner<Methods> {
  if (timeout !== Infinity) checkRange('timeout', timeout);
  if (maxPending !== Infinity) checkRange('maxPending', maxPending);
  let current: Adapter<Methods> | undefined;
  let previous: P | undefined;
  const waiting: { deadline: Deadline; start: () => Promise<void> }[] = [];
  let serving: Promise<void> | undefined;
  let closing: Promise<void> | undefined;
  let pending = 0;

  /** The next producer ends whatever transaction this one leaves open, so a failure to close loses nothing. */
  async function discardProducer(before?: () => Promise<unknown>): Promise<void> {
    const adapter = current;
    current = undefined;
    if (before) await errorOf(before);
    await errorOf(() => adapter?.close());
  }

  async function begin(calls: Calls): Promise<OpenTransaction<Methods>> {
    if (current?.isUsable && !(await current.isUsable())) await discardProducer();
    const isNew = !current;
    if (!current) {
      const producer = createProducer();
      if (producer === previous) throw new Error('createProducer must return a new producer');
      previous = producer;
      current = adapt(producer);
    }
    try {
      if (isNew) await current.connect?.();
      return await current.begin(calls);
    } catch (cause) {
      await discardProducer();
      throw new TransactionError('begin', cause, 'aborted');
    }
  }

  /** Aborts, and returns the error to reject with. */
  async function abort(transaction: OpenTransaction<Methods>, error: unknown, hasFailed: boolean) {
    const abortError = await errorOf(() => transaction.abort());
    // After a failure the producer may be fenced, or reuse sequence numbers so that the broker drops its next records.
    if (hasFailed || abortError || !transaction.isReusable('abort')) await discardProducer();
    if (!abortError) return error;
    const known = error instanceof TransactionError ? error : undefined;
    // Another failure can explain why the abort was refused.
    if ([abortError, known?.cause ?? abortError].every((one) => transaction.mayBeCommitted?.(one))) {
      const inDoubt = new TransactionError(known?.operation ?? 'abort', known?.cause ?? error, 'in-doubt');
      return Object.assign(inDoubt, { abortError });
    }
    const target = Object.isExtensible(error) ? error : new TransactionError('abort', error, 'aborted');
    return Object.assign(target as object, { abortError });
  }

  async function transact<T>(work: WorkWith<Methods, T>, deadline: Deadline): Promise<T> {
    await deadline.race(undefined);
    const calls = new Calls(deadline);
    const transaction = await begin(calls);
    const result = deadline.race(undefined).then(() => deadline.race(work(transaction.methods)));
    await errorOf(() => result);
    // A call that is still under way must not reach the next transaction.
    calls.isOpen = false;
    await errorOf(() => deadline.race(calls.settled));
    // The outcome of a commit or abort is worth waiting for.
    deadline.stop();
    try {
      await deadline.race(result);
      if (calls.failure) throw calls.failure;
    } catch (error) {
      if (calls.running === 0) throw await abort(transaction, calls.failure ?? error, !!calls.failure);
      // The call is cancelled, and the client has not answered. The queue goes on with a new producer, which fences this one.
      void discardProducer(() => calls.settled.then(() => transaction.abort()));
      calls.fail('send', error);
      throw error;
    }

    try {
      await transaction.commit();
    } catch (cause) {
      if (transaction.requiresAbort?.(cause))
        throw await abort(transaction, new TransactionError('commit', cause, 'aborted'), true);
      await discardProducer();
      throw new TransactionError('commit', cause, 'in-doubt');
    }
    if (!transaction.isReusable('commit')) await discardProducer();
    return result;
  }

  /** Under overload the oldest call has almost no time left. Serving it would commit nothing, and cost a producer. */
  async function serve(): Promise<void> {
    let durations: number[] = [];
    for (let call = waiting.shift(); call; call = waiting.shift()) {
      const now = Date.now();
      // The slowest of the latest calls may be an outlier.
      const [, slow = 0] = [...durations].sort((a, b) => b - a);
      const newest = waiting[waiting.length - 1] ?? call;
      // A call gives way only to one that has clearly more time.
      if (call.deadline.due - now < Math.min(1.5 * slow, 0.9 * (newest.deadline.due - now))) {
        call.deadline.cancel();
      } else {
        await call.start();
        durations = [Date.now() - now, ...durations.slice(0, 15)];
      }
    }
    serving = undefined;
  }

  return {
    async run<T>(work: WorkWith<Methods, T>, options: RunOptions = {}) {
      if (closing) throw new Error('The transaction runner is closed');
      if (pending >= maxPending)
        throw namedError('QueueFullError', `The transaction runner already has ${pending} pending calls`);
      const deadline = startDeadline(timeout, typeof options === 'number' ? undefined : options.signal);
      const result = new Promise<T>((resolve, reject) => {
        // The work keeps its caller's AsyncLocalStorage context.
        const start = AsyncResource.bind(() => transact(work, deadline).then(resolve, reject));
        waiting.push({ deadline, start });
      });
      pending += 1;
      serving ??= Promise.resolve().then(serve);
      try {
        return await deadline.race(result);
      } catch (error) {
        const index = waiting.findIndex((call) => call.deadline === deadline);
        if (index >= 0) waiting.splice(index, 1);
        throw error;
      } finally {
        deadline.stop();
        pending -= 1;
      }
    },
    close: () => (closing ??= Promise.resolve(serving).then(() => discardProducer())),
  };
}

export async function errorOf(call: () => unknown): Promise<unknown> {
  try {
    await call();
    return undefined;
  } catch (error) {
    return error;
  }
}

const namedError = (name: string, message: string): Error => Object.assign(new Error(message), { name });

/** Timers take no more than 32 bits. */
export function checkRange(option: string, value: unknown): void {
  if (typeof value !== 'number' || !(value >= 1 && value < 2 ** 31))
    throw new RangeError(`${option} must be a number from 1 to ${2 ** 31 - 1}, but is ${String(value)}`);
}
