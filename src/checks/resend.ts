/* A retriable error of a send leads to the same records being sent again in the same transaction. Misses resends of a failed subset. */
import { maskOf } from '../domain/variants.js';
import { isResent } from '../kafka/records.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { repetitionOf } from './places.js';

export const resend: Check = (context) => ({
  operation(event) {
    const { state, site, payload, operation } = event;
    if (operation !== 'send') return;
    for (const error of state.errors) {
      if (!error.table || error.abort || relationOf(error, event) !== 'retry') continue;
      for (const fault of certainFaults(error, maskOf(error.table, 'retriable') & error.table.raised)) {
        if (!isResent(payload, site, error, fault)) continue;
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
