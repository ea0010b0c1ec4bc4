/*
 * Finds the sends that run only because a call of the same transaction has failed:
 *
 *   catch { for (const page of pagesOf(messages)) await tx.send({ topic, messages: page }); }
 */
import type { ErrorRecord, ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Term } from '../../domain/values.ts';
import type { Location } from '../../ir/instructions.ts';
import type { OperationEvent } from '../../kafka/events.ts';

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
    this.#successPathPayloads.getOrInsert(site.at, new Set()).add(payload);
    this.#onSuccessPath.add(site);
  }

  /** Whether a send would also run if the failed call had succeeded. Final once all entry points have run. */
  alsoFollowsSuccess(send: Site, { loop, table }: ErrorRecord, { site }: ErrorOrigin): boolean {
    // `loop` is set if a loop around the failed call has gone round since. It may do that only after a
    // failure.
    const iteratesOnSuccess = !loop || this.#onSuccessPath.has(loop);
    // After a failed sendOffsets, only a send that such a retry loop repeats counts. This one does not:
    // `while (cursor.isOpen()) { await tx.send(next()); await tx.sendOffsets(offsets).catch(log); }`
    if (table?.operation !== 'send') return iteratesOnSuccess;
    // The failed send is itself in a `catch`. No path shows what follows its success, so nothing is reported.
    if (!this.#onSuccessPath.has(site)) return true;

    // The failed send runs again, as it does for the next page when nothing fails:
    //   while (cursor.hasNext()) await tx.send(await cursor.next()).catch(log);
    if (send === site) return this.#repeatedCalls.has(site.at) && iteratesOnSuccess;
    // Another send follows in any case: `await tx.send(order).catch(log); await tx.send(audit());`. It may
    // also be the same `tx.send()` in a helper such as `emit(record)`, reached from another call of that
    // helper.
    return this.#onSuccessPath.has(send) || (send.at === site.at && this.#repeatedCalls.has(site.at));
  }
}
