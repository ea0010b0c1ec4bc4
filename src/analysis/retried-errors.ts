/* Records the errors after which each operation is tried again. A fix may remove a retry only if it knows them all. */
import { variantsIn } from '../domain/variants.js';
import type { ErrorVariant } from '../clients/index.js';
import type { Location } from '../ir/instructions.js';
import type { Observer } from '../kafka/events.js';
import { relationOf } from '../kafka/transitions.js';

export const recordRetriedErrors = (retried: Map<Location, Set<ErrorVariant>>): Observer => ({
  operation(event) {
    for (const error of event.state.errors) {
      const { table, faults } = error;
      if (!table || relationOf(error, event) !== 'retry') continue;
      for (const { site, mask } of faults)
        retried.set(site.at, new Set([...(retried.get(site.at) ?? []), ...variantsIn(table, mask)]));
    }
  },
});
