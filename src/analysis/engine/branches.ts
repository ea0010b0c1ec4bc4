/*
 * Executes a branch, and records what it means for the errors being handled: it may limit a retry, or make a
 * finding uncertain (a doubt).
 */
import { DoubtReason, withDoubt } from '../domain/doubts.ts';
import { has, wasInvalidated, Status, type ErrorRecord } from '../domain/errors.ts';
import { isJoined } from '../domain/join.ts';
import { isWithin, type Site } from '../domain/sites.ts';
import type { State } from '../domain/state.ts';
import { Flag, hasFlag, PROGRESS, freshTermsOf, type Term, type Value } from '../domain/values.ts';
import type { Branch } from '../ir/instructions.ts';
import { onlyGuards } from '../ir/uses.ts';
import { isModelCode } from '../project/project.ts';
import { isLogCall } from './calls/escalation.ts';
import { assume, type Split } from './conditions.ts';
import { incrementedValuesOf } from './counters.ts';
import { mayBeEmpty } from './collections/empty-loops.ts';
import {
  caughtErrors,
  doubt,
  errorsWhere,
  hasIsolatedFailure,
  isInHandler,
  markBounded,
  markBoundedBy,
} from './errors/error-flow.ts';
import { isAfterFailure, type Interpreter, type Position } from './interpreter.ts';
import { testsSize } from './operators.ts';
import { outcomeByDefault } from './objects/overrides.ts';
import { isTestOfBuffer } from './collections/queues.ts';

const isNumeric = (test: Value): boolean =>
  hasFlag(test, Flag.Counter | Flag.Numeric) || (test.kind === 'constant' && typeof test.value === 'number');

/**
 * Whether a numeric test may limit the number of attempts. In a loop, outside the error's handler, it must
 * read a counter or the clock. A test such as `batch.length > 100` is about the data.
 */
const mayCountAttempts = (state: State, test: Value, { site, isInLoop }: Position): boolean =>
  !isInLoop ||
  isModelCode(site.at) ||
  hasFlag(test, Flag.Counter | Flag.Volatile) ||
  isInHandler(state, site);

/**
 * Whether a `<` test has a bound that was a constant until paths were joined, as in `i < (flag ? 1 : n)`. On
 * this path the loop may run only once.
 */
function hasJoinedBound(test: Value | undefined): boolean {
  if (test?.kind !== 'term') return false;
  if (test.op === '!') return hasJoinedBound(test.args[0]); // `i <= n` is stored as `!(n < i)`
  return (
    // On a joined value, `Flag.Local` says that one of the paths had a known value there.
    test.op === '<' &&
    test.args.some((arg) => isJoined(arg) && hasFlag(arg, Flag.Local) && !hasFlag(arg, Flag.Counter))
  );
}

/** The path that stays in a loop with a joined bound may not exist, so its errors and commits get a doubt. */
function doubtIteration(state: State, site: Site): void {
  doubt(state, caughtErrors(state), site, DoubtReason.Progress);
  for (const session of state.sessions) {
    if (session.phase === 'committed') {
      state.putSession({ ...session, doubt: withDoubt(session.doubt, site, DoubtReason.Progress) });
    }
  }
}

/** Chooses the sides to follow when the test of a loop could be either true or false. */
function atLoopTest(code: Branch, test: Value, [yes, no]: readonly [State, State], site: Site): Split {
  const staysIfTrue = code.no === code.loopExit;
  // Neither side leaves the loop directly, so there is no side to prefer.
  if (!staysIfTrue && code.yes !== code.loopExit) return [yes, no];

  const staying = staysIfTrue ? yes : no;
  if (hasJoinedBound(test)) doubtIteration(staying, site);
  // An earlier iteration has failed, and nothing has awaited that yet. Further ones show nothing new.
  if (!staying.isEnteringLoop && hasIsolatedFailure(staying, site)) {
    return staysIfTrue ? [undefined, no] : [yes, undefined];
  }

  // A loop is assumed to run at least once. If the handler has compared the counter, as in
  // `if (attempt === max) throw error`, it is assumed to deal with the last attempt, so the loop does not end
  // by its own test.
  const isLastAttemptHandled =
    hasFlag(test, Flag.Counter) && staying.errors.some((error) => has(error, Status.Counted));
  const mustStay = staying.isEnteringLoop || isLastAttemptHandled;
  if (!mustStay) return [yes, no];
  return staysIfTrue ? [yes, undefined] : [undefined, no];
}

/** The fresh terms of a test. For `this.retries++ < 5`, they include those of the incremented counter. */
const steppedFreshTermsOf = (interpreter: Interpreter, test: Value): readonly Term[] =>
  test.kind === 'term' && ['!', '<'].includes(test.op)
    ? test.args.flatMap((operand) => steppedFreshTermsOf(interpreter, operand))
    : [...freshTermsOf(test), ...freshTermsOf(incrementedValuesOf(interpreter).get(test) ?? test)];

