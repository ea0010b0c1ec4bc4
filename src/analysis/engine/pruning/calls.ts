/*
 * Limits how often a function is executed once the analysis of an entry point has become expensive:
 *
 *   try { await publish(order); } catch (error) { await saveFailure(order, error); }
 *   await renderInvoice(order);
 *
 * Each state that reaches a call executes it again. With ten kinds of failure, `renderInvoice` and all that
 * it calls run eleven times. So `prunedCall`, at the end of this file, chooses one of three things:
 *
 * - Execute the call, as usual.
 * - Skip it, which treats it as an unknown call. That suits `renderInvoice`, since it cannot recover.
 * - Drop the path, if a path with the same traits (traits.ts) has already made this call.
 *
 * A function that has used up its whole budget is given up: every further call is skipped or dropped.
 */
import { oncePer } from '../../../support/memoize.ts';
import { COSTLY_STEPS } from '../../coverage-limits.ts';
import type { Outcome, State } from '../../domain/state.ts';
import type { Closure } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { allInstructionsOf } from '../../ir/uses.ts';
import { mayEscalate } from '../calls/escalation.ts';
import {
  callUnknown,
  receivesTrackedValue,
  returnsTrackedValue,
  wrapsOperation,
} from '../calls/unknown-calls.ts';
import { passesDependency } from '../entry-points/dependencies.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';
import { Stage, type CallStatistics } from './pruning.ts';
import { hasFailedCommit, hasOpenTransaction, needsNoRecovery, outlinesOf, SeenTraits } from './traits.ts';

/** A function that takes fewer steps may be a guard such as `isHealthy()`, and is always executed. */
const CHEAP_CALL = 60;

/**
 * How often a costly call runs before a path with an error may be dropped there, by the kind of path. A
 * failed commit has a high limit, because its path reaches a retry only after those of the other failures.
 */
const MAX_CALLS = { needsNoRecovery: 4, afterCommit: 32, unrecovered: 32 };

/** Whether the executions of one call have together used up its steps, and are not cheap on average. */
const isOverBudget = ({ steps, calls }: CallStatistics): boolean =>
  steps > COSTLY_STEPS.call && steps > CHEAP_CALL * calls;

/** Whether a path is spared for now. One whose producer may be broken is likeliest to show a mistake. */
const isProtected = (state: State, { calls }: CallStatistics): boolean =>
  !needsNoRecovery(state) && calls <= MAX_CALLS.unrecovered;

/** Whether a function creates no function and no instance, so that its result is plain data. */
const onlyComputes = oncePer(
  (fn: IrFunction): boolean =>
    !allInstructionsOf(fn).some(
      (code) => code.op === 'closure' || (code.op === 'call' && code.form === 'new'),
    ),
);

const escalatesIn = oncePer((interpreter: Interpreter) =>
  oncePer((fn: IrFunction) => mayEscalate(interpreter, [fn])),
);

const isInSecondCall = ({ previous }: Interpreter): boolean => previous !== undefined;

const getsOnlyData = (interpreter: Interpreter, call: Invocation): boolean =>
  !receivesTrackedValue(interpreter, call) && !passesDependency(interpreter, call);

/** Whether a call may build records, like `encode(order)`. Skipping it in a retry would hide a resend. */
const mayBuildRecords = (interpreter: Interpreter, fn: IrFunction, { code }: Invocation): boolean =>
  !fn.isAsync &&
  !code?.isDiscarded &&
  !interpreter.isValuesOnly &&
  !isInSecondCall(interpreter) &&
  !interpreter.project.isRelevant(fn);

/** Whether a call can be skipped on a path with a transaction or an error, or in a second call. */
function canSkipInTransactionOrAfterError(
  interpreter: Interpreter,
  fn: IrFunction,
  call: Invocation,
  statistics: CallStatistics,
): boolean {
  if (!isOverBudget(statistics)) return false;
  // A call may be a recovery if only failing paths make it, or if it can use a client, exit or throw.
  if (!statistics.isOnSuccessPath) return false;
  if (interpreter.project.isRelevant(fn) || escalatesIn(interpreter)(fn)) return false;

  // Severe pruning also skips a call that gets more than data, if nothing is left to end or to recover.
  const { state } = call;
  const isSeverelyPruned =
    interpreter.pruning.hasReached(Stage.Severe) && needsNoRecovery(state) && !hasOpenTransaction(state);
  return getsOnlyData(interpreter, call) || (isSeverelyPruned && !wrapsOperation(interpreter, call));
}

/** Without a transaction or an error, a call is skipped if it has used up its steps or adds nothing. */
function canSkipOutsideTransaction(
  interpreter: Interpreter,
  fn: IrFunction,
  call: Invocation,
  statistics: CallStatistics,
): boolean {
  const { project } = interpreter;
  // A loop around a transaction of this file is pruned between its iterations instead.
  const isLoopBody = call.isInLoop && fn.at.file === project.linted.file && project.mayTransact(fn);
  if (isOverBudget(statistics)) return !isLoopBody || statistics.calls > MAX_CALLS.unrecovered;

  const isShort = fn.instructionCount <= CHEAP_CALL / 2;
  if (interpreter.wiring?.has(fn) || isShort) return false;

  // A run that only computes values has no use for a function that merely runs a transaction.
  const addsNothing = project.isRelevant(fn)
    ? interpreter.isValuesOnly && project.isMereCaller(fn)
    : onlyComputes(fn);
  return addsNothing && getsOnlyData(interpreter, call);
}

