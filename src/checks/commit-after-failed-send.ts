/* A transaction is committed although one of its sends, or its offsets, failed. */
import { has, Status } from '../domain/errors.js';
import { maskOf } from '../domain/variants.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';

export const commitAfterFailedSend: Check = (context) => ({
  operation(event) {
    const { state, site, operation } = event;
    if (operation !== 'commit') return;
    for (const error of state.errors) {
      const { table } = error;
      if (
        (table?.operation !== 'send' && table?.operation !== 'sendOffsets') ||
        relationOf(error, event) !== 'continuation'
      )
        continue;
      // After an abort the commit only fails, with an error that hides the first one.
      const mask =
        table.raised & (error.abort ? maskOf(table, 'recoverable') : ~maskOf(table, 'before-send'));
      const detail = table.operation === 'send' ? 'send' : 'offsets';
      for (const fault of certainFaults(error, mask)) {
        if (error.abort && (has(error, Status.Surfaced) || fault.signals.length > 0)) continue;
        if (error.abort) reportFault(context, fault, { kind: 'swallowed', site: fault.handler ?? site });
        else
          reportFault(context, fault, {
            kind: 'commit-after-failed-send',
            detail,
            site: fault.handler ?? site,
            offender: site,
            related: site,
          });
      }
    }
  },
});
