/*
 * Executes a branch, and records what it means for the errors being handled: it may limit a retry, or make a
 * finding uncertain (a doubt).
 */
import { DoubtReason, withDoubt } from '../domain/doubts.js';
import { has, wasInvalidated, Status, type ErrorRecord } from '../domain/errors.js';
import { isJoined } from '../domain/join.js';
import { isWithin, type Site } from '../domain/sites.js';
import type { State } from '../domain/state.js';
import { Flag, hasFlag, PROGRESS, freshTermsOf, type Term, type Value } from '../domain/values.js';
import type { Branch } from '../ir/instructions.js';
import { onlyGuards } from '../ir/uses.js';
import { isModelCode } from '../project/project.js';
import { isLogCall } from './calls/escalation.js';
import { assume, type Split } from './conditions.js';
import { mayBeEmpty } from './empty-loops.js';
import {
  caughtErrors,
  doubt,
  errorsWhere,
  hasIsolatedFailure,
  markBounded,
  markBoundedBy,
} from './error-flow.js';
import { isAfterFailure, type Interpreter, type Position } from './interpreter.js';
import { incrementedValuesOf, testsSize } from './operators.js';
import { outcomeByDefault } from './overrides.js';
import { isTestOfBuffer } from './queues.js';

const isNumeric = (test: Value): boolean =>
  hasFlag(test, Flag.Counter | Flag.Numeric) || (test.kind === 'constant' && typeof test.value === 'number');

/**
 * Whether a numeric test may limit the number of attempts. In a loop, outside the error's handler, it must
 * read a counter or the clock. A test such as `batch.length > 100` is about the data.
 */
const mayCountAttempts = ({ errors }: State, test: Value, { site, isInLoop }: Position): boolean =>
  !isInLoop ||
  isModelCode(site.at) ||
  hasFlag(test, Flag.Counter | Flag.Volatile) ||
  errors.some(({ origins }) => origins.some(({ handler }) => handler && isWithin(site, handler)));

/**
 * Whether a `<` test has a bound that was a constant until paths were joined, as in `i < (flag ? 1 : n)`. On
 * this path the loop may run only once.
 */
function hasJoinedBound(test: Value | undefined): boolean {
  if (test?.kind !== 'term') return false;
  if (test.op === '!') return hasJoinedBound(test.args[0]);
  return (
    test.op === '<' &&
    test.args.some((arg) => isJoined(arg) && hasFlag(arg, Flag.Local) && !hasFlag(arg, Flag.Counter))
  );
}

/** Chooses the sides to follow when the test of a loop could be either true or false. */
function atLoopTest(code: Branch, test: Value, [yes, no]: readonly [State, State], site: Site): Split {
  const staying = code.no === code.loopExit ? yes : code.yes === code.loopExit ? no : undefined;
  if (!staying) return [yes, no];
  if (hasJoinedBound(test)) {
    doubt(staying, caughtErrors(staying), site, DoubtReason.Progress);
    for (const session of staying.sessions) {
      if (session.phase === 'committed') {
        staying.putSession({ ...session, doubt: withDoubt(session.doubt, site, DoubtReason.Progress) });
      }
    }
  }
  // A loop is assumed to run at least once. If the handler has compared the counter, as in
  // `if (attempt === max) throw error`, it is assumed to deal with the last attempt, so the loop does not end
  // by its own test.
  const isLastAttemptHandled =
    hasFlag(test, Flag.Counter) && staying.errors.some((error) => has(error, Status.Counted));
  if (!staying.isEnteringLoop && hasIsolatedFailure(staying, site)) {
    return staying === yes ? [undefined, no] : [yes, undefined];
  }
  if (!staying.isEnteringLoop && !isLastAttemptHandled) return [yes, no];
  return staying === yes ? [yes, undefined] : [undefined, no];
}

/** The fresh terms of a test, with the counter that `this.retries++` has stored in place of its old value. */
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
  // Whoever overrides the flag in `{ throwOnError: true, ...options }` has chosen to handle the failure.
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

export function branch(
  interpreter: Interpreter,
  state: State,
  code: Branch,
  test: Value,
  position: Position,
): Split {
  interpreter.events.branched(state, test, code, position.site);
  const isOnError = test.taint !== 0;
  const onlyLogs = (): boolean => onlyGuards(code, (call) => isLogCall(interpreter, call));
  if (state.errors.length > 0 && isNumeric(test) && !isOnError && !onlyLogs()) {
    markBounded(state);
    if (!code.loopExit && mayCountAttempts(state, test, position)) markBounded(state, Status.Counted);
  }
  const [yes, no] = assume(interpreter, state, test, position.site);
  if (yes) interpreter.coverage.branched(code.at, yes, true);
  if (no) interpreter.coverage.branched(code.at, no, false);
  if (!isOnError && isAfterFailure(interpreter, state)) {
    if (yes && no) {
      interpreter.events.tookSide(yes, test, true, code, position.site);
      interpreter.events.tookSide(no, test, false, code, position.site);
    } else {
      interpreter.events.decided(state, [test]);
    }
  }
  // For a test on an error, `host.split` has already recorded the doubts.
  if (!yes || !no || isOnError) return [yes, no];
  for (const path of [yes, no]) {
    if (code.loopExit) {
      markBounded(path);
      continue;
    }
    markBoundedBy(path, position.site, path === yes);
    keepOutcome(interpreter, path, test, path === yes);
    if (path.errors.length > 0 && !isTestOfBuffer(interpreter, path, test)) {
      doubtErrors(interpreter, path, test, path === yes, position);
    }
    doubtTransactions(path, test, path === yes, position.site);
  }
  const { loopExit } = code;
  if (!loopExit || (testsSize(test) && mayBeEmpty(interpreter, yes, position, loopExit))) return [yes, no];
  return atLoopTest(code, test, [yes, no], position.site);
}
