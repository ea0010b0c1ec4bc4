/*
 * Tells `await takeTurn()` from `await loadRows()`. The engine skips both, since neither uses Kafka. They are
 * executed here, and only if a report depends on whether they wait for other code.
 */
import { addTo } from '../../../support/multimap.js';
import {
  looksLikeClaim,
  looksLikeLock,
  looksLikeLockArgument,
  looksLikeReading,
} from '../../domain/name-guesses.js';
import { digest } from '../../domain/reachability.js';
import { rootOf, Site } from '../../domain/sites.js';
import { newMark, type Outcome } from '../../domain/state.js';
import { isErrorPath, ownersOf, partsOf, textOf, type Value } from '../../domain/values.js';
import { outerCall, type Invocation, type Machine } from '../../engine/machine.js';
import { awaitValue, isCallResult } from '../../engine/promises.js';
import type { IrFunction } from '../../ir/instructions.js';
import { allInstructionsOf } from '../../ir/uses.js';

/** Helpers that call helpers are followed this far. */
const MAX_DEPTH = 3;

/** A helper has awaited unknown code that may claim something, as `await jobs.updateMany(…)` can. */
const MAY_CLAIM = newMark();

/** Whether a helper throws after such a call, as in `if (count === 0) throw new Error('already running')`. */
const isRefusedClaim = ({ state, value, isThrow }: Outcome): boolean =>
  isThrow && !isErrorPath(value) && (state.marks & MAY_CLAIM) !== 0;

const uses = (fn: IrFunction, kind: 'repeat' | 'throw'): boolean =>
  allInstructionsOf(fn).some(({ op }) => op === kind);

interface Helper {
  readonly callee: Value;
  readonly call: Invocation;
  mayLock?: boolean;
}

export class SkippedHelpers {
  /** The last call of each function, by the value that stands for the function in its result. */
  readonly #calls = new Map<Value | undefined, Helper>();
  readonly #awaitedBy = new Map<Site, Set<Helper>>();
  /** The helpers that are being executed, outermost first, with the names that they are called by. */
  readonly #running: { readonly path: readonly string[]; readonly fn: IrFunction }[] = [];

  /**
   * @param guarded - The mark that a path gets when it passes something that may be a lock.
   * @param guardByName - Sets that mark because of a name.
   */
  constructor(
    private readonly m: Machine,
    private readonly guarded: number,
    private readonly guardByName: (call: Invocation) => void,
  ) {}

  noteCall(callee: Value, call: Invocation): void {
    const { state, site } = call;
    const isReadable = callee.kind === 'closure' || this.m.isLazy(callee);
    const marks = this.#running.length > 0 && !isReadable ? this.#marksOf(call) : 0;
    if (marks === this.guarded) this.guardByName(call);
    else state.marks |= marks;
    if (state.isBusy || !isReadable) return;
    const key = digest(this.m.values, state, callee);
    if (this.#calls.get(key)?.call.site !== site) {
      this.#calls.set(key, { callee, call: { ...call, state: state.fork() } });
    }
  }

  /** If an awaited value is the result of a skipped helper, records it and returns true. */
  defer(promise: Value, site: Site): boolean {
    const helper =
      isCallResult(promise) && this.#calls.get(ownersOf(promise).find((owner) => !isCallResult(owner)));
    if (helper) addTo(this.#awaitedBy, rootOf(site), helper);
    return Boolean(helper);
  }

  possibleLock(entry: Site): Site | undefined {
    return [...(this.#awaitedBy.get(entry) ?? [])].find(
      (helper) => (helper.mayLock ??= this.#mayWait(helper)),
    )?.call.site;
  }

  /**
   * What a helper's call of unknown code may be. A lock in a library or a database shows only in names: those
   * of the call, or those of the helpers around it. A call that only reads, such as `fetch(url)` in
   * `acquireLock()`, counts only if that helper contains a `throw`.
   */
  #marksOf({ state, code, args }: Invocation): number {
    const texts = args
      .map((arg) => digest(this.m.values, state, arg))
      .flatMap((arg) => [arg, ...partsOf(arg).flatMap((part) => (part.kind === 'term' ? part.args : []))])
      .map((part) => (part.kind === 'term' ? part.name : (textOf(part) ?? '')));
    if (!code) return 0;
    if (code.path.some(looksLikeLock) || texts.some(looksLikeLockArgument)) return this.guarded;
    const names = [...code.path.slice(-2), textOf(args[0]) ?? ''];
    const mayClaim = code.isAwaited && [...code.path, ...names].some(looksLikeClaim);
    const onlyReads = !mayClaim && names.some(looksLikeReading);
    const isInLock = this.#running.some(
      ({ path, fn }) => path.some(looksLikeLock) && (!onlyReads || uses(fn, 'throw')),
    );
    if (isInLock) return this.guarded;
    return mayClaim ? MAY_CLAIM : 0;
  }

  #mayWait({ callee: written, call }: Helper): boolean {
    const { m } = this;
    const state = call.state.fork();
    const callee = m.force(state, written);
    if (
      callee.kind !== 'closure' ||
      this.#running.length === MAX_DEPTH ||
      m.project.isTransacting(callee.fn)
    ) {
      return true;
    }
    // The analysis cannot tell what the loop in `acquireLock()` waits for.
    if (uses(callee.fn, 'repeat') && call.code?.path.some(looksLikeLock)) {
      this.guardByName(call);
      return true;
    }
    const site = new Site(callee.fn.at);
    const alone = {
      ...outerCall(m, state, site, call.args),
      receiver: m.force(state, call.receiver),
      rest: call.rest,
    };
    [state.sessions, state.pending, state.marks] = [[], [], 0];
    this.#running.push({ path: call.code?.path ?? [], fn: callee.fn });
    const outcomes = m
      .call(callee, alone)
      .flatMap((result) => (result.isThrow ? [] : awaitValue(m, result.state, result.value, alone)));
    const mayWait =
      outcomes.length === 0 ||
      outcomes.some((outcome) => outcome.state.marks & this.guarded || isRefusedClaim(outcome)) ||
      this.possibleLock(site) !== undefined;
    this.#running.pop();
    return mayWait;
  }
}
