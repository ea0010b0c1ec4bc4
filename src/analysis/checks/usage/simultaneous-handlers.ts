/*
 * Finds the handlers that are known to run at the same time, although each runs one call at a time: those of
 * two consumers, of two workers, or of a worker and a scheduled job.
 *
 *   new Worker('orders', publishOrder);
 *   new Worker('refunds', publishRefund);
 *
 * Handlers that exclude each other do not count, as in `if (mode === 'orders') … else …`. Nor does one that
 * is started after another has been stopped.
 */
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { includesFact, newMark, type Fact } from '../../domain/state.ts';
import { stops } from '../../domain/stopping-methods.ts';
import { libraryNameOf, union, type Value } from '../../domain/values.ts';
import { runsBesideOthers } from '../../engine/entry-points/concurrency.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import type { ClientCall, Creation } from '../../kafka/events.ts';

/** The path has started a handler, and has stopped nothing since. */
const RUNNING = newMark();

interface Start {
  /** What calls the handler. Two handlers with the same caller are not known to overlap. */
  readonly caller: Value | Site | 'scheduler';
  readonly isConsumer: boolean;
  /** The queue to whose slots it adds one. Each slot runs the jobs of all of that queue's handlers. */
  readonly slotsOf: Value | undefined;
  readonly entry: Site;
  /** The conditions under which it is started. */
  readonly facts: readonly Fact[];
  /** Another handler was running by then. */
  readonly isLater: boolean;
}

const implies = (facts: readonly Fact[], others: readonly Fact[]): boolean =>
  others.every((other) => includesFact(facts, other));

const areSimultaneous = (a: Start, b: Start): boolean =>
  a.caller !== b.caller &&
  a.entry === b.entry &&
  (a.isLater || b.isLater) &&
  (implies(a.facts, b.facts) || implies(b.facts, a.facts));

export class SimultaneousHandlers {
  readonly #ofHandler = new Map<Value, Start[]>();
  readonly #starts: Start[] = [];
  readonly #ofProducer = new Map<Value, readonly Start[]>();
  /** For each producer, the first decorated method that has used it, such as one with `@Process('a')`. */
  readonly #decorated = new Map<Value, Value>();
  /** The producers that a loop creates again after it has started a handler. Each handler has its own. */
  readonly #ofOneHandler = new Set<Value>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  #start(
    { state, site, args }: Invocation,
    caller: Start['caller'],
    isConsumer: boolean,
    slotsOf?: Value,
  ): void {
    const isLater = (state.marks & RUNNING) !== 0;
    const start = { caller, isConsumer, slotsOf, entry: entrySiteOf(site), facts: state.facts, isLater };
    this.#starts.push(start);
    state.marks |= RUNNING;
    for (const arg of args) {
      for (const handler of state.get(arg)?.fields.values() ?? []) {
        this.#ofHandler.getOrInsert(handler, []).push(start);
      }
      this.#ofHandler.getOrInsert(arg, []).push(start);
    }
  }

  noteCreation({ state, created, previous }: Creation): void {
    if (previous && state.marks & RUNNING) this.#ofOneHandler.add(created);
  }

  /** Records a call such as `consumer.run({ eachMessage })`. */
  noteConsumer({ receiver, invocation }: ClientCall, isAfterStop: boolean): void {
    const { state, args } = invocation;
    if (isAfterStop) state.marks &= ~RUNNING;
    if (args.length > 0 && state.isOnSuccessPath) this.#start(invocation, receiver, true);
  }

  /** Records a call such as `new Worker(name, handler)` or `worker.close()`. */
  noteLibraryCall(callee: Value, call: Invocation): void {
    const { models } = this.interpreter;
    const { state, site, args, code } = call;
    const name = libraryNameOf(callee);
    if (name === undefined || !state.isOnSuccessPath) return;
    if (stops(code?.path.at(-1) ?? '', 'library')) state.marks &= ~RUNNING;

    const [first] = args;
    if (!first || !models.entryKindOf(name, site.at.file)) return;
    const queue = models.jobQueueOf(name, state.get(first)?.fields);
    // Two schedules may never meet. A loop may start one worker for each name.
    if (models.isScheduler(name)) {
      this.#start(call, 'scheduler', false);
    } else if (queue && runsBesideOthers(this.interpreter, queue, call)) {
      this.#start(call, site.child(first, site.at), false, queue.sharesSlots && call.receiver);
    }
  }

  /** Records that the running handler uses a producer, and says with which kind of handler it shares that. */
  noteUse(producer: Value): 'consumers' | 'jobs' | undefined {
    const { entry } = this.interpreter;
    if (!entry || this.#ofOneHandler.has(producer)) return undefined;
    if (entry.isDecoratedWorker) {
      const first = this.#decorated.getOrInsert(producer, entry.callee);
      return first === entry.callee ? undefined : 'jobs';
    }

    const starts = this.#ofHandler.get(entry.callee) ?? [];
    const users = union(this.#ofProducer.get(producer) ?? [], starts);
    this.#ofProducer.set(producer, users);
    // `queue.process('publish', publish); queue.process('clean', clean);` can run two jobs of `publish`.
    const slots = this.#starts.filter(
      ({ slotsOf }) => slotsOf && starts.some((start) => start.slotsOf === slotsOf),
    );
    const rivals = [...users, ...slots].filter((other) =>
      starts.some((start) => areSimultaneous(start, other)),
    );
    if (rivals.length === 0) return undefined;
    return [...starts, ...rivals].every(({ isConsumer }) => isConsumer) ? 'consumers' : 'jobs';
  }
}
