/*
 * Tells a wait for a lock from a wait for data. A lock is something that is released after the transaction:
 *
 *   const ticket = await gate.enter(); …; ticket.leave();  // or `ticket()`, or `using ticket = …`
 *   await gate.enter(); …; gate.leave();
 *   if (!gate.tryEnter()) return; …; gate.leave();
 *   if (!(await jobs.claim(name))) return; …; await jobs.complete(name);
 *
 * `await db.insert(row); …; await db.update(row);` releases nothing, because the second call has an argument.
 * That is allowed only after a timer's claim: a write or an attempt whose result decides whether the tick
 * runs, and does not go into its records. It makes no difference whether the object comes from a library,
 * another module or an injection.
 */
import { entrySiteOf, isWithin, type Site } from '../../domain/sites.ts';
import {
  fieldNameOf,
  libraryNameOf,
  nameIn,
  ownersOf,
  partsOf,
  constantTextOf,
  untyped,
  type Value,
} from '../../domain/values.ts';
import type { State } from '../../domain/state.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import type { Interpreter, Invocation } from '../../engine/interpreter.ts';
import { isCallResult } from '../../engine/promises.ts';
import {
  looksLikeAttempt,
  looksLikeDatabaseEnd,
  looksLikeReading,
  looksLikeRelease,
  looksLikeWriting,
} from '../../name-guesses/locks.ts';
import { isBefore } from '../queries/report-sites.ts';

/** The object of a method. A library's name stands for it, as in `async-sema:Sema().`. */
function objectOf(callee: Value): Value | string | undefined {
  const library = libraryNameOf(callee);
  if (library !== undefined) return library.replace(/[^.:]*$/, '');
  const [, receiver] = fieldNameOf(untyped(callee)) === undefined ? [] : ownersOf(untyped(callee));
  // The functions that one of the project's modules exports need not belong together.
  return receiver && nameIn(receiver, 'module') === undefined ? untyped(receiver) : undefined;
}

const calleeOf = (result: Value): Value | undefined => ownersOf(result).find((owner) => !isCallResult(owner));

const methodNameOf = (callee: Value | undefined): string =>
  (callee && (libraryNameOf(callee)?.split(/[.:]/).at(-1) ?? fieldNameOf(callee))) ?? '';

/** A statement that writes, such as `UPDATE … RETURNING id`, may claim a row for one run. */
export const hasWritingSql = (value: Value): boolean =>
  value.kind === 'term' ? value.args.some(hasWritingSql) : looksLikeWriting(constantTextOf(value) ?? '');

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
  /** The claims, each with the values that its test reads. */
  readonly #claims = new Map<Site, readonly Value[]>();
  readonly #claimsOfRecords = new Set<Site>();
  /** For each test, its results on the paths to a begin. Undefined stands for a path without that test. */
  readonly #results = new Map<Site, Set<boolean | undefined>>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  /** Records that the result of an unknown call is awaited before a transaction. */
  noteWait(promise: Value, site: Site): void {
    const callee = calleeOf(promise);
    // `await users.findById(id)` only reads, even if `user.save()` follows.
    if (looksLikeReading(methodNameOf(callee))) return;
    this.#callees.set(site, callee);
    this.#waits.getOrInsert(site, new Set()).add(site);
    const object = callee && objectOf(callee);
    if (object) this.#waits.getOrInsert(object, new Set()).add(site);
  }

  /** Records a test before a transaction. A call whose result it reads may have tried to take a lock. */
  noteTest(test: Value, site: Site): void {
    // A request tests the write of its own row, which keeps no other request out.
    if (behaviourOf(this.interpreter.entry).overlap !== 'ticks') return;
    const parts = partsOf(test).map((part) => this.interpreter.awaited.get(part) ?? part);
    const result = parts.find(isCallResult);
    if (!result) return;
    this.noteWait(result, site);
    this.#results.set(site, this.#results.get(site) ?? new Set());
    const name = methodNameOf(calleeOf(result));
    if (looksLikeAttempt(name) || looksLikeWriting(name) || hasWritingSql(result)) {
      this.#claims.set(
        site,
        partsOf(test).filter((part) => (this.interpreter.awaited.get(part) ?? part) === result),
      );
    }
  }

  /** A claim of the rows to send is no lock, because the next tick claims other rows. */
  noteSend(payload: Value): void {
    // A lease is a lock, even if its id goes into records that another query has read.
    const fetched = partsOf(payload).filter((part) => this.interpreter.awaited.has(part));
    for (const [test, results] of this.#claims) {
      const isOnlySource = fetched.length > 0 && fetched.every((part) => results.includes(part));
      if (isOnlySource) this.#claimsOfRecords.add(test);
    }
  }

  noteBegin({ facts }: State): void {
    for (const [test, results] of this.#results) results.add(facts.find(({ site }) => site === test)?.holds);
  }

  /** Whether a transaction begins whatever a test gives, as after `if (count > 0) log(count);`. */
  #decidesNothing(test: Site): boolean {
    const results = this.#results.get(test);
    return results !== undefined && (results.size > 1 || results.has(undefined));
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site, receiver } = call;
    // In `depots.map(async (depot) => { await query.toArray(); await publish(depot); })`, the next callback's
    // query follows a transaction too.
    const isNextWait = (begin: Site | undefined): boolean =>
      call.code?.isAwaited === true && !!begin && isBefore(site, begin);
    if (!state.sessions.some(({ begin, end }) => end && !isNextWait(begin))) return;
    // The result of an `await` has the site of that wait.
    const awaits = [callee, receiver]
      .map(untyped)
      .flatMap((value) => (value.kind === 'term' && value.op === 'await' ? [value.site] : []));
    for (const key of [objectOf(callee), ...awaits]) {
      for (const wait of this.#waits.get(key) ?? []) {
        const isRelease = this.#claims.has(wait) || (mayRelease(call) && this.#callees.get(wait) !== callee);
        if (isRelease) this.#releases.getOrInsert(wait, new Set()).add(site);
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
    const mayLock = (wait: Site): boolean =>
      entrySiteOf(wait) === entry && !this.#decidesNothing(wait) && !this.#claimsOfRecords.has(wait);
    return [...this.#releases].find(([wait, sites]) => mayLock(wait) && [...sites].some(isRelease))?.[0];
  }
}
