/*
 * Recognises what may keep two invocations of an entry point from running their transactions at once. Any of
 * these is called a lock:
 *
 *   if (isBusy) return;                       // a shared flag, if shared-flags.ts agrees
 *   tail = tail.then(transact);               // a promise queue
 *   const leave = await gate.enter();         // a wait that is released, if released-waits.ts agrees
 *   await mutex.acquire();                    // a wait whose name or SQL says so
 *   await withLock(transact);                 // an unknown wrapper
 *
 * Nothing proves that the lock works. A possible lock is enough to silence `no-concurrent-transactions`.
 */
import { oncePer } from '../../../support/memoize.ts';
import {
  looksLikeDatabaseTransaction,
  looksLikeReadOrInsert,
  looksLikeSerialDatabase,
  looksLikeWriting,
} from '../../name-guesses/locks.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import type { TermOperator } from '../../domain/term-operators.ts';
import {
  fieldNameOf,
  Flag,
  hasFlag,
  isInferredCreation,
  libraryNameOf,
  nameIn,
  ownersOf,
  partsOf,
  shapeOf,
  constantTextOf,
  untyped,
  type Value,
} from '../../domain/values.ts';
import { writtenNamesOf } from '../../engine/calls/skipped-effects.ts';
import type { Entry, Interpreter, Invocation } from '../../engine/interpreter.ts';
import { isCallResult } from '../../engine/promises.ts';
import { mayBeTested } from '../../ir/uses.ts';
import { isPolledBatch } from '../../kafka/consumers/polled-consumers.ts';
import type { Observer } from '../../kafka/events.ts';
import { isLibraryModel } from '../../models/index.ts';
import { isRequestBody } from '../../models/request-bodies.ts';
import { silenceReasonAt, type SilenceReason } from '../silence-reason.ts';
import { hasWritingSql, ReleasedWaits } from './released-waits.ts';
import { CALLED_NEXT, SharedFlags } from './shared-flags.ts';
import { SkippedHelpers } from './skipped-helpers.ts';
import { divergence, isBefore } from '../queries/report-sites.ts';

/** A mark on a path that has passed something that may serialise invocations. */
export const MAY_HOLD_LOCK = newMark();

/**
 * The terms that cannot be a promise, such as the result of `JSON.parse()` that an async function returns.
 */
const NON_PROMISE_OPERATORS: ReadonlySet<TermOperator> = new Set([
  'resource',
  'await',
  'built-in',
  'method',
  'part',
  'template',
  '+',
  '===',
  '<',
  '!',
]);

/** Whether a value is a promise that other code settles, and that no call has just returned. */
function isUnknownPromise(state: State, value: Value): boolean {
  if (isRequestBody(value) || isInferredCreation(value)) return false;
  if (value.kind === 'term') {
    return (
      libraryNameOf(value) === undefined &&
      shapeOf(value)?.is !== 'promise' &&
      !NON_PROMISE_OPERATORS.has(value.op)
    );
  }
  // After a caught exception, it is taken to be the delay before a retry. A real lock is also awaited on the
  // path without the exception.
  return state.get(value)?.kind === 'deferred' && !state.hasCaught;
}

/**
 * Whether a wait follows a begin in the same invocation, so that it cannot hold back the begin of another.
 */
const isAfterOwnBegin = ({ sessions, pending }: State, wait: Site): boolean =>
  sessions.some(({ begin, phase }) => {
    if (!begin || !isBefore(begin, wait)) return false;
    // After a transaction has ended, a wait in the entry point itself (a call chain of length 1) may take the
    // lock for the next one.
    if (phase !== 'open' && divergence(begin, wait).chain.length <= 1) return false;
    // In `publish(a); await publish(b)`, the first call is still running, so its begin is not our own.
    return !pending.some(({ site }) => isWithin(begin, site) && !isWithin(wait, site));
  });

/** Whether a wait is for the call that has run a transaction: `await publish(order)` gives `order.id`. */
const awaitsTransaction = ({ sessions }: State, wait: Site): boolean =>
  sessions.some(({ begin }) => begin !== undefined && isWithin(begin, wait));

const isFlagOrPromise = (value: Value): boolean =>
  value.kind === 'promise' || (value.kind === 'constant' && value.value === true);

const isCollectionTest = (test: Value): boolean =>
  hasFlag(test, Flag.Shared | Flag.Local) && !hasFlag(test, Flag.Counter);

/** Matches library names such as `pg:Pool().query().rows.length`, `….rowCount` and `….prepare().get()`. */
const QUERY_RESULT = /\(\)\..*\(\)\.(?:(?:rows\.)?length|rowCount)$|\.prepare\(\)\.get\(\)$/;

