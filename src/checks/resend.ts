/* A retriable error of a send leads to the same records being sent again in the same transaction. Misses resends of a failed subset. */
import { Reason } from '../domain/doubts.js';
import { variantsOf } from '../domain/errors.js';
import { maskOf } from '../domain/variants.js';
import { retriableVariants } from '../kafka/effects.js';
import { isResent } from '../kafka/records.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { repetitionOf } from './places.js';

export const resend: Check = (context) => ({
  operation(event) {
    const { state, site, operation } = event;
    if (operation !== 'send') return;
    for (const error of state.errors) {
      if (!error.table || error.abort || relationOf(error, event) !== 'retry') continue;
      const { table } = error;
      // Whatever a test selects, a resend is wrong, unless it may select a full queue.
      const harmless =
        Reason.SharedFlag |
        Reason.Progress |
        (variantsOf(error) & maskOf(table, 'before-send') ? 0 : Reason.ErrorTest);
      for (const fault of certainFaults(error, retriableVariants(table), harmless)) {
        if (!isResent(event, error, fault)) continue;
        const detail = fault.site.at === site.at ? 'loop' : 'handler';
        reportFault(context, fault, {
          kind: 'resend',
          detail,
          site: repetitionOf(context.m, error, fault, site),
          offender: site,
          related: fault.site,
        });
      }
    }
  },
});
