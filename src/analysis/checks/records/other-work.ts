/*
 * Records what an entry point does besides its transaction. The records may then be only a by-product, and an
 * acknowledgement or a response is for that work:
 *
 *   await sendMail(mail);
 *   await publish({ template: mail.template }).catch(console.warn);
 *   channel.ack(message);
 */
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { constantTextOf, type Value } from '../../domain/values.ts';
import { isOnRequest } from '../../engine/entry-points/invoke.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import { looksLikeReading } from '../../name-guesses/locks.ts';
import { looksLikeDelivery, looksLikeGuard, looksLikePreparation } from '../../name-guesses/receipts.ts';
import { looksLikeResponse, looksLikeWorkOnRequest } from '../../name-guesses/responses.ts';
import { isMadeForEffect, onlyLogsOrWaits, pathOfCall } from './effects.ts';
import type { RecordSources } from './record-sources.ts';

/** A call or a write that may change something outside the entry point. */
interface Work {
  readonly isAwaited: boolean;
  /** It sends its data to a person, as `sendMail(row)` does. */
  readonly isDelivery: boolean;
  /** What its arguments are computed from. */
  readonly data: Set<Value>;
}

/** Whether a call only provides data, as in `const order = await orders.find(id)`. */
function onlyReads(name: string, call: Invocation): boolean {
  if (isMadeForEffect(call)) return false;
  const query = constantTextOf(call.args[0]) ?? '';
  return !call.code?.isAwaited || [name, query].some(looksLikeReading) || looksLikePreparation(name);
}

/** Its answers are final once all entry points have run. */
export class OtherWork {
  /** The work of each entry point, by its site. */
  readonly #work = new Map<Site | undefined, Map<Site, Work>>();

  /** The entry points that make a call for its effect, whatever it gets and even without waiting. */
  readonly #withEffects = new Set<Site | undefined>();

  private readonly sources: RecordSources;

  constructor(sources: RecordSources) {
    this.sources = sources;
  }

  note(
    state: State,
    site: Site,
    values: readonly Value[],
    { isAwaited = false, isDelivery = false } = {},
  ): void {
    if (!state.isOnSuccessPath) return;
    const { data } = this.#work
      .getOrInsertComputed(entrySiteOf(site), () => new Map())
      .getOrInsertComputed(site, () => ({ isAwaited, isDelivery, data: new Set() }));
    for (const part of this.sources.dataIn(state, values)) data.add(part);
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site, args, receiver, code } = call;
    if (!state.isOnSuccessPath || !code) return;
    const path = pathOfCall(callee, call);
    const name = path.at(-1) ?? '';
    if (onlyLogsOrWaits(callee, call) || onlyReads(name, call)) return;
    if (isOnRequest(callee)) {
      // `await request.user.save()` is work, and `await reply.send()` is the response.
      const isAwaitedWork = code.isAwaited && !looksLikeResponse(path) && !looksLikeGuard(name);
      if (isAwaitedWork || looksLikeWorkOnRequest(path)) this.#withEffects.add(entrySiteOf(site));
      return;
    }
    if (!looksLikeGuard(name)) this.#withEffects.add(entrySiteOf(site));
    // A guard that is awaited may still be the purpose of a route, as `await verifyEmail(token)` is.
    this.note(state, site, looksLikeGuard(name) ? [] : [receiver, ...args], {
      isAwaited: code.isAwaited,
      isDelivery: looksLikeDelivery(name),
    });
  }

  #beside(begin: Site): [Site, Work][] {
    return [...(this.#work.get(entrySiteOf(begin)) ?? [])];
  }

  /** The sites of the work that gets a source of a transaction's records. */
  onSourcesOf(begin: Site, only?: 'deliveries'): Site[] {
    return this.#beside(begin)
      .filter(([, { isDelivery }]) => isDelivery || !only)
      .filter(([, { data }]) => [...data].some((part) => this.sources.isSource(begin, part)))
      .map(([site]) => site);
  }

  /** Whether the entry point of a transaction has any other effect, such as starting a background job. */
  hasEffectBeside(begin: Site): boolean {
    return this.#withEffects.has(entrySiteOf(begin));
  }

  /** Whether the entry point of a transaction waits for other work, or gives it a source of the records. */
  existsBeside(begin: Site): boolean {
    return this.#beside(begin).some(([, { isAwaited }]) => isAwaited) || this.onSourcesOf(begin).length > 0;
  }
}