/** Whether a test asks if a query has found rows. Two overlapping runs both find them, so that is no lock. */
const isTestOfQuery = (test: Value): boolean =>
  test.kind === 'term' && ['!', '===', 'nullish'].includes(test.op)
    ? test.args.some(isTestOfQuery)
    : QUERY_RESULT.test(libraryNameOf(test) ?? '') && !hasWritingSql(test);

/** Observes a run, marks the paths that pass a possible lock, and says where that lock is. */
class Locks {
  /**
   * The values read from shared locations that are reassigned. Awaiting one may be a promise queue, as in
   * `tail = tail.then(task)`.
   */
  readonly #reassignedValues = new Set<Value>();
  /** The calls such as `db.transaction(callback)`. They are no lock, but a statement in one may take one. */
  readonly #databaseTransactions = new Set<Site>();

  /** The first possible lock that each entry point, or its middleware, passes. */
  readonly #firstLocks = new Map<Entry | undefined, SilenceReason | undefined>();
  /** All the possible locks that some path passes. */
  readonly #sites = new Set<Site>();
  /** The calls of a client's `connect()`. */
  readonly #connects = new Set<Site>();
  readonly #waits: ReleasedWaits;
  readonly #helpers: SkippedHelpers;
  readonly #flags: SharedFlags;
  /** For each begin, the flags before it that turn out to be locks. */
  readonly #flagLocks = new Map<Site, () => Site[]>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
    this.#waits = new ReleasedWaits(interpreter);
    this.#flags = new SharedFlags(interpreter);
    this.#helpers = new SkippedHelpers(interpreter, MAY_HOLD_LOCK, ({ state, site }) => {
      this.#noteLock(state, site, 'lock-name');
    });
  }

  #noteLock(state: State, site: Site, reason: 'lock' | 'lock-name' = 'lock'): void {
    state.marks |= MAY_HOLD_LOCK;
    this.#sites.add(site);
    if (!this.#firstLocks.has(this.interpreter.entry)) {
      this.#firstLocks.set(this.interpreter.entry, silenceReasonAt(site, reason));
    }
  }

  #noteFlag(state: State, site: Site): void {
    // A skipped helper such as `await takeTurn()` is executed alone, so its release cannot be seen.
    if (this.#helpers.isRunning) this.#noteLock(state, site);
    else this.#flags.noteUse(site);
  }

  /**
   * Whether a promise waits for a connection: `new Promise((resolve) => producer.connect().on('ready',
   * resolve))`.
   */
  #isSetUpPromise(value: Value): boolean {
    return value.kind === 'object' && [...this.#connects].some((connect) => isWithin(connect, value.site));
  }

  /** Whether a value comes from the `trx` of `db.transaction(async (trx) => …)`. */
  #isDatabaseStatement(value: Value): boolean {
    return ownersOf(value).some(
      (owner) =>
        owner.kind === 'term' &&
        owner.op === 'unknown' &&
        owner.site &&
        this.#databaseTransactions.has(owner.site),
    );
  }

  /** Whether a call inside `db.transaction(…)` may take a row's lock, which it holds until the end. */
  #mayLockRow(callee: Value, call: Invocation): boolean {
    const path = call.code?.path ?? [];
    const sql = constantTextOf(call.args[0]);
    // A statement that updates a row, or selects it for an update.
    if ([...path, sql ?? ''].some(looksLikeWriting)) return true;
    // An awaited helper of the project, or any other awaited call that is neither a read nor an insert.
    if (call.code?.isAwaited && (callee.kind === 'closure' || !looksLikeReadOrInsert(path, sql))) return true;
    return this.#helpers.namesLock(call);
  }

  readonly observer: Observer = {
    branched: (state, test, { loopExit }, site) => {
      if (!state.hasTransactionOrError && !loopExit) this.#waits.noteTest(test, site);
      // The owner of `gate.isBusy` may be an import or an injected object that the analysis has not read.
      for (const name of partsOf(test).flatMap((part) => fieldNameOf(part) ?? [])) this.#flags.noteRead(name);
      // A test of a shared or a local flag, as in `if (isBusy) return`. A loop's own test does not count.
      if (hasFlag(test, Flag.Shared | Flag.Local) && !loopExit && !isTestOfQuery(test)) {
        this.#flags.noteUse(site);
      }
    },
    readShared: (value, name) => {
      this.#flags.noteRead(name);
      if (value && value.kind !== 'constant') this.#reassignedValues.add(value);
    },
    storedShared: (state, value, site, target) => {
      const { at } = site;
      const isTestedCounter =
        hasFlag(value, Flag.Counter) &&
        mayBeTested(at, this.interpreter.project.moduleOf(at.file)?.functions ?? []);
      const isDeferred = state.get(value)?.kind === 'deferred';
      // A skipped helper may take a lock with `if (running.has(name)) throw …; running.add(name);`.
      const addsKey =
        !target && this.#helpers.isRunning && state.facts.some(({ term }) => isCollectionTest(term));
      const setsFlag = isDeferred || isFlagOrPromise(value) || addsKey;
      if (isTestedCounter || (isDeferred && !this.#isSetUpPromise(value))) this.#noteLock(state, site);
      else if (setsFlag && this.#flags.isRead(target?.name)) this.#noteFlag(state, site);
      // `published++` and `lastCommit = Date.now()` release nothing.
      if (!hasFlag(value, Flag.Counter | Flag.Volatile)) this.#flags.noteWrite(state, site, target?.name);
    },
    called: ({ name, invocation }) => {
      if (name === 'connect') this.#connects.add(invocation.site);
    },
    calledNext: (state, site) => {
      state.marks |= CALLED_NEXT;
      this.#flags.noteStart(state, site);
    },
    awaited: (state, value, { site }) => {
      const isCached = this.#reassignedValues.has(value) || nameIn(untyped(value), 'shared') !== undefined;
      const waitsForData = this.#isDatabaseStatement(value) || isPolledBatch(this.interpreter, value);
      if (isCached || this.#isSetUpPromise(value)) {
        this.#noteFlag(state, site);
      } else if (waitsForData || isAfterOwnBegin(state, site)) {
        return;
      } else if (isCallResult(value)) {
        this.#waits.noteWait(value, site);
        this.#helpers.noteWait(state, value, site);
      } else if (isUnknownPromise(state, value) && !awaitsTransaction(state, site)) {
        this.#noteLock(state, site);
      }
    },
    calledUnknown: (callee, call, isWrapper) => {
      const { state, site } = call;
      this.#helpers.noteCall(callee, call);
      this.#waits.noteCall(callee, call);
      // A skipped `gate.leave()` may clear a flag.
      const written = callee.kind === 'closure' ? writtenNamesOf(this.interpreter, callee) : [];
      for (const flag of written) this.#flags.noteWrite(state, site, flag);

      const name = libraryNameOf(callee);
      const path = call.code?.path ?? [];
      // `db.transaction(callback)` is no lock, unless that database runs one transaction at a time.
      if (isWrapper && name && !looksLikeSerialDatabase(name) && looksLikeDatabaseTransaction(path)) {
        this.#databaseTransactions.add(site);
        return;
      }

      if (isWrapper) this.#noteLock(state, site);
      const isInDatabaseTransaction = site.chain.some((outer) => this.#databaseTransactions.has(outer));
      if (isInDatabaseTransaction && this.#mayLockRow(callee, call)) this.#noteLock(state, site, 'lock-name');
    },
  };

  noteSend(payload: Value): void {
    this.#waits.noteSend(payload);
  }

  noteBegin(state: State, begin: Site): void {
    this.#flags.noteStart(state, begin);
    this.#waits.noteBegin(state);
    if (!this.#flagLocks.has(begin)) this.#flagLocks.set(begin, this.#flags.locksBefore(begin));
  }

  /**
   * A flag or a shared promise that is a lock around a begin. Final once all entry points have run.
   *
   * @param call - If it is given, only a lock inside this call counts.
   */
  flagLockOf(begin: Site, call?: Site): SilenceReason | undefined {
    const locks = this.#flagLocks.get(begin)?.() ?? [];
    return silenceReasonAt(
      locks.find((lock) => !call || isWithin(lock, call)),
      'lock',
    );
  }

  /** What may be a lock on the path to a site: a wait, a wrapper or a library's queue. */
  lockBefore({ marks }: State, site: Site): SilenceReason | undefined {
    if (marks & MAY_HOLD_LOCK) {
      return this.#firstLocks.get(this.interpreter.entry) ?? silenceReasonAt(site, 'lock');
    }
    const libraryCall = site.chain.find(({ at }) => isLibraryModel(at));
    return silenceReasonAt(libraryCall, 'lock');
  }

  /**
   * Whether a possible lock lies inside a call, on the way to a begin. Final once all entry points have run.
   */
  hasLockInside(call: Site, begin: Site): boolean {
    const libraryCalls = begin.chain.filter(({ at }) => isLibraryModel(at));
    return [...this.#sites, ...libraryCalls].some((lock) => isWithin(lock, call));
  }

  /** A function of the project that an entry point has awaited so far, and that may be a lock. */
  lockingHelperOf(entry: Site): SilenceReason | undefined {
    const call = this.#helpers.possibleLock(entry);
    return call && (this.#firstLocks.get(this.interpreter.entry) ?? silenceReasonAt(call, 'lock'));
  }

  /** See {@link ReleasedWaits.lockOf}. */
  releasedLockOf(entry: Site, call?: Site): SilenceReason | undefined {
    return silenceReasonAt(this.#waits.lockOf(entry, call), 'lock');
  }
}

export const locksOf = oncePer((interpreter: Interpreter) => new Locks(interpreter));
