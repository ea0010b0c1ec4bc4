/*
 * Records the errors after which each operation is tried again. A fix may remove a retry only if it knows
 * them all.
 */
import type { Site } from '../../domain/sites.ts';
import { variantsIn } from '../../domain/variants.ts';
import type { ErrorVariant } from '../../../clients/index.ts';
import type { Observer } from '../../kafka/events.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';

export const recordRetriedErrors = (retried: Map<Site, Set<ErrorVariant>>): Observer => ({
  operation(event) {
    for (const error of event.state.errors) {
      const { table, origins } = error;
      if (!table || relationOf(error, event) !== 'retry') continue;
      for (const { site, mask } of origins) {
        retried.set(site, new Set([...(retried.get(site) ?? []), ...variantsIn(table, mask)]));
      }
    }
  },
});