/** Whether a call can count as an unknown call. */
function canSkip(
  interpreter: Interpreter,
  { fn }: Closure,
  call: Invocation,
  statistics: CallStatistics,
): boolean {
  const { pruning, project } = interpreter;
  if (statistics.isNeeded) return false; // it has returned a client's value, or begun a transaction
  const isAffordable = statistics.calls > 0 && statistics.steps < COSTLY_STEPS.entryPoint;
  if (isAffordable && mayBuildRecords(interpreter, fn, call)) return false;
  if (isProtected(call.state, statistics)) return false;

  // An unrelated function that has been costly before may be skipped, even if this entry point is not yet.
  const { hasTransactionOrError } = call.state;
  if (!hasTransactionOrError && pruning.costlyPlaces.has(fn.at) && !project.isRelevant(fn)) {
    return getsOnlyData(interpreter, call);
  }

  if (!pruning.hasReached(Stage.Costly)) return false;
  return hasTransactionOrError || isInSecondCall(interpreter)
    ? canSkipInTransactionOrAfterError(interpreter, fn, call, statistics)
    : canSkipOutsideTransaction(interpreter, fn, call, statistics);
}

/** Whether a path with an error ends at a costly call, because others like it have made that call. */
function canDrop(interpreter: Interpreter, call: Invocation, statistics: CallStatistics): boolean {
  const { pruning, ledger } = interpreter;
  const { state, site, args } = call;
  if (state.errors.length === 0 || !isOverBudget(statistics) || !pruning.hasReached(Stage.Costly)) {
    return false;
  }
  if (isProtected(state, statistics)) return false;

  statistics.seen ??= new SeenTraits();
  const outlines = needsNoRecovery(state) ? [] : outlinesOf(interpreter, state, args);
  const hasNewTrait = statistics.seen.add(state, outlines);
  if (!hasNewTrait) return true; // a path like this one has made the call

  // At the last stage, a path that needs no recovery ends despite its new trait, after enough calls.
  if (!pruning.hasReached(Stage.Exhausted) || !needsNoRecovery(state)) return false;
  const maxCalls = hasFailedCommit(state) ? MAX_CALLS.afterCommit : MAX_CALLS.needsNoRecovery;
  if (statistics.calls <= maxCalls) return false;
  ledger.noteDrop('lost-errors', site);
  return true;
}

function skip(interpreter: Interpreter, closure: Closure, call: Invocation): Outcome[] {
  // The function may have connected a new producer, or replaced a closed one.
  if (interpreter.project.isRelevant(closure.fn)) call.state.sessions = [];
  return callUnknown(interpreter, closure, call, false); // `false`: the call is not taken for a recovery
}

/** Skips a call, or drops its path if that has errors. Reports that need all their paths are withheld. */
function giveUp(interpreter: Interpreter, closure: Closure, call: Invocation): Outcome[] {
  const { ledger } = interpreter;
  const { errors } = call.state;
  ledger.noteDrop('pruned', call.site);
  if (errors.length === 0) return skip(interpreter, closure, call);

  ledger.noteDrop('lost-errors', call.site);
  if (!needsNoRecovery(call.state)) ledger.noteDrop('unfinished', call.site);
  for (const { origins } of errors) {
    for (const { site } of origins) ledger.noteDrop('unfollowed-failure', site);
  }
  return [];
}

/** Whether a call succeeds with a client's value, or with a transaction that it has begun. */
function hasNeededResult(interpreter: Interpreter, outcome: Outcome, wasInTransaction: boolean): boolean {
  if (outcome.state.errors.length > 0) return false;
  const hasBegun = outcome.state.hasTransactionOrError && !wasInTransaction;
  return hasBegun || returnsTrackedValue(interpreter, outcome);
}

/** Calls `execute`, unless a costly run can skip the call or drop the path. */
export function prunedCall(
  interpreter: Interpreter,
  closure: Closure,
  call: Invocation,
  execute: () => Outcome[],
): Outcome[] {
  const { pruning, ledger } = interpreter;
  const { state, site, frame, rowIteration } = call;
  const isAtTopLevel = !frame || frame.closure.fn.kind === 'module';
  // Calls at the top level, calls in a loop over a constant table, and constructors are never pruned.
  if (isAtTopLevel || rowIteration || closure.fn.kind === 'constructor') return execute();

  const statistics = pruning.statisticsOf(site, closure.fn);
  const isSecondCall = isInSecondCall(interpreter);
  statistics.isOnSuccessPath ||= state.isOnSuccessPath && !isSecondCall;

  // Read before the call, which changes the state.
  const { hasTransactionOrError } = state;
  const isInUnfailedTransaction = hasTransactionOrError && state.errors.length === 0;
  // A second call does not give a function up, and nor does a transaction in which nothing has failed.
  if (pruning.hasGivenUp(closure.fn) && !isSecondCall && !isInUnfailedTransaction) {
    return giveUp(interpreter, closure, call);
  }
  if (canSkip(interpreter, closure, call, statistics)) {
    ledger.noteDrop('pruned', site);
    return skip(interpreter, closure, call);
  }
  if (canDrop(interpreter, call, statistics)) {
    ledger.noteDrop('pruned', site);
    return [];
  }

  const stepsBefore = pruning.steps;
  const outcomes = execute();
  statistics.calls++;
  statistics.steps += pruning.steps - stepsBefore;
  statistics.isNeeded ||=
    isOverBudget(statistics) &&
    outcomes.some((outcome) => hasNeededResult(interpreter, outcome, hasTransactionOrError));

  // Remember an expensive function, so that `canSkip` can skip it from the start in later entry points.
  const isCostly =
    pruning.hasReached(Stage.Costly) &&
    pruning.steps - stepsBefore > Math.max(COSTLY_STEPS.entryPointPrunedEarly, CHEAP_CALL);
  if (isCostly && !hasTransactionOrError && !statistics.isNeeded) pruning.costlyPlaces.add(closure.fn.at);
  return outcomes;
}
