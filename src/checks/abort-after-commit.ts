/* An abort follows a commit that has succeeded or is in doubt. It is excused if every path then rethrows the error and gives up the producer. */
import { profileOf } from '../clients/index.js';
import { has, Status, variantsOf, type ErrorRecord } from '../domain/errors.js';
import type { Site } from '../domain/sites.js';
import { inDoubtVariants, timeOuts } from '../kafka/effects.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { surfacedAtExit } from './exits.js';
import { callFrom } from './places.js';

/** A client whose errors do not say that they are abortable needs the abort after any error of a commit but a time-out. */
function needsAbort(error: ErrorRecord): boolean {
  if (!error.table) return false;
  const { alwaysFalse, ongoingAfterFailedCommit } = profileOf(error.table.client).behaviour;
  return (
    ongoingAfterFailedCommit &&
    alwaysFalse.includes('abortable') &&
    !(variantsOf(error) & timeOuts(error.table))
  );
}

export const abortAfterCommit: Check = (context) => {
  const reports: { readonly abort: Site; readonly report: () => void }[] = [];
  const isExcused = new Map<Site, boolean>();
  return {
    operation(event) {
      const { state, site, operation, session, client } = event;
      if (operation !== 'abort' || session.isEscaped || session.isClosed) return;
      const earlier = state.errors[0]?.faults[0];
      const parts = {
        kind: 'abort-after-commit',
        site: callFrom(earlier?.handler, site),
        offender: site,
        related: session.end,
      } as const;
      if (
        session.phase === 'committed' &&
        state.errors.every((error) => certainFaults(error).length > 0 && error.table?.operation !== 'begin')
      )
        reports.push({
          abort: site,
          report: () => {
            context.report({
              ...parts,
              detail: 'done',
              earlier,
              client,
              operation: 'commit',
              call: session.end ?? site,
            });
          },
        });
      for (const error of session.phase === 'committing' ? state.errors : []) {
        if (error.table?.operation !== 'commit' || relationOf(error, event) !== 'continuation') continue;
        for (const fault of certainFaults(error, inDoubtVariants(error.table)))
          reports.push({
            abort: site,
            report: () => {
              reportFault(context, fault, { ...parts, detail: 'doubt' });
            },
          });
      }
    },
    exit(exit) {
      const surfaced = surfacedAtExit(context.m, exit);
      for (const error of exit.state.errors) {
        const isAfterCommit = error.table
          ? error.table.operation === 'commit'
          : error.faults.some(({ commit }) => commit);
        if (!isAfterCommit || !error.abort) continue;
        const isRecovered = has(error, Status.Recovered);
        // What the callers then do with the error does not matter for a producer that is gone.
        const isHandled =
          surfaced & error.bit ? isRecovered || needsAbort(error) : isRecovered && error.sink !== undefined;
        isExcused.set(error.abort, isHandled && isExcused.get(error.abort) !== false);
      }
    },
    finish() {
      for (const { abort, report } of reports) if (isExcused.get(abort) !== true) report();
    },
  };
};
