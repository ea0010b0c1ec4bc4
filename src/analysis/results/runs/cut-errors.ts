/*
 * Records a limit if every path of an operation's error ends at the limit on recursion. A recursive retry
 * reaches that limit too, but only after an earlier level has shown what follows the error.
 */
import type { CheckContext } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { hasGap } from '../../engine/limits/gaps.ts';
import type { IrFunction, Location } from '../../ir/instructions.ts';
import type { Observer } from '../../kafka/events.ts';

const failedCallsOf = ({ table, origins }: ErrorRecord): Location[] =>
  table ? origins.map(({ site }) => userSite(site).at) : [];

export function cutErrors({ interpreter, fates }: CheckContext): Observer {
  const cuts = new Map<Location, { readonly site: Site; readonly entry: IrFunction }>();
  const followed = new Set<Location>();
  const noteFollowed = (errors: readonly ErrorRecord[]): void => {
    for (const at of errors.flatMap(failedCallsOf)) followed.add(at);
  };
  return {
    ended({ errors }, site, reason) {
      // Any later error is that of the abort which cleans up. The cut hides nothing if the first error has
      // been surfaced, or its producer closed or replaced.
      const [error] = errors;
      if (reason !== 'recursion' || !error || has(error, Status.ClosedOrReplaced | Status.Surfaced)) return;
      // The path may have told other code of the failure.
      if (error.origins.some((origin) => fates.failureSignalOf(origin))) return;
      for (const at of failedCallsOf(error)) cuts.set(at, { site, entry: interpreter.coverage.current });
    },
    operation({ state, operation }) {
      // An abort after a failed send is only clean-up, and does not show how the error is handled. An abort
      // after a failed abort does.
      noteFollowed(state.errors.filter(({ table }) => operation !== 'abort' || table?.operation === 'abort'));
    },
    exit({ state }) {
      noteFollowed(state.errors);
    },
    finish() {
      for (const [at, { site, entry }] of cuts) {
        // A dropped path may have been the one that follows the error.
        if (followed.has(at) || hasGap(interpreter, 'pruned', entry)) continue;
        interpreter.ledger.noteLimit({ kind: 'recursion', site, mayHideMistake: true }, entry);
      }
    },
  };
}
