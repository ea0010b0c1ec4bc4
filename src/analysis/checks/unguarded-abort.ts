/*
 * The failure of an abort takes the place of the error that led to it: it arrives where that error would have arrived had the abort
 * succeeded, and that error does not.
 */
import { has, Status, type ErrorRecord, type Fault } from '../domain/errors.js';
import { isWithin, type Site } from '../domain/sites.js';
import { errorsIn } from '../engine/error-flow.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { callFrom } from './places.js';

/** A handler or an unknown call; `caller` for whoever has called the entry point. */
type Sink = Site | 'caller';

export const unguardedAbort: Check = ({ m, report }) => {
  /** Where the original error arrives after each abort has succeeded. */
  const destinations = new Map<Site, Set<Sink>>();
  const handlers = new Map<Site, Site | undefined>();
  const suspects: {
    readonly abort: Site;
    readonly sink: Sink;
    readonly fault: Fault;
    readonly original: Fault;
  }[] = [];
  return {
    operation({ operation, state, site }) {
      if (operation === 'abort' && !handlers.get(site))
        handlers.set(site, state.errors[0]?.faults[0]?.handler);
    },
    exit({ state, value, kind }) {
      const leaving = errorsIn(m, state, [value], 'all');
      const sinkOf = (error: ErrorRecord): Sink | undefined => (leaving & error.bit ? 'caller' : error.sink);
      const failure = state.errors.find(({ table }) => table?.operation === 'abort');
      for (const error of state.errors) {
        const { abort } = error;
        const [original] = certainFaults(error);
        // An error from before the transaction has not led to its abort.
        if (!abort || !original || error === failure || has(error, Status.Restarted)) continue;
        const own = sinkOf(error);
        if (!failure && own && (kind !== 'return' || own === 'caller' || has(error, Status.Surfaced)))
          destinations.set(abort, (destinations.get(abort) ?? new Set<Sink>()).add(own));
        const sink = failure && sinkOf(failure);
        if (!sink || sink === own || (own && has(error, Status.Surfaced))) continue;
        for (const fault of certainFaults(failure))
          if (fault.site === abort) suspects.push({ abort, sink, fault, original });
      }
    },
    finish() {
      for (const { abort, sink, fault, original } of suspects) {
        if (!destinations.get(abort)?.has(sink)) continue;
        // A callback of the abort that passes on the wrong error is itself the place to change.
        const site =
          sink !== 'caller' && isWithin(sink, abort) ? abort : callFrom(handlers.get(abort), abort);
        const earlier = { ...original, handler: handlers.get(abort), choices: [] };
        reportFault({ report }, fault, {
          kind: 'unguarded-abort',
          site,
          offender: abort,
          related: original.site,
          earlier,
        });
      }
    },
  };
};
