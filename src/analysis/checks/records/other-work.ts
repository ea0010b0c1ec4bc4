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
import { isArgument } from '../../engine/entry-points/invoke.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { looksLikeReading } from '../../name-guesses/locks.ts';
import { looksLikeDelivery, looksLikeGuard, looksLikePreparation } from '../../name-guesses/receipts.ts';
import { looksLikeResponse, looksLikeWorkOnRequest } from '../../name-guesses/responses.ts';
import { onlyChecksOrCounts, type SkippedCall } from './checking-functions.ts';
import { isMadeForEffect, isOnOwnRequest, onlyLogsOrWaits, pathOfCall } from './effects.ts';
import type { RecordSources } from './record-sources.ts';

/** A call or a write that may change something outside the entry point. */
interface Work {
  /** Set if the source of the function may show that it is no work after all. */
  readonly call?: SkippedCall | undefined;
  /** It is an effect whatever it gets, and even without waiting. */
  readonly isEffect?: boolean;
  readonly isAwaited?: boolean;
  /** It sends its data to a person, as `sendMail(row)` does. */
  readonly isDelivery?: boolean;
  /** What its arguments are computed from. */
  readonly data: Set<Value>;
}

/** Whether a call only provides data, as in `const order = await orders.find(id)`. */
function onlyReads(name: string, call: Invocation): boolean {
  if (isMadeForEffect(call)) return false;
  const query = constantTextOf(call.args[0]) ?? '';
  return !call.code?.isAwaited || [name, query].some(looksLikeReading) || looksLikePreparation(name);
}

/**
 * A statement such as `await cancel(id);` is work, whatever its source shows. A controller has its checks in
 * the services that its constructor gets, so those are read.
 */
const isTakenForWork = (callee: Value, call: Invocation): boolean =>
  call.code?.isAwaited === true && isMadeForEffect(call) && !isArgument(callee);

/** Its answers are final once all entry points have run. */
export class OtherWork {
  /** The work of each entry point, by its site. */
  readonly #work = new Map<Site | undefined, Map<Site, Work>>();

  private readonly interpreter: Interpreter;
  private readonly sources: RecordSources;

  constructor(interpreter: Interpreter, sources: RecordSources) {
    this.interpreter = interpreter;
    this.sources = sources;
  }

  note(state: State, site: Site, values: readonly Value[], traits: Omit<Work, 'data'> = {}): void {
    if (!state.isOnSuccessPath) return;
    const { data } = this.#work
      .getOrInsertComputed(entrySiteOf(site), () => new Map())
      .getOrInsertComputed(site, () => ({ ...traits, data: new Set() }));
    for (const part of this.sources.dataIn(state, values)) data.add(part);
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site, args, receiver, code } = call;
    if (!state.isOnSuccessPath || !code) return;
    const path = pathOfCall(callee, call);
    const name = path.at(-1) ?? '';
    if (onlyLogsOrWaits(callee, call) || onlyReads(name, call)) return;
    if (isOnOwnRequest(callee, call)) {
      // `await request.user.save()` is work, and `await reply.send()` is the response.
      const isAwaitedWork = code.isAwaited && !looksLikeResponse(path) && !looksLikeGuard(name);
      if (isAwaitedWork || looksLikeWorkOnRequest(path)) this.note(state, site, [], { isEffect: true });
      return;
    }
    // A guard that is awaited may still be the purpose of a route, as `await verifyEmail(token)` is.
    this.note(state, site, looksLikeGuard(name) ? [] : [receiver, ...args], {
      call: isTakenForWork(callee, call) ? undefined : { callee, receiver, isAwaited: code.isAwaited },
      isEffect: !looksLikeGuard(name),
      isAwaited: code.isAwaited,
      isDelivery: looksLikeDelivery(name),
    });
  }

  #beside(begin: Site): [Site, Work][] {
    return [...(this.#work.get(entrySiteOf(begin)) ?? [])].filter(
      ([, { call }]) => !call || !onlyChecksOrCounts(call, this.interpreter),
    );
  }

  /** The sites of the work that gets a source of a transaction's records. */
  onSourcesOf(begin: Site, only?: 'deliveries'): Site[] {
    return this.#beside(begin)
      .filter(([, { isDelivery }]) => isDelivery === true || !only)
      .filter(([, { data }]) => [...data].some((part) => this.sources.isSource(begin, part)))
      .map(([site]) => site);
  }

  /** Whether the entry point of a transaction has any other effect, such as starting a background job. */
  hasEffectBeside(begin: Site): boolean {
    return this.#beside(begin).some(([, { isEffect }]) => isEffect);
  }

  /** Whether the entry point of a transaction waits for other work, or gives it a source of the records. */
  existsBeside(begin: Site): boolean {
    return this.#beside(begin).some(([, { isAwaited }]) => isAwaited) || this.onSourcesOf(begin).length > 0;
  }
}
