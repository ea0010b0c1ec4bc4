/*
 * Records the errors after which each operation is tried again. A fix may remove a retry only if it knows
 * them all.
 */
import type { Site } from '../../domain/sites.js';
import { variantsIn } from '../../domain/variants.js';
import type { ErrorVariant } from '../../../clients/index.js';
import type { Observer } from '../../kafka/events.js';
import { relationOf } from '../../kafka/errors/error-relations.js';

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
