/*
 * Runs a program with every group of errors injected at every call, then with further failures in whatever it
 * does next.
 */
import type { ErrorVariant } from '../../../../src/clients/index.ts';
import { fakes } from '../../../harness/oracle/fakes/index.ts';
import {
  causeLostIn,
  effectOf,
  isAnsweredByClient,
  violationsOf,
  type Violation,
} from '../../../harness/oracle/invariants.ts';
import type { Program } from '../../../harness/oracle/program.ts';
import { run, type Driver } from '../../../harness/oracle/run.ts';
import type { OperationEvent, Fault, Trace } from '../../../harness/oracle/trace.ts';
import type { Group } from './groups.ts';
import { KnownRuns, type InputLog, type KnownRun } from './known-runs.ts';

/** One invocation of a program, with its arguments. */
export interface Call {
  readonly driver: Driver;
  /** Its violations count as minor. */
  readonly isUnusual: boolean;
}

/** A program, and the failures to inject into it. */
export interface Plan<C extends Call> {
  readonly program: Program;
  readonly calls: Iterable<C>;
  /** The errors to inject into a call, one group for each behaviour that the program can distinguish. */
  readonly groupsFor: (event: OperationEvent) => readonly Group[];
  /** The same errors, grouped by category only. */
  readonly effectsFor: (event: OperationEvent) => readonly Group[];
  /** If the program tests no error, later failures are injected by category only. */
  readonly testsErrors: boolean;
  /** The number of failures in a run. One more may hit an abort. */
  readonly depth: number;
  /** If given, runs that must repeat an earlier one are skipped. */
  readonly inputs: InputLog<C> | undefined;
  /** The line of the call that the program is making. */
  readonly lineOf: () => number | undefined;
}

/** A violation, and whether it took more than one failure. */
export type Shown = Violation & { readonly isCompound: boolean };

/** What the runs of a program have shown. */
export interface Exploration {
  readonly shown: readonly Shown[];
  /** The rows that an injected variant represents. */
  readonly rowsOf: (variant: ErrorVariant) => Iterable<ErrorVariant['row']>;
  readonly runs: number;
  /** The lines of the calls that the client accepted in some run. */
  readonly accepted: ReadonlySet<number | undefined>;
  /** The lines of the failed calls after which the client refused a call of the program. */
  readonly failedBeforeRefusal: ReadonlySet<number | undefined>;
  /** The lines of the failed calls after which the program exited. */
  readonly failedBeforeExit: ReadonlySet<number | undefined>;
  /** Whether the client refused any call. */
  readonly hasRefusal: boolean;
}

/** A run whose calls after `since` are still to be failed. */
interface Prefix {
  readonly trace: Trace;
  readonly faults: readonly Fault[];
  readonly since: number;
  readonly isUnusual: boolean;
}

/** A loop's first iterations fail with every group, the next by category only, and later ones not at all. */
const FULL_ITERATIONS = 2;
const FAILED_ITERATIONS = 3;

const overlaps = (a: OperationEvent, b: OperationEvent): boolean =>
  a !== b && a.beganAt < (b.endedAt ?? Infinity) && (a.endedAt ?? Infinity) > b.beganAt;

/** Equal for runs in which the same calls had the same outcomes. */
const signatureOf = ({ events, entries }: Trace): string =>
  `${events.map(({ operation, line, outcome }) => `${operation}${line ?? 0}${outcome}`).join()} ${entries.at(-1)?.outcome ?? ''}`;

