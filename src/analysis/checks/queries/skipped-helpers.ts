/*
 * Tells `await takeTurn()` from `await loadRows()`. The engine skips both, since neither uses Kafka. They are
 * executed here, and only if a report depends on whether they wait for other code.
 */
import { addTo } from '../../../support/multimap.js';
import { digest } from '../../domain/reachability.js';
import { rootOf, Site } from '../../domain/sites.js';
import { ownersOf, partsOf, textOf, type Value } from '../../domain/values.js';
import { outerCall, type Invocation, type Machine } from '../../engine/machine.js';
import { awaitValue, isCallResult } from '../../engine/promises.js';

/** Helpers that call helpers are followed this far. */
const MAX_DEPTH = 3;

const LOCK_NAME = /(?<![bc])lock|acquire|mutex|semaphore|(?<!re)lease|^(?:wait|take|once|setnx)$|^waitFor/i;
/** As in `query('SELECT pg_advisory_lock(1)')` and `redis.set(key, id, 'NX')`. */
const LOCK_ARGUMENT = /(?<![bc-])lock(?!ed)|\bNX\b|FOR UPDATE(?! SKIP)/i;

interface Helper {
  readonly callee: Value;
  readonly call: Invocation;
  mayLock?: boolean;
}

export class SkippedHelpers {
  /** The last call of each function, by the value that stands for the function in its result. */
  readonly #calls = new Map<Value | undefined, Helper>();
  readonly #awaitedBy = new Map<Site, Set<Helper>>();
  #depth = 0;

  /** @param guarded - The mark that a path gets when it passes something that may be a lock. */
  constructor(
    private readonly m: Machine,
    private readonly guarded: number,
  ) {}

  noteCall(callee: Value, call: Invocation): void {
    const { state, site } = call;
    if (this.#depth > 0 && this.#namesLock(call)) state.marks |= this.guarded;
    if (state.isBusy || (callee.kind !== 'closure' && !this.m.isLazy(callee))) return;
    const key = digest(this.m.values, state, callee);
    if (this.#calls.get(key)?.call.site !== site) {
      this.#calls.set(key, { callee, call: { ...call, state: state.fork() } });
    }
  }

  /** If an awaited value is the result of a skipped helper, records it for `mayLock` and returns true. */
  defer(promise: Value, site: Site): boolean {
    const helper =
      isCallResult(promise) && this.#calls.get(ownersOf(promise).find((owner) => !isCallResult(owner)));
    if (helper) addTo(this.#awaitedBy, rootOf(site), helper);
    return Boolean(helper);
  }

  mayLock(entry: Site): boolean {
    return [...(this.#awaitedBy.get(entry) ?? [])].some(
      (helper) => (helper.mayLock ??= this.#mayWait(helper)),
    );
  }

  /** A lock in a library or a database shows only in its name. */
  #namesLock({ state, code, args }: Invocation): boolean {
    const texts = args
      .map((arg) => digest(this.m.values, state, arg))
      .flatMap((arg) => [arg, ...partsOf(arg).flatMap((part) => (part.kind === 'term' ? part.args : []))])
      .map((part) => (part.kind === 'term' ? part.name : textOf(part)));
    return (
      code?.path.some((name) => LOCK_NAME.test(name)) === true ||
      texts.some((text = '') => LOCK_ARGUMENT.test(text))
    );
  }

  #mayWait({ callee: written, call }: Helper): boolean {
    const { m } = this;
    const state = call.state.fork();
    const callee = m.force(state, written);
    if (
      callee.kind !== 'closure' ||
      this.#depth === MAX_DEPTH ||
      this.#namesLock(call) ||
      m.project.isTransacting(callee.fn)
    ) {
      return true;
    }
    const site = new Site(callee.fn.at);
    const alone = {
      ...outerCall(m, state, site, call.args),
      receiver: m.force(state, call.receiver),
      rest: call.rest,
    };
    [state.sessions, state.pending, state.marks] = [[], [], 0];
    this.#depth++;
    const outcomes = m
      .call(callee, alone)
      .flatMap((result) => (result.isThrow ? [] : awaitValue(m, result.state, result.value, alone)));
    const mayWait =
      outcomes.length === 0 ||
      outcomes.some((outcome) => outcome.state.marks & this.guarded) ||
      this.mayLock(site);
    this.#depth--;
    return mayWait;
  }
}
