/*
 * Finds the sends that run only because a call of the same transaction has failed, and whose records are
 * known neither to be the same nor to be others:
 *
 *   catch { for (const page of pagesOf(messages)) await tx.send({ topic, messages: page }); }
 */
import { addTo } from '../../../support/multimap.js';
import { has, hasAged, Status, type ErrorRecord, type Fault } from '../../domain/errors.js';
import { isWithin, type Site } from '../../domain/sites.js';
import type { State } from '../../domain/state.js';
import { libraryNameOf, ownersOf, type Term } from '../../domain/values.js';
import { errorsIn } from '../../engine/error-flow.js';
import type { Location } from '../../ir/instructions.js';
import type { OperationEvent } from '../../kafka/events.js';
import { hasAdvanced } from '../../kafka/records.js';
import { destinationOf, hasSameDestination, type Destination } from '../../kafka/topics.js';

/** Whether a path has taken the next element of a loop or a queue since the error. */
const hasMovedOn = (error: ErrorRecord): boolean =>
  hasAdvanced(error) || error.aged.some(({ op }) => op === 'removed' || op === 'taken');

/** Whether a value is returned at once by a package, as `DateTime.utc().toISO()` is. */
const isLibraryResult = (root: Term): boolean =>
  root.op === 'call' && ownersOf(root).some((owner) => libraryNameOf(owner) !== undefined);

/** Whether a send repeats one of a failed transaction, except for what it has asked a package again. */
const isRestamped = (payload: Term, error: ErrorRecord, { payloads }: Fault): boolean =>
  payloads.includes(payload) &&
  !hasMovedOn(error) &&
  payload.roots.every((root) => !hasAged(error, root) || isLibraryResult(root));

export class FurtherSends {
  readonly #destinations = new Map<Term | undefined, Destination | undefined>();
  /** What each call sends while nothing has failed. */
  readonly #routinePayloads = new Map<Location, Set<Term | undefined>>();
  /** The calls that run twice in a transaction although nothing has failed. */
  readonly #repeatedCalls = new Set<Location>();
  /** The sends that are reached, and the loops that iterate, although nothing has failed. */
  readonly #routine = new Set<Site>();

  noteIteration({ isRoutine }: State, loop: Site): void {
    if (isRoutine) this.#routine.add(loop);
  }

  noteSend(event: OperationEvent): void {
    const { state, site, payload, session } = event;
    if (!this.#destinations.has(payload)) this.#destinations.set(payload, destinationOf(event));
    if (!state.isRoutine) return;
    const earlier = this.#routinePayloads.get(site.at);
    if (session.payloads.some((sent) => earlier?.has(sent))) this.#repeatedCalls.add(site.at);
    addTo(this.#routinePayloads, site.at, payload);
    this.#routine.add(site);
  }

  /** False for another topic, the next element, and a record that is made from the error. */
  mayRepeat(
    { m, state, site, payload, invocation }: OperationEvent,
    error: ErrorRecord,
    fault: Fault,
  ): boolean {
    if (error.table?.operation !== 'send') return payload !== undefined && isRestamped(payload, error, fault);
    const next = this.#destinations.get(payload);
    const failed = this.#destinations.get(fault.call?.payload);
    if (!next || !failed || has(error, Status.Restarted) || errorsIn(m, state, invocation.args) !== 0) {
      return false;
    }
    const isInHandler = site.at !== fault.site.at && fault.handler && isWithin(site, fault.handler);
    return (isInHandler === true || !hasMovedOn(error)) && hasSameDestination(next, failed);
  }

  /** Whether a send would also run if the failed call had succeeded. Final once all entry points have run. */
  alsoFollowsSuccess(send: Site, { loop, table }: ErrorRecord, { site }: Fault): boolean {
    if (table?.operation !== 'send') return !loop || this.#routine.has(loop);
    if (!this.#routine.has(site)) return true;
    if (send !== site) {
      return this.#routine.has(send) || (send.at === site.at && this.#repeatedCalls.has(site.at));
    }
    return this.#repeatedCalls.has(site.at) && (!loop || this.#routine.has(loop));
  }
}