/** Explores a program breadth first. */
export async function explore<C extends Call>(plan: Plan<C>): Promise<Exploration> {
  const { program, inputs, lineOf, depth } = plan;
  const shown = new Map<ErrorVariant | undefined, Map<string, Shown>>();
  const rows = new Map<ErrorVariant, Group['rows']>();
  const accepted = new Set<number | undefined>();
  const failedBeforeRefusal = new Set<number | undefined>();
  const failedBeforeExit = new Set<number | undefined>();
  const known = inputs && new KnownRuns(inputs);
  let hasRefusal = false;
  let runs = 0;

  function show(violation: Violation, isCompound: boolean, isUnusual: boolean): void {
    const { invariant, event, error } = violation;
    const isMinor = isUnusual || violation.isMinor;
    const variant = error?.fault?.variant;
    const ofVariant = shown.get(variant) ?? new Map<string, Shown>();
    const key = [invariant, event?.line, error?.line, isMinor, isCompound].join();
    shown.set(variant, ofVariant.set(key, { invariant, event, error, isMinor, isCompound }));
  }

  async function execute(call: C, faults: readonly Fault[]): Promise<KnownRun> {
    runs++;
    inputs?.start(call, faults);
    const trace = await run(program, fakes, { driver: call.driver, faults, asksAlways: true, lineOf });
    const lastRefusal = trace.events.findLastIndex(isAnsweredByClient);
    hasRefusal ||= lastRefusal >= 0;
    for (const [index, event] of trace.events.entries()) {
      if (!isAnsweredByClient(event)) accepted.add(event.line);
      if (event.fault && index < lastRefusal) failedBeforeRefusal.add(event.line);
      if (event.fault && trace.exit) failedBeforeExit.add(event.line);
    }
    return known?.add(faults, trace) ?? { trace, checked: 'no' };
  }

  async function traceOf(call: C, faults: readonly Fault[], isUnusual: boolean): Promise<Trace> {
    const done = known?.find(call, faults) ?? (await execute(call, faults));
    if (done.checked === 'no' || (done.checked === 'as-unusual' && !isUnusual)) {
      for (const violation of violationsOf(done.trace)) show(violation, faults.length > 1, isUnusual);
      done.checked = isUnusual ? 'as-unusual' : 'yes';
    }
    return done.trace;
  }

  for (const call of plan.calls) {
    const seen = new Set<string>();
    const queue: Prefix[] = [
      { trace: await traceOf(call, [], call.isUnusual), faults: [], since: 0, isUnusual: call.isUnusual },
    ];

    const inject = async (prefix: Prefix, event: OperationEvent, wanted: Fault): Promise<Trace> => {
      const fault = known?.fault(wanted) ?? wanted;
      const faults = [...prefix.faults, fault];
      // Concurrent calls that fail with an error each.
      const isUnusual =
        prefix.isUnusual ||
        (faults.length > 1 &&
          (event.beganAt <= prefix.since ||
            prefix.trace.events.some((other) => other.fault && overlaps(other, event))));
      const trace = await traceOf(call, faults, isUnusual);
      const failure = trace.events.find((one) => one.fault === fault);
      const lost = failure && causeLostIn(prefix.trace, trace, prefix.faults.at(-1), failure);
      if (lost) show(lost, true, isUnusual);
      if (faults.length > depth || !failure?.endedAt) return trace;
      const isFatal = effectOf(event.client, event.operation, fault.variant) === 'application-recoverable';
      // A lasting failure may look like a single one until something else fails, too.
      const key = [faults.length, isFatal, depth > 2 && fault.repeats, signatureOf(trace)].join();
      if (!seen.has(key)) queue.push({ trace, faults, since: failure.endedAt, isUnusual });
      seen.add(key);
      return trace;
    };

    for (const prefix of queue) {
      const iterations = new Map<number | undefined, number>();
      for (const event of prefix.trace.events) {
        const { operation, occurrence, line } = event;
        if (
          occurrence === undefined ||
          operation === 'close' ||
          (event.outcome === 'failed' && !event.fault)
        ) {
          continue;
        }
        if (
          (event.endedAt ?? Infinity) <= prefix.since ||
          (prefix.faults.length >= depth && operation !== 'abort')
        ) {
          continue;
        }
        const iteration = (iterations.get(line) ?? 0) + 1;
        iterations.set(line, iteration);
        if (iteration > FAILED_ITERATIONS) continue;
        const isByCategory = iteration > FULL_ITERATIONS || (prefix.faults.length > 0 && !plan.testsErrors);
        for (const group of isByCategory ? plan.effectsFor(event) : plan.groupsFor(event)) {
          const { variant } = group;
          rows.set(variant, group.rows);
          const { events } = await inject(prefix, event, {
            operation,
            occurrence,
            repeats: 'once',
            line,
            variant,
          });
          // A lasting failure differs only if the operation is called again.
          if (events.some((one) => one.operation === operation && (one.occurrence ?? 0) > occurrence)) {
            await inject(prefix, event, { operation, occurrence, repeats: 'always', line, variant });
          }
        }
      }
    }
  }
  return {
    shown: [...shown.values()].flatMap((ofVariant) => [...ofVariant.values()]),
    rowsOf: (variant) => rows.get(variant) ?? [],
    runs,
    accepted,
    failedBeforeRefusal,
    failedBeforeExit,
    hasRefusal,
  };
}
