/*
 * Prunes the calls of a costly run. Each state that reaches a call executes it again, so nested calls
 * multiply their costs, however few states each function keeps.
 */
import { oncePer } from '../../../support/memoize.js';
import type { Outcome } from '../../domain/state.js';
import type { Closure } from '../../domain/values.js';
import type { IrFunction } from '../../ir/instructions.js';
import { allInstructionsOf } from '../../ir/uses.js';
import {
  callUnknown,
  receivesTrackedValue,
  returnsTrackedValue,
  wrapsOperation,
} from '../calls/unknown-calls.js';
import { passesDependency } from '../entry-points/dependencies.js';
import type { Invocation, Machine } from '../machine.js';
import { COSTLY_STEPS, type Place } from './pruning.js';
import { hasOpenTransaction, needsNoRecovery } from './traits.js';

/** A function that takes fewer steps may be a guard such as `isHealthy()`, and is always executed. */
const CHEAP_CALL = 60;

const isSpent = ({ steps, calls }: Place): boolean => steps > COSTLY_STEPS.call && steps > CHEAP_CALL * calls;

/** Whether a function creates no function and no instance, so that its result is plain data. */
const onlyComputes = oncePer(
  (fn: IrFunction): boolean =>
    !allInstructionsOf(fn).some(
      (code) => code.op === 'closure' || (code.op === 'call' && code.form === 'new'),
    ),
);

/** Whether a call can count as an unknown call. */
function canSkip(m: Machine, { fn }: Closure, call: Invocation, place: Place): boolean {
  const { project, pruning } = m;
  const { state } = call;
  const getsOnlyData = (): boolean => !receivesTrackedValue(m, call) && !passesDependency(m, call);
  if (place.isNeeded) return false;
  if (state.isBusy || m.previous) {
    // It cannot be the recovery if the paths without a failure make it too, and it uses no client.
    const isUnrelated = isSpent(place) && place.isRoutine && !project.isRelevant(fn);
    const isSettled = pruning.isSevere && needsNoRecovery(state) && !hasOpenTransaction(state);
    return isUnrelated && (getsOnlyData() || (isSettled && !wrapsOperation(m, call)));
  }
  // The call may be the one that connects a new producer, or replaces a closed one.
  if (state.sessions.some(({ setup, isClosed }) => isClosed || setup === 'new' || setup === 'connected')) {
    return isSpent(place) && !project.isRelevant(fn) && getsOnlyData();
  }
  if (isSpent(place)) return true;
  if (m.wiring?.has(fn) || fn.instructionCount <= CHEAP_CALL / 2) return false;
  // A muted run looks for values, and not for transactions.
  const isUseless = project.isRelevant(fn) ? m.isMuted && project.isMereCaller(fn) : onlyComputes(fn);
  return isUseless && getsOnlyData();
}

/**
 * Calls `execute`, unless the run is costly and the call can be skipped. A path with an error is dropped at a
 * costly call if one with the same traits has made it.
 */
export function prunedCall(
  m: Machine,
  closure: Closure,
  call: Invocation,
  execute: () => Outcome[],
): Outcome[] {
  const { pruning } = m;
  const { state, site, frame, round } = call;
  if (!frame || round || closure.fn.kind === 'constructor' || frame.closure.fn.kind === 'module')
    return execute();
  const place = pruning.placeOf(site, closure.fn);
  place.isRoutine ||= state.isRoutine && !m.previous;
  if (pruning.isCostly) {
    const isSkipped = canSkip(m, closure, call, place);
    const isRepeated = (): boolean => state.errors.length > 0 && isSpent(place) && !place.seen.add(state, []);
    if (isSkipped || isRepeated()) {
      pruning.noteDropped(site);
      return isSkipped ? callUnknown(m, closure, call, false) : [];
    }
  }
  const { steps } = pruning;
  const { isBusy } = state;
  const outcomes = execute();
  place.calls++;
  place.steps += pruning.steps - steps;
  place.isNeeded ||=
    place.steps > COSTLY_STEPS.call &&
    outcomes.some(
      (outcome) =>
        outcome.state.errors.length === 0 &&
        ((outcome.state.isBusy && !isBusy) || returnsTrackedValue(m, outcome)),
    );
  return outcomes;
}
