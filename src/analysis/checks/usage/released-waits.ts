/*
 * Tells a wait for a lock from a wait for data. A lock is something that is released after the transaction:
 *
 *   const ticket = await gate.enter(); …; ticket.leave();  // or `ticket()`, or `using ticket = …`
 *   await gate.enter(); …; gate.leave();
 *
 * `await db.insert(row); …; await db.update(row);` releases nothing, because the second call has an argument.
 * It makes no difference whether the object comes from a library, another module or an injection.
 */
import { addTo } from '../../../support/multimap.js';
import { entrySiteOf, isWithin, type Site } from '../../domain/sites.js';
import { fieldNameOf, libraryNameOf, nameIn, ownersOf, untyped, type Value } from '../../domain/values.js';
import type { Invocation } from '../../engine/interpreter.js';
import { isCallResult } from '../../engine/promises.js';
import { looksLikeDatabaseEnd, looksLikeReading, looksLikeRelease } from '../../name-guesses/locks.js';

/** The object of a method. A library's name stands for it, as in `async-sema:Sema().`. */
function objectOf(callee: Value): Value | string | undefined {
  const library = libraryNameOf(callee);
  if (library !== undefined) return library.replace(/[^.:]*$/, '');
  const [, receiver] = fieldNameOf(untyped(callee)) === undefined ? [] : ownersOf(untyped(callee));
  // The functions that one of the project's modules exports need not belong together.
  return receiver && nameIn(receiver, 'module') === undefined ? untyped(receiver) : undefined;
}

/** Whether a call may be the one that releases a lock. `response.json()` and `work.commit()` are not. */
function mayRelease({ args, code }: Invocation): boolean {
  const path = code?.path ?? [];
  const name = path.at(-1) ?? '';
  return (
    looksLikeRelease(path) || (args.length === 0 && !looksLikeReading(name) && !looksLikeDatabaseEnd(name))
  );
}

/** Its answers are final once all entry points have run. */
export class ReleasedWaits {
  /** The waits for the results of each object's methods. Each wait is also listed under its own site. */
  readonly #waits = new Map<Value | string | Site | undefined, Set<Site>>();
  /** The function that each wait is for. To call it again, as in a loop, releases nothing. */
  readonly #callees = new Map<Site, Value | undefined>();
  /** For each wait, the calls that may release it. */
  readonly #releases = new Map<Site, Set<Site>>();

  /** Records that the result of an unknown call is awaited before a transaction. */
  noteWait(promise: Value, site: Site): void {
    const callee = ownersOf(promise).find((owner) => !isCallResult(owner));
    // `await users.findById(id)` only reads, even if `user.save()` follows.
    const name = callee && (libraryNameOf(callee)?.split(/[.:]/).at(-1) ?? fieldNameOf(callee));
    if (looksLikeReading(name ?? '')) return;
    this.#callees.set(site, callee);
    addTo(this.#waits, site, site);
    const object = callee && objectOf(callee);
    if (object) addTo(this.#waits, object, site);
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site, receiver } = call;
    if (!state.sessions.some(({ end }) => end) || !mayRelease(call)) return;
    // The result of an `await` has the site of that wait.
    const awaits = [callee, receiver]
      .map(untyped)
      .flatMap((value) => (value.kind === 'term' && value.op === 'await' ? [value.site] : []));
    for (const key of [objectOf(callee), ...awaits]) {
      for (const wait of this.#waits.get(key) ?? []) {
        if (this.#callees.get(wait) !== callee) addTo(this.#releases, wait, site);
      }
    }
  }

  /**
   * A wait of an entry point that is released.
   *
   * @param call - If it is given, the release must be inside this call. The `db.end()` after
   *   `await Promise.all(stores.map(backfill))` releases nothing between those calls.
   */
  lockOf(entry: Site, call: Site | undefined): Site | undefined {
    const isRelease = (site: Site): boolean => entrySiteOf(site) === entry && (!call || isWithin(site, call));
    return [...this.#releases].find(
      ([wait, sites]) => entrySiteOf(wait) === entry && [...sites].some(isRelease),
    )?.[0];
  }
}
