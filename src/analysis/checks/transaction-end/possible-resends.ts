/*
 * Finds the failed sends whose records may be sent again, although the analysis cannot prove it:
 *
 *   for (const messages of queue) {
 *     await tx.send({ topic, messages }).catch(() => queue.push(messages));
 *   }
 */
import { has, Status } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Value } from '../../domain/values.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { hasAdvanced } from '../../kafka/records/record-changes.ts';

export class PossibleResends {
  /** The failed calls whose handlers have stored data, which may be the records. */
  readonly #stored = new Set<Site>();
  readonly #resent = new Set<Site>();

  noteStored({ errors }: State, value: Value, at: Site): void {
    // A constant, or a value that is derived from the error, is not the records.
    if (value.kind === 'constant' || value.taint !== 0) return;
    for (const { origins } of errors) {
      for (const { site, handler } of origins) if (handler && isWithin(at, handler)) this.#stored.add(site);
    }
  }

  /**
   * A later send may take the stored records. So may the failed call itself, unless its loop has moved to the
   * next element.
   */
  noteSend({ state, site: send }: OperationEvent): void {
    for (const error of state.errors) {
      if (has(error, Status.Restarted)) continue;
      for (const { site } of error.origins) {
        if (this.#stored.has(site) || (site === send && !hasAdvanced(error))) this.#resent.add(site);
      }
    }
  }

  has(failedSend: Site): boolean {
    return this.#resent.has(failedSend);
  }
}