/** Whether a test reads a counter that has changed since the error: it counts attempts, not progress. */
function countsAttempts(interpreter: Interpreter, error: ErrorRecord, test: Value, site: Site): boolean {
  // If a send has failed and the transaction is still open, a later test such as `if (failures > 0)` chooses
  // between commit and abort. It does not count attempts.
  const mayDecideTheEnd =
    error.table?.operation === 'send' &&
    !error.abort &&
    !error.origins.some(({ handler }) => handler && isWithin(site, handler));
  return (
    !mayDecideTheEnd &&
    steppedFreshTermsOf(interpreter, test).some(
      (freshTerm) => freshTerm.op === 'counter' && wasInvalidated(error, freshTerm),
    )
  );
}

/**
 * A test of the program's own state, such as `if (sent < total)`, may detect the failure. Only one side may
 * then be feasible, so the caught errors get a doubt on both.
 */
function doubtErrors(
  interpreter: Interpreter,
  state: State,
  test: Value,
  side: boolean,
  { site, isInLoop }: Position,
): void {
  // Even in a loop, two tests add a doubt: a countdown such as `--remaining === 0`, and the side that needs
  // `{ throwOnError: true, ...options }` overridden. Whoever overrides it has chosen to handle the failure.
  if (hasFlag(test, Flag.Countdown) || outcomeByDefault(test) === !side) {
    doubt(state, caughtErrors(state), site, DoubtReason.Progress, side);
  }
  // A test inside a loop adds no doubt, because each side is assumed to be taken in some iteration.
  else if (!isInLoop && hasFlag(test, PROGRESS | Flag.Shared)) {
    const errors =
      caughtErrors(state) & ~errorsWhere(state, (error) => countsAttempts(interpreter, error, test, site));
    doubt(state, errors, site, hasFlag(test, PROGRESS) ? DoubtReason.Progress : DoubtReason.SharedFlag, side);
  }
}

/**
 * A counter may select the last callback, as in `if (--remaining === 0) commit()`. It is then uncertain
 * whether the transaction stays open.
 */
function doubtTransactions(state: State, test: Value, side: boolean, site: Site): void {
  const countsWork = hasFlag(test, Flag.Counter) && caughtErrors(state) === 0;
  if (!countsWork && !hasFlag(test, Flag.Countdown)) return;
  for (const session of state.sessions) {
    if (session.phase === 'open') {
      state.putSession({ ...session, doubt: withDoubt(session.doubt, site, DoubtReason.Progress, side) });
    }
  }
}

/**
 * Makes a variable that holds the tested comparison a constant, as after `if (isLast) log(error)`. A join
 * would otherwise forget which side each path took, and a second `if (isLast)` could contradict the first.
 */
function keepOutcome({ values }: Interpreter, state: State, test: Value, side: boolean): void {
  if (!state.hasTransactionOrError || test.kind !== 'term' || !['!', '===', '<'].includes(test.op)) return;
  const outcome = values.constant(side, test.flags & (Flag.Counter | Flag.Numeric));
  state.registers = state.registers.map((value) => (value === test ? outcome : value));
}

/** After an error, a numeric test such as `attempt < 3` may limit a retry, unless it only guards a log. */
function markRetryLimit(
  interpreter: Interpreter,
  state: State,
  code: Branch,
  test: Value,
  position: Position,
): void {
  if (!isNumeric(test) || onlyGuards(code, (call) => isLogCall(interpreter, call))) return;
  markBounded(state);
  if (!code.loopExit && mayCountAttempts(state, test, position)) markBounded(state, Status.Counted);
}

/** Records that a path has taken one side of a test that could go either way, and that is not a loop's. */
function noteUndecidedSide(
  interpreter: Interpreter,
  path: State,
  test: Value,
  side: boolean,
  position: Position,
): void {
  markBoundedBy(path, position.site, side);
  keepOutcome(interpreter, path, test, side);
  if (path.errors.length > 0 && !isTestOfBuffer(interpreter, path, test)) {
    doubtErrors(interpreter, path, test, side, position);
  }
  doubtTransactions(path, test, side, position.site);
}

export function branch(
  interpreter: Interpreter,
  state: State,
  code: Branch,
  test: Value,
  position: Position,
): Split {
  const { events, coverage } = interpreter;
  const { site } = position;
  const isOnError = test.taint !== 0;
  events.branched(state, test, code, site);
  if (state.errors.length > 0 && !isOnError) markRetryLimit(interpreter, state, code, test, position);

  const [yes, no] = assume(interpreter, state, test, site);
  if (yes) coverage.branched(code.at, yes, true);
  if (no) coverage.branched(code.at, no, false);
  // For a test on an error, `host.split` has already recorded the doubts.
  if (isOnError) return [yes, no];
  if (!yes || !no) {
    if (isAfterFailure(interpreter, state)) events.decided(state, [test]); // only one side is possible
    return [yes, no];
  }

  if (isAfterFailure(interpreter, state)) {
    events.tookSide(yes, test, true, code, site);
    events.tookSide(no, test, false, code, site);
  }
  if (!code.loopExit) {
    noteUndecidedSide(interpreter, yes, test, true, position);
    noteUndecidedSide(interpreter, no, test, false, position);
    return [yes, no];
  }

  markBounded(yes);
  markBounded(no);
  // `i < records.length` may fail at once, if the function expects an empty list. Both sides are followed.
  if (testsSize(test) && mayBeEmpty(interpreter, yes, position, code.loopExit)) return [yes, no];
  return atLoopTest(code, test, [yes, no], site);
}
