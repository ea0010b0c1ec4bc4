import type { Fault, Trace } from '../../../harness/oracle/trace.ts';
import type { Call } from './explore.ts';

/** An input that a run has read, and its value. */
export interface Input<C extends Call> {
  readonly answer: unknown;
  /** Its value in another run. */
  readonly in: (call: C, faults: readonly Fault[]) => unknown;
}

/**
 * Records what a run reads: flags, items and the results of error tests. Two runs are equal if the same calls
 * fail and these agree.
 */
export interface InputLog<C extends Call> {
  /** Starts a new run. */
  start(call: C, faults: readonly Fault[]): void;
  /** What the latest run has read. */
  readonly read: ReadonlyMap<string, Input<C>>;
}

/** A run in the cache. */
export interface KnownRun {
  readonly trace: Trace;
  /** Whether its violations have been collected. */
  checked: 'no' | 'as-unusual' | 'yes';
}

interface Entry<C extends Call> {
  readonly faults: readonly Fault[];
  readonly read: readonly Input<C>[];
  /** The same run under each list of faults that it cannot distinguish from its own. */
  readonly runs: Map<string, KnownRun>;
}

/** A cache of runs, keyed by the calls that fail and the inputs that were read. */
export class KnownRuns<C extends Call> {
  readonly #entries = new Map<string, Entry<C>[]>();
  readonly #faults = new Map<string, Fault>();
  readonly #ids = new Map<object, number>();

  private readonly inputs: InputLog<C>;

  constructor(inputs: InputLog<C>) {
    this.inputs = inputs;
  }

  #id(value: object): number {
    let id = this.#ids.get(value);
    if (id === undefined) this.#ids.set(value, (id = this.#ids.size));
    return id;
  }

  /** Interns a fault. */
  fault(fault: Fault): Fault {
    const key = `${placeOf(fault)} ${this.#id(fault.variant)}`;
    const known = this.#faults.get(key);
    if (!known) this.#faults.set(key, fault);
    return known ?? fault;
  }

  /** The run with these faults, if it follows from a cached one. */
  find(call: C, faults: readonly Fault[]): KnownRun | undefined {
    const entry = this.#entries
      .get(faults.map(placeOf).join())
      ?.find(({ read }) => read.every((input) => input.in(call, faults) === input.answer));
    if (!entry) return undefined;
    const key = this.#keyOf(faults);
    let run = entry.runs.get(key);
    if (!run) {
      const own = entry.runs.get(this.#keyOf(entry.faults));
      if (!own) return undefined;
      entry.runs.set(key, (run = { trace: withFaults(own.trace, entry.faults, faults), checked: 'no' }));
    }
    return run;
  }

  /** Caches a run. */
  add(faults: readonly Fault[], trace: Trace): KnownRun {
    const run: KnownRun = { trace, checked: 'no' };
    const entry = {
      faults,
      read: [...this.inputs.read.values()],
      runs: new Map([[this.#keyOf(faults), run]]),
    };
    const places = faults.map(placeOf).join();
    const known = this.#entries.get(places);
    if (known) known.push(entry);
    else this.#entries.set(places, [entry]);
    return run;
  }

  #keyOf(faults: readonly Fault[]): string {
    return faults.map((fault) => this.#id(fault)).join();
  }
}

const placeOf = ({ operation, occurrence, repeats, line }: Fault): string =>
  `${operation} ${occurrence} ${repeats} ${line ?? ''}`;

/** A run in which the same calls have failed with other errors. */
function withFaults(trace: Trace, before: readonly Fault[], after: readonly Fault[]): Trace {
  const events = trace.events.map((event) => {
    const at = event.fault ? before.indexOf(event.fault) : -1;
    return at < 0 ? event : { ...event, fault: after[at] };
  });
  return { ...trace, events };
}
