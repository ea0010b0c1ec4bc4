/* An error that no retry cures is retried on the same producer, or one that may last is retried without a bound. */
import { profileOf } from '../clients/index.js';
import { has, Status } from '../domain/errors.js';
import { maskOf } from '../domain/variants.js';
import { defunctVariants } from '../kafka/effects.js';
import { isOnProducer, relationOf } from '../kafka/transitions.js';
import { certainFaults, reportFault, type Check } from './check.js';
import { repetitionOf } from './places.js';

export const futileRetry: Check = (context) => ({
  operation(event) {
    const { state, site, producer, operation } = event;
    for (const error of state.errors) {
      const { table } = error;
      const relation = relationOf(error, event);
      if (!table || operation === 'abort' || (relation !== 'retry' && relation !== 'same-work')) continue;
      // An abort that fails while it cleans up is the lesser error.
      if (table.operation === 'abort' && state.errors.length > 1) continue;
      const isReplaced = has(error, Status.Recovered) || !isOnProducer(error, producer);
      const isStart = table.operation === 'init' || table.operation === 'begin';
      const isBlocked =
        table.operation === 'begin' &&
        profileOf(table.client).behaviour.ongoingAfterFailedBegin &&
        !has(error, Status.Cancelled);
      const incurable = isReplaced ? 0n : isBlocked ? table.raised : defunctVariants(table);
      const isRepeated = error.loop !== undefined || error.faults.some((fault) => fault.site.at === site.at);
      const lasting =
        has(error, Status.Bounded) || isReplaced || !isRepeated
          ? 0n
          : table.raised & (isStart ? table.all : maskOf(table, 'configuration'));
      const isEndless = lasting !== 0n && (isStart || certainFaults(error, incurable).length === 0);
      for (const fault of certainFaults(error, isEndless ? lasting : incurable))
        reportFault(context, fault, {
          kind: 'futile-retry',
          detail: isEndless ? 'endless' : 'same-work',
          site: repetitionOf(context.m, error, fault, site),
          offender: site,
          related: site,
        });
    }
  },
});
