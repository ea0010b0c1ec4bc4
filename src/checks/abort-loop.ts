/* An abort is repeated after an error that does not let it resume. */
import { Reason } from '../domain/doubts.js';
import { finalAbortVariants } from '../kafka/effects.js';
import { relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { repetitionOf } from './places.js';

export const abortLoop: Check = (context) => ({
  operation(event) {
    const { state, site, operation } = event;
    if (operation !== 'abort') return;
    for (const error of state.errors) {
      if (!error.table || relationOf(error, event) !== 'retry') continue;
      const final = finalAbortVariants(error.table);
      // Whatever a test selects, a second abort is wrong, unless it may select an abort that can be resumed.
      for (const fault of certainFaults(error, final, final === error.table.raised ? Reason.ErrorTest : 0))
        reportFault(context, fault, {
          kind: 'abort-loop',
          site: repetitionOf(context.m, error, fault, site),
          offender: site,
          related: site,
        });
    }
  },
});
