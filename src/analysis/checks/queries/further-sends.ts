/*
 * Finds the sends that run only because a call of the same transaction has failed:
 *
 *   catch { for (const page of pagesOf(messages)) await tx.send({ topic, messages: page }); }
 */
import { addTo } from '../../../support/multimap.js';
import type { ErrorRecord, ErrorOrigin } from '../../domain/errors.js';
import type { Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import type { Term } from '../../domain/values.js';
import type { Location } from '../../ir/instructions.js';
import type { OperationEvent } from '../../kafka/events.js';

export class FurtherSends {
  /** What each call sends while nothing has failed. */
  readonly #routinePayloads = new Map<Location, Set<Term | undefined>>();
  /** The calls that run twice in a transaction although nothing has failed. */
  readonly #repeatedCalls = new Set<Location>();
  /** The sends that are reached, and the loops that iterate, although nothing has failed. */
  readonly #routine = new Set<Site>();

  noteIteration({ isRoutine }: State, loop: Site): void {
    if (isRoutine) this.#routine.add(loop);
  }

  noteSend({ state, site, payload, session }: OperationEvent): void {
    if (!state.isRoutine) return;
    const earlier = this.#routinePayloads.get(site.at);
    if (session.payloads.some((sent) => earlier?.has(sent))) this.#repeatedCalls.add(site.at);
    addTo(this.#routinePayloads, site.at, payload);
    this.#routine.add(site);
  }

  /** Whether a send would also run if the failed call had succeeded. Final once all entry points have run. */
  alsoFollowsSuccess(send: Site, { loop, table }: ErrorRecord, { site }: ErrorOrigin): boolean {
    if (table?.operation !== 'send') return !loop || this.#routine.has(loop);
    if (!this.#routine.has(site)) return true;
    if (send !== site) {
      return this.#routine.has(send) || (send.at === site.at && this.#repeatedCalls.has(site.at));
    }
    return this.#repeatedCalls.has(site.at) && (!loop || this.#routine.has(loop));
  }
}
