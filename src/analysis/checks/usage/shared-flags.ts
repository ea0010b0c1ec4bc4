/*
 * Tells a shared flag or promise that is a lock from one that only sets something up on first use. It is a
 * lock in two cases:
 *
 *   tail = tail.then(transact);                  // it is read, and written after the begin
 *   if (hasStarted) return; hasStarted = true;   // the test turns a second call away
 *
 * Neither holds for `if (!isConnected) { await producer.connect(); isConnected = true; }`.
 */
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import { includesFact, newMark, type Fact, type State } from '../../domain/state.ts';
import { Flag, hasFlag, partsOf, type Value } from '../../domain/values.ts';
import type { Entry, Interpreter } from '../../engine/interpreter.ts';

/** A middleware on this path has called `next()`. */
export const CALLED_NEXT = newMark();

/** Whether a term is the earlier value of a variable or a field that this path has assigned. */
function isOverwritten({ heap }: State, value: Value): boolean {
  if (value.kind !== 'term' || (value.op !== 'shared' && value.op !== 'field')) return false;
  const owner = value.args[0] && heap.get(value.args[0]);
  return owner?.kind === 'cell' || owner?.fields.has(value.name) === true;
}

/** Whether a path has written what it has tested, so that the next call may take the other branch. */
function hasWrittenTestedState(state: State, { term }: Fact): boolean {
  const parts = partsOf(term);
  if (parts.some((part) => isOverwritten(state, part))) return true;
  // A test such as `running.has(name)` does not say which collection it has read, so that may be written.
  const namesLocation = parts.some((part) => part.kind === 'term' && part.op === 'shared');
  return hasFlag(term, Flag.Shared | Flag.Local) && !namesLocation;
}

/** Its answers are final once all entry points have run. */
export class SharedFlags {
  /** Where each entry point, or its middleware, tests, sets or awaits a flag or a shared promise. */
  readonly #uses = new Map<Entry | undefined, Site[]>();
  /**
   * For each begin and each call of `next()`, the tests of written state that every path to it has passed.
   */
  readonly #guards = new Map<Site, readonly Fact[]>();
  /** The names of the shared variables and fields that each entry point reads. */
  readonly #read = new Map<Entry | undefined, Set<string>>();
  /** The entry points that write one of those after their begin, or whose middleware does after `next()`. */
  readonly #releasing = new Set<Entry | undefined>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  noteRead(name: string): void {
    this.#read.getOrInsert(this.interpreter.entry, new Set()).add(name);
  }

  /** Whether the running entry point has read a location. An element of a collection has no name. */
  isRead(name: string | undefined): boolean {
    return name === undefined || this.#read.get(this.interpreter.entry)?.has(name) === true;
  }

  noteUse(site: Site): void {
    const { entry } = this.interpreter;
    if (!this.#uses.get(entry)?.includes(site)) this.#uses.getOrInsert(entry, []).push(site);
  }

  /** Records a begin, or a middleware's call of `next()`. */
  noteStart(state: State, start: Site): void {
    const passed = state.facts.filter((fact) => hasWrittenTestedState(state, fact));
    const isPassed = (guard: Fact): boolean => includesFact(passed, guard);
    this.#guards.set(start, this.#guards.get(start)?.filter(isPassed) ?? passed);
  }

  /**
   * Records a write to shared state. One in an error handler, such as `producer = undefined`, is no release.
   */
  noteWrite({ marks, sessions, isOnSuccessPath }: State, site: Site, name: string | undefined): void {
    if (!this.isRead(name)) return; // as with `if (!isReady) throw …; …; lastId = id;`
    // A route inherits the mark from its middleware, so it must also have a start of its own.
    const isAfterNext = (marks & CALLED_NEXT) !== 0 && this.#startsBeside(site).length > 0;
    const isAfterStart = isAfterNext || sessions.some(({ begin }) => begin);
    if (isOnSuccessPath && isAfterStart) this.#releasing.add(this.interpreter.entry);
  }

  /** The begins or the calls of `next()` in the same entry point or middleware as a site. */
  #startsBeside(site: Site): Site[] {
    return [...this.#guards.keys()].filter((start) => entrySiteOf(start) === entrySiteOf(site));
  }

  #isTurningAway(use: Site, begin: Site): boolean {
    const isInMiddleware = entrySiteOf(use) !== entrySiteOf(begin);
    // Fastify's async hooks call no `next()`. It is unknown which requests they let pass, so their flags
    // count.
    const starts = isInMiddleware ? this.#startsBeside(use) : [begin];
    return starts.every((start) => this.#guards.get(start)?.length !== 0);
  }

  /**
   * Call it at a begin. The result lists those of the flags so far that are locks, once all entry points have
   * run.
   */
  locksBefore(begin: Site): () => Site[] {
    const { entry } = this.interpreter;
    const uses = [...(this.#uses.get(entry) ?? [])];
    return () => uses.filter((use) => this.#releasing.has(entry) || this.#isTurningAway(use, begin));
  }
}
