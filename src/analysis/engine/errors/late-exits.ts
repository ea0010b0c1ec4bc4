/*
 * Follows a handler past an exit that comes too late to keep it from the next record:
 *
 *   catch { void shutdown(1); }                        // it awaits a flush before it exits
 *   catch { setTimeout(() => process.exit(1), 1000); }
 *
 * The engine runs such code at once, so its path ends at the exit. This adds a path on which the handler goes
 * on from where that code first waits. The errors of that path have a doubt, so only the checks that ask for
 * it see them.
 */
import { DoubtReason, withDoubt } from '../../domain/doubts.ts';
import type { ErrorOrigin, ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { newMark, returning, type Outcome, type State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import { behaviourOf } from '../entry-points/entry-kinds.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';
import { runState } from '../run-state.ts';
import { caughtErrors, updateOrigins } from './error-flow.ts';

/** The running code has waited, so the handler that has started it is ahead of it. */
const HAS_WAITED = newMark();

/** Code that a handler has started, and does not wait for. */
interface Background {
  /** The errors because of which it was started. */
  readonly errors: readonly ErrorRecord[];
  /** The states in which it first waits. */
  readonly waits: State[];
  exitsLate: boolean;
}

const backgroundsOf = runState((): Background[] => []);

/** The promise of a call that exits. A path that awaits it ends. */
export const exitPromiseOf = ({ values }: Interpreter): Value => values.term('unknown', [], { name: 'exit' });

/** Whether the handler that has started the running code may have returned by now. */
export const isInBackground = ({ marks }: State): boolean => (marks & HAS_WAITED) !== 0;

export function noteWait(interpreter: Interpreter, state: State): void {
  const background = backgroundsOf(interpreter).at(-1);
  if (!background || isInBackground(state)) return;
  background.waits.push(state.fork());
  state.marks |= HAS_WAITED;
}

export function noteExit(interpreter: Interpreter, state: State): void {
  const background = backgroundsOf(interpreter).at(-1);
  if (!background || !isInBackground(state)) return;
  // An exit after a failure of the background's own transaction is no shutdown for the earlier error.
  const isEarlier = ({ bit }: ErrorRecord): boolean => background.errors.some((old) => old.bit === bit);
  background.exitsLate ||= state.errors.every(isEarlier);
}

/** Whether a call is made after a failure, by a consumer's handler or a loop that may take another record. */
function mayPrecedeNextRecord({ entry }: Interpreter, { state, isInLoop }: Invocation): boolean {
  const repeats = isInLoop || behaviourOf(entry).consumes === true || entry?.kind === 'batch';
  return repeats && caughtErrors(state) !== 0 && !isInBackground(state);
}

/** The doubt that an origin had before the call. `if (isStopping) return;` holds for the first failure. */
function doubtBefore(errors: readonly ErrorRecord[], { site, mask }: ErrorOrigin): ErrorOrigin['doubt'] {
  const earlier = errors
    .flatMap(({ origins }) => origins)
    .find((old) => old.site === site && old.mask & mask);
  return earlier?.doubt?.reasons === DoubtReason.SharedFlag ? undefined : earlier?.doubt;
}

function markLate(state: State, errors: readonly ErrorRecord[], site: Site): void {
  updateOrigins(state, ~0, (origin) => ({
    doubt: withDoubt(doubtBefore(errors, origin), site, DoubtReason.LateExit),
  }));
}

/**
 * Runs code that its caller does not wait for.
 *
 * @param result - What the call gives on the paths that are added.
 */
export function runInBackground(
  interpreter: Interpreter,
  call: Invocation,
  result: Value,
  run: () => Outcome[],
): Outcome[] {
  if (!mayPrecedeNextRecord(interpreter, call)) return run();
  const { errors } = call.state;
  const registers = call.state.registers.slice();
  const background: Background = { errors, waits: [], exitsLate: false };

  backgroundsOf(interpreter).push(background);
  const outcomes = run();
  backgroundsOf(interpreter).pop();
  for (const { state } of outcomes) state.marks &= ~HAS_WAITED;
  if (!background.exitsLate) return outcomes;

  for (const state of background.waits) {
    state.registers = registers.slice();
    markLate(state, errors, call.site);
    outcomes.push(returning(state, result));
  }
  return outcomes;
}
