/*
 * Limits the number of paths in a loop that continues after a failure, where every call can fail again in the
 * next iteration. Among the paths that drop their errors at the same site, with the same typestate and shared
 * state, only the first explores failures that were already explored.
 */
import type { ErrorRecord } from '../../domain/errors.ts';
import { sharedContents } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { VariantTable } from '../../domain/variants.ts';
import type { Interpreter } from '../interpreter.ts';
import { Stage } from '../pruning/pruning.ts';
import { runState } from '../run-state.ts';

/** In how many contexts (its site, with the path's earlier errors) a costly entry point fails one call. */
const MAX_FAILING_CONTEXTS = 3;

const continuations = runState(() => new Set<string>());
const failedCalls = runState(() => new Set<Site>());

/**
 * Called when a path moves on at `site` and stops tracking the `abandoned` errors. If an equivalent path has
 * done so before, this one skips known failures.
 */
export function noteContinuation(
  interpreter: Interpreter,
  state: State,
  site: Site,
  abandoned: readonly ErrorRecord[],
): void {
  // This concerns only a path that has had errors, and has none left.
  if (abandoned.length === 0 || state.errors.length > 0) return;
  const handlers = abandoned.map(({ origins }) => origins[0]?.handler?.id);
  const key = [site.id, state.key, ...handlers, ...sharedContents(state).sort()].join(' ');
  state.skipsKnownFailures = continuations(interpreter).has(key);
  continuations(interpreter).add(key);
}

/**
 * Whether a path can be dropped at the operation where it stops tracking its errors. That holds in a pruned
 * loop, once another path has continued from that operation with the same state key.
 */
export function isKnownContinuation(interpreter: Interpreter, state: State, site: Site): boolean {
  if (state.errors.length > 0 || !state.isInPrunedLoop(site)) return false;
  const key = `settled ${site.id} ${state.key}`;
  const isKnown = continuations(interpreter).has(key);
  continuations(interpreter).add(key);
  if (isKnown) interpreter.ledger.noteDrop('pruned', state.prunedLoop ?? site);
  return isKnown;
}

/** Whether a costly entry point has explored a call's failure in this context, or in enough others. */
function hasFailedEnough(
  { pruning, ledger }: Interpreter,
  { errors }: State,
  site: Site,
  table?: VariantTable,
): boolean {
  // An operation is identified by its table, and any other call by its location.
  const { failures } = pruning.statisticsOf(site, table ?? site.at);
  const context = `${site.id} ${errors.map(({ bit }) => bit).join()}`;
  if (failures.includes(context)) return pruning.hasReached(Stage.Costly);
  const allowed = pruning.hasReached(Stage.Exhausted) ? 1 : MAX_FAILING_CONTEXTS;
  if (pruning.hasReached(Stage.Costly) && failures.length >= allowed) {
    if (table) ledger.noteDrop('lost-errors', site);
    return true;
  }
  failures.push(context);
  return false;
}

/**
 * Whether this path should explore the failure of the call at `site`. If so, the failure is recorded as
 * known.
 *
 * @param table - The errors of the call, if it is an operation.
 */
export function shouldExploreFailure(
  interpreter: Interpreter,
  state: State,
  site: Site,
  table?: VariantTable,
): boolean {
  // A recovery may depend on the failure of the abort that cleans up.
  if (table?.operation === 'abort' && state.errors.length > 0) return true;

  const isExploredInLoop = state.isInPrunedLoop(site) && failedCalls(interpreter).has(site);
  if (isExploredInLoop || hasFailedEnough(interpreter, state, site, table)) {
    interpreter.ledger.noteDrop('pruned', state.prunedLoop ?? site);
    return false;
  }
  // Only a path's first failure is recorded as known, or skipped as known.
  if (state.errors.length > 0) return true;
  if (state.skipsKnownFailures && failedCalls(interpreter).has(site)) return false;
  failedCalls(interpreter).add(site);
  return true;
}
