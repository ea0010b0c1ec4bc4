/* A producer that an error has made unusable does other work, or goes back into a pool. */
import { has, Status, type ErrorRecord } from '../domain/errors.js';
import { reachable } from '../domain/reachability.js';
import type { Site } from '../domain/sites.js';
import { defunctVariants } from '../kafka/effects.js';
import { isOnProducer, relationOf } from '../kafka/transitions.js';
import { callFrom, certainFaults, reportFault, type Check } from './check.js';

export const defunctReuse: Check = (context) => {
  const report = (error: ErrorRecord, site: Site, detail: string): void => {
    if (!error.table || has(error, Status.Recovered | Status.Reused) || !has(error, Status.Caught)) return;
    for (const fault of certainFaults(error, defunctVariants(error.table)))
      reportFault(context, fault, {
        kind: 'defunct-reuse',
        detail,
        site: detail === 'pooled' ? site : callFrom(fault.handler, site),
        offender: site,
        related: fault.site,
      });
  };
  return {
    operation(event) {
      const { state, site, producer, operation, session } = event;
      for (const error of state.errors) {
        const relation = isOnProducer(error, producer) ? relationOf(error, event) : 'unrelated';
        if (relation === 'other-work') report(error, session.begin ?? site, 'reused');
        else if (relation === 'continuation' && operation !== 'abort') report(error, site, 'reused');
      }
    },
    retained(state, value, target, site) {
      if (state.errors.length === 0 || (target.kind === 'object' && state.get(target)?.kind === 'record'))
        return;
      const held = reachable(context.m.values, state, [value], 'data');
      for (const error of state.errors) if (held.has(error.producer)) report(error, site, 'pooled');
    },
  };
};
