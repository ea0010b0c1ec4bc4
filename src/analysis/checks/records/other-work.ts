/*
 * Records what an entry point does with its input, besides its transaction. The records may then be only a
 * by-product, and a receipt is for that work:
 *
 *   await orders.insert(order);
 *   await publish(order).catch(console.warn);
 *   channel.ack(message);
 */
import { entrySiteOf, isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { constantTextOf, type Value } from '../../domain/values.ts';
import type { Invocation } from '../../engine/interpreter.ts';
import { isOnlyAwaited, isUnused } from '../../ir/uses.ts';
import { looksLikeReading } from '../../name-guesses/locks.ts';
import { looksLikePreparation } from '../../name-guesses/receipts.ts';
import { isMadeForEffect, onlyLogsOrWaits, pathOfCall } from './effects.ts';
import type { Receipt } from './receipts.ts';
import type { RecordSources } from './record-sources.ts';

/** A call or a write that may change something outside the entry point. */
interface Work {
  readonly site: Site;
  readonly isAwaited: boolean;
  /** The call of the async function that it is in. */
  readonly within: Site | undefined;
  readonly followsCommit: boolean;
  /** What its arguments are computed from. */
  readonly data: Set<Value>;
}

/** Whether a call is awaited, alone or as in `await Promise.all([insert(order), publish(order)])`. */
function isAwaitedCall({ code, frame }: Invocation): boolean {
  if (!code || !frame || code.isAwaited) return code?.isAwaited === true;
  return !isUnused(code, frame.closure.fn) && isOnlyAwaited(code, frame.closure.fn);
}

/** Whether a call only provides data, as in `const order = await orders.find(id)`. */
function onlyReads(callee: Value, call: Invocation): boolean {
  if (isMadeForEffect(call)) return false;
  const name = pathOfCall(callee, call).at(-1) ?? '';
  const query = constantTextOf(call.args[0]) ?? '';
  const mayWrite = name === 'fetch' && call.args.length > 1; // `fetch(url, { method: 'PUT', body })`
  const reads = [name, query].some(looksLikeReading) && !mayWrite;
  return !isAwaitedCall(call) || reads || looksLikePreparation(name);
}

/** Its answers are final once all entry points have run. */
export class OtherWork {
  /** The work of each entry point, by its site. */
  readonly #work = new Map<Site | undefined, Map<Site, Work>>();

  private readonly sources: RecordSources;

  constructor(sources: RecordSources) {
    this.sources = sources;
  }

  note(state: State, site: Site, values: readonly Value[], call?: Invocation): void {
    if (!state.isOnSuccessPath) return;
    const { data, followsCommit } = this.#work
      .getOrInsertComputed(entrySiteOf(site), () => new Map())
      .getOrInsertComputed(site, () => ({
        site,
        isAwaited: call !== undefined && isAwaitedCall(call),
        within: call?.frame?.closure.fn.isAsync ? call.frame.site : undefined,
        followsCommit: state.hasCommitted,
        data: new Set(),
      }));
    // In a loop's next iteration, `await rowsAfter(cursor)` gets the position of rows that it has loaded.
    if (state.hasCommitted && !followsCommit) return;
    for (const part of this.sources.dataIn(state, values)) data.add(part);
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site, args, receiver, code } = call;
    if (!state.isOnSuccessPath || !code || onlyLogsOrWaits(callee, call) || onlyReads(callee, call)) return;
    this.note(state, site, [receiver, ...args], call);
  }

  /** The work that gets a source of a transaction's records, and is no part of one of its receipts. */
  besides(receipts: readonly Receipt[], begin: Site): Work[] {
    const sites = new Set(receipts.map(({ site }) => site));
    // `where(…)` is a part of the receipt `db('outbox').where({ id }).update({ sent: true })`.
    const isInReceipt = (work: Site): boolean =>
      sites.has(work) || receipts.some(({ site }) => isWithin(work, site));
    return [...(this.#work.get(entrySiteOf(begin))?.values() ?? [])].filter(
      ({ site, data }) => [...data].some((part) => this.sources.isSource(begin, part)) && !isInReceipt(site),
    );
  }

  /** The receipts of a transaction, without those that may be for other work on its input. */
  receiptsForRecords(receipts: readonly Receipt[], begin: Site): Receipt[] {
    const work = this.besides(receipts, begin);
    // `await print(label)` is awaited work, even if `print` does not await its own `socket.end(label)`.
    const isWaitedFor = ({ isAwaited, within }: Work): boolean =>
      isAwaited || (within !== undefined && !begin.chain.includes(within));
    if (work.some(isWaitedFor)) return [];
    // `writeFileSync(path, row.body)` outweighs `publish({ id: row.id })`, but not `publish(row)`.
    return receipts.filter(({ isForwarded }) => isForwarded || work.length === 0);
  }
}
