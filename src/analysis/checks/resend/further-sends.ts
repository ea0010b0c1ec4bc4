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
  readonly #successPathPayloads = new Map<Location, Set<Term | undefined>>();
  /** The calls that run twice in a transaction although nothing has failed. */
  readonly #repeatedCalls = new Set<Location>();
  /** The sends that are reached, and the loops that iterate, although nothing has failed. */
  readonly #onSuccessPath = new Set<Site>();

  noteIteration({ isOnSuccessPath }: State, loop: Site): void {
    if (isOnSuccessPath) this.#onSuccessPath.add(loop);
  }

  noteSend({ state, site, payload, session }: OperationEvent): void {
    if (!state.isOnSuccessPath) return;
    const earlier = this.#successPathPayloads.get(site.at);
    if (session.payloads.some((sent) => earlier?.has(sent))) this.#repeatedCalls.add(site.at);
    addTo(this.#successPathPayloads, site.at, payload);
    this.#onSuccessPath.add(site);
  }

  /** Whether a send would also run if the failed call had succeeded. Final once all entry points have run. */
  alsoFollowsSuccess(send: Site, { loop, table }: ErrorRecord, { site }: ErrorOrigin): boolean {
    const iteratesOnSuccess = !loop || this.#onSuccessPath.has(loop);
    if (table?.operation !== 'send') return iteratesOnSuccess;
    // The failed send itself runs only after a failure, so there is no success to compare with.
    if (!this.#onSuccessPath.has(site)) return true;

    // The failed send runs again. That is normal if it also runs twice when nothing fails.
    if (send === site) return this.#repeatedCalls.has(site.at) && iteratesOnSuccess;
    // Another send is normal if a success reaches it, or if it is that repeated call with another caller.
    return this.#onSuccessPath.has(send) || (send.at === site.at && this.#repeatedCalls.has(site.at));
  }
}
