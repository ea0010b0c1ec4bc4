/*
 * Runs a program and its changed text side by side, with the same inputs and the same faults. Without a fault
 * both must make the same calls with the same arguments. With one, the changed program must still do what the
 * original did afterwards.
 */
import type { Plan } from '../comparison/explore.ts';
import { fakes } from '../../../harness/oracle/fakes/index.ts';
import type { ChosenCall } from '../generated/input-tracker.ts';
import type { GeneratedProgram } from '../generated/program-text.ts';
import { planOf } from '../generated/runs.ts';
import { ANNOUNCEMENT } from '../generated/surroundings.ts';
import { run } from '../../../harness/oracle/run.ts';
import type { Fault, Trace } from '../../../harness/oracle/trace.ts';

const applicationCalls = ({ sideEffects }: Trace): string[] =>
  sideEffects.filter(({ is }) => is === 'application').map(({ what }) => what);

/**
 * Aborts and offsets are left out, since they are what some changes correct. So is the order, which an
 * `await` changes.
 */
const callsOf = (trace: Trace): string[] => [
  ...trace.events.flatMap(({ operation, records }) =>
    operation === 'abort' ? [] : `${operation}(${operation === 'send' ? records.join() : ''})`,
  ),
  ...applicationCalls(trace),
];

/** The items of a list that another lacks, or has less often. */
function missing(wanted: readonly string[], found: readonly string[]): string[] {
  const rest = [...found];
  return wanted.filter((one) => !rest.includes(one) || rest.splice(rest.indexOf(one), 1).length === 0);
}

const isRefused = ({ events }: Trace): boolean =>
  events.some(({ outcome, fault }) => outcome === 'failed' && !fault);

/** The rejection of a floating send that the client refuses is a mistake of its own. */
const crashes = ({ events, unhandled }: Trace): boolean =>
  unhandled.length > 0 &&
  !events.some(({ operation, outcome, fault }) => operation === 'send' && outcome === 'failed' && !fault);

function* harmWithoutFault(before: Trace, after: Trace): Generator<string> {
  for (const call of missing(callsOf(before), callsOf(after))) yield `no longer calls ${call}`;
  for (const call of missing(callsOf(after), callsOf(before))) yield `also calls ${call}`;
}

function* harmAfterFault(before: Trace, after: Trace): Generator<string> {
  const [was, is] = [applicationCalls(before), applicationCalls(after)];
  const responds = (calls: readonly string[]): boolean => calls.includes('response.end()');
  if (is.includes(ANNOUNCEMENT) && !was.includes(ANNOUNCEMENT) && after.events.some(isFailedCommit)) {
    yield 'announces an abort after a commit';
  }
  if (crashes(after) && before.unhandled.length === 0) yield 'leaves a rejection unhandled';
  // A process that ends holds nothing.
  if (after.exit || crashes(before)) return;
  for (const call of new Set(was)) {
    if (call.startsWith('app.release') && !is.includes(call)) yield `skips ${call}`;
  }
  if (responds(was) && !responds(is)) yield 'does not respond';
}

const isFailedCommit = ({ operation, outcome }: Trace['events'][number]): boolean =>
  operation === 'commit' && outcome === 'failed';

/** A fault of each category at each call of a run. */
const faultsIn = (plan: Plan<ChosenCall>, { events }: Trace, repeats: Fault['repeats']): Fault[] =>
  events.flatMap((event) => {
    const { operation, occurrence } = event;
    return occurrence === undefined
      ? []
      : plan.effectsFor(event).map(({ variant }) => ({ operation, occurrence, repeats, variant }));
  });

/**
 * The ways in which a changed program is worse than the original.
 *
 * @param repeats - Whether faults last. A change that adds or removes a retry is meant to change how a single
 *   fault ends.
 */
export async function harmOf(
  program: GeneratedProgram,
  text: string,
  repeats: Fault['repeats'] = 'once',
): Promise<string[]> {
  const [plan, changed] = [planOf(program), planOf({ ...program, text })];
  const harm = new Set<string>();
  for (const { driver, isUnusual } of plan.calls) {
    if (isUnusual) continue;
    const traceOf = (of: Plan<ChosenCall>, faults: readonly Fault[]): Promise<Trace> =>
      run(of.program, fakes, { driver, faults, asksAlways: true, lineOf: plan.lineOf });
    const [before, after] = [await traceOf(plan, []), await traceOf(changed, [])];
    // The program's own error is a fault too, and so is a call that the client refuses because of the
    // mistake.
    if (before.endless || before.isCut || isRefused(before)) continue;
    const compare = before.ownErrors.length > 0 ? harmAfterFault : harmWithoutFault;
    for (const one of compare(before, after)) harm.add(one);
    for (const fault of faultsIn(plan, before, repeats)) {
      const was = await traceOf(plan, [fault]);
      if (was.endless) continue;
      for (const one of harmAfterFault(was, await traceOf(changed, [fault]))) {
        harm.add(`${one} when ${fault.operation} fails`);
      }
    }
  }
  return [...harm];
}
