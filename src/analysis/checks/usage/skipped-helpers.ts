/*
 * Tells `await takeTurn()` from `await loadRows()`. The engine skips both, since neither uses Kafka. They are
 * executed here, and only if a report depends on whether they wait for other code.
 */
import {
  looksLikeClaim,
  looksLikeLock,
  looksLikeLockArgument,
  looksLikeReading,
  looksLikeWriting,
} from '../../name-guesses/locks.ts';
import { structuralValueOf } from '../../domain/reachability.ts';
import { entrySiteOf, Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { ownersOf, partsOf, constantTextOf, type Value } from '../../domain/values.ts';
import { outerCall, type Invocation, type Interpreter } from '../../engine/interpreter.ts';
import { awaitValue, isCallResult } from '../../engine/promises.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { allInstructionsOf } from '../../ir/uses.ts';

/** Helpers that call helpers are followed this far. */
const MAX_DEPTH = 3;

const hasInstruction = (fn: IrFunction, kind: 'repeat' | 'throw'): boolean =>
  allInstructionsOf(fn).some(({ op }) => op === kind);

interface Helper {
  readonly callee: Value;
  readonly call: Invocation;
  mayLock?: boolean;
}

export class SkippedHelpers {
  /** The last call of each skipped function, keyed by the callee as it appears in the term of the result. */
  readonly #calls = new Map<Value | undefined, Helper>();
  readonly #awaitedBy = new Map<Site, Set<Helper>>();
  /** The helpers that are being executed, outermost first, with the names that they are called by. */
  readonly #running: { readonly path: readonly string[]; readonly fn: IrFunction }[] = [];

  private readonly interpreter: Interpreter;
  private readonly lockMark: number;
  private readonly noteLockByName: (call: Invocation) => void;

  /**
   * @param lockMark - The mark that a path gets when it passes something that may be a lock.
   * @param noteLockByName - Sets that mark because of a name.
   */
  constructor(interpreter: Interpreter, lockMark: number, noteLockByName: (call: Invocation) => void) {
    this.interpreter = interpreter;
    this.lockMark = lockMark;
    this.noteLockByName = noteLockByName;
  }

  get isRunning(): boolean {
    return this.#running.length > 0;
  }

  noteCall(callee: Value, call: Invocation): void {
    const { state, site } = call;
    const isReadable = callee.kind === 'closure' || this.interpreter.isLazy(callee);
    if (this.isRunning && !isReadable && this.namesLock(call)) this.noteLockByName(call);
    // Only a call before the transaction can be its lock.
    if (state.hasTransactionOrError) return;
    const key = structuralValueOf(this.interpreter.values, state, callee);
    if (this.#calls.get(key)?.call.site !== site) {
      // The body of a library's function cannot be read, so only its name or its SQL can say that it waits.
      this.#calls.set(
        key,
        isReadable
          ? { callee, call: { ...call, state: state.fork() } }
          : { callee, call, mayLock: this.namesLock(call) },
      );
    }
  }

  /** Records an awaited result of a call. */
  noteWait(state: State, promise: Value, site: Site): void {
    const helper = this.#calls.get(ownersOf(promise).find((owner) => !isCallResult(owner)));
    if (helper?.mayLock) this.noteLockByName({ ...helper.call, state });
    else if (helper) this.#awaitedBy.getOrInsert(entrySiteOf(site), new Set()).add(helper);
  }

  /** The first call of a helper that an entry point has awaited, and that may be a lock. */
  possibleLock(entry: Site): Site | undefined {
    return [...(this.#awaitedBy.get(entry) ?? [])].find(
      (helper) => (helper.mayLock ??= this.#mayWait(helper)),
    )?.call.site;
  }

  /**
   * Whether a helper's call of unknown code may take a lock, judging by the names in the call and those of
   * the running helpers. In `acquireLock()`, a call that only reads, such as `fetch(url)`, counts only if the
   * helper contains a `throw`.
   */
  namesLock({ state, code, receiver, args }: Invocation): boolean {
    // The receiver may have arguments too, as in `db('locks').insert(row)`.
    const texts = (isCallResult(receiver) ? [receiver, ...args] : args)
      .map((arg) => structuralValueOf(this.interpreter.values, state, arg))
      .flatMap((arg) => [arg, ...partsOf(arg).flatMap((part) => (part.kind === 'term' ? part.args : []))])
      .map((part) => (part.kind === 'term' ? part.name : (constantTextOf(part) ?? '')));
    if (!code) return false;
    if (code.path.some(looksLikeLock) || texts.some(looksLikeLockArgument)) return true;

    const names = [...code.path.slice(-2), constantTextOf(args[0]) ?? ''];
    const writes = code.isAwaited && [...code.path, ...names].some(looksLikeWriting);
    const onlyReads = !writes && names.some(looksLikeReading);
    // The call is made inside `acquireLock()`, or is a write inside a `claimJob()` that can throw.
    return this.#running.some(({ path, fn }) => {
      if (path.some(looksLikeLock)) return !onlyReads || hasInstruction(fn, 'throw');
      return writes && looksLikeClaim(path) && hasInstruction(fn, 'throw');
    });
  }

  /** Executes a helper, to see whether one of its paths passes a possible lock, or none returns. */
  #mayWait({ callee: lazyCallee, call }: Helper): boolean {
    const { interpreter } = this;
    const state = call.state.fork();
    const callee = interpreter.force(state, lazyCallee);
    // An import may turn out to be a library's function, as with `export const db = new PrismaClient()`.
    if (callee.kind !== 'closure' || this.#running.length === MAX_DEPTH) return this.namesLock(call);
    if (interpreter.project.isTransacting(callee.fn)) return true;
    // The analysis cannot tell what the loop in `acquireLock()` waits for.
    if (hasInstruction(callee.fn, 'repeat') && call.code?.path.some(looksLikeLock)) {
      this.noteLockByName(call);
      return true;
    }

    // Execute the helper like an entry point, without what its caller's path has done so far.
    const site = new Site(callee.fn.at);
    const standaloneCall = {
      ...outerCall(interpreter, state, site, call.args),
      receiver: interpreter.force(state, call.receiver),
      rest: call.rest,
    };
    state.sessions = [];
    state.pending = [];
    state.marks = 0;
    this.#running.push({ path: call.code?.path ?? [], fn: callee.fn });
    const outcomes = interpreter
      .call(callee, standaloneCall)
      .flatMap((result) =>
        result.isThrow ? [] : awaitValue(interpreter, result.state, result.value, standaloneCall),
      );
    const mayWait =
      outcomes.length === 0 ||
      outcomes.some((outcome) => outcome.state.marks & this.lockMark) ||
      this.possibleLock(site) !== undefined;
    this.#running.pop();
    return mayWait;
  }
}
