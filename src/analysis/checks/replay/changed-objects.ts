/*
 * Finds a change to an unknown object between two sends. Both have the same symbolic record:
 *
 *   try { await publish(job); } catch { job.status = 'failed'; await publish(job); }
 */
import { reachableFrom } from '../../../support/work-list.ts';
import type { ErrorOrigin } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { hasWrites } from '../../engine/calls/skipped-effects.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Observer } from '../../kafka/events.ts';
import { contentsOf, type HeapObject } from '../../domain/heap.ts';
import { structuralValueOf, isClientOrFunction } from '../../domain/reachability.ts';
import type { Heap, State } from '../../domain/state.ts';
import { Flag, hasFlag, isNullish, nameIn, ownersOf, untyped, type Value } from '../../domain/values.ts';
import { recomputationsOf } from '../../engine/calls/repeated-computations.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { DELIVERY_FIELDS } from '../../kafka/records/records.ts';
import { callInputsOf } from './unknown-results.ts';

/** The objects that values hold or serialise as a whole: `job` in `encode(job)`, but not in `job.id`. */
export const wholeObjectsIn = (interpreter: Interpreter, values: Iterable<Value>): Set<Value> =>
  reachableFrom([...values], (part) => {
    // These terms are not computed from the contents of their arguments: `job.id` does not contain `job`.
    if (part.kind !== 'term' || ['field', 'function', 'parameter', 'this'].includes(part.op)) return [];
    // `false` marks a call that has run only before the failure. With `const body = encode(job)` above the
    // `try`, a handler that changes `job` does not change `body`.
    return recomputationsOf(interpreter).get(part) === false
      ? []
      : [...part.args, ...callInputsOf(interpreter, part)];
  });

/** Whether a value adds or subtracts 1, as `(job.attempts ?? 0) + 1` does. */
const isCount = (value: Value): boolean =>
  value.kind === 'term' &&
  (value.op === '+' || nameIn(value, 'operator') === '-') &&
  value.args.some((arg) => arg.kind === 'constant' && arg.value === 1);

/** Whether a field has changed so that the record is another one, unlike after `job.attempts++`. */
const hasNewContent = (before: HeapObject | undefined, now: HeapObject): boolean =>
  [...now.fields].some(
    ([name, value]) =>
      value !== before?.fields.get(name) &&
      !DELIVERY_FIELDS.has(name) && // such as `headers`, which do not say what the record is
      !hasFlag(value, Flag.Counter | Flag.Volatile) &&
      !isCount(value) &&
      nameIn(value, 'join') === undefined && // a join gives a new value without any assignment
      ![value, before?.fields.get(name)].some(isClientOrFunction),
  );

/** Whether one of the objects, or a part of one, has been assigned to since the heap was `earlier`. */
export const hasChanged = (state: State, earlier: Heap, objects: ReadonlySet<Value>): boolean =>
  [...state.heap].some(([address, now]) => {
    // A patch holds the fields of an unknown object, which existed even if it had no patch yet.
    const hasExisted = now.kind === 'patch' || earlier.has(address);
    if (!hasExisted || state.shared.has(address)) return false; // see `hasNewSharedValue`
    return ownersOf(address).some((owner) => objects.has(owner)) && hasNewContent(earlier.get(address), now);
  });

/** Whether records hold what has been stored in shared state since, as after `this.status = 'degraded'`. */
export function hasNewSharedValue(state: State, earlier: Heap, sent: ReadonlySet<Value>): boolean {
  return [...state.heap].some(([address, now]) => {
    if (!state.shared.has(address)) return false;
    const before = contentsOf(earlier.get(address));
    const isNew = (value: Value): boolean =>
      !before.includes(value) &&
      !isNullish(value) &&
      !isClientOrFunction(value) &&
      !hasFlag(value, Flag.Counter | Flag.Volatile | Flag.Shared); // `Shared`: read from shared state
    // The records hold the new value, or the whole object. A patch also gains fields that are only read.
    return contentsOf(now).some(
      (value) => isNew(value) && (sent.has(value) || (sent.has(address) && now.kind !== 'patch')),
    );
  });
}

/** The ids of the constants among some values and their operands. */
const constantsIn = (values: readonly Value[]): number[] =>
  values
    .flatMap((value) => (value.kind === 'term' ? value.args : value))
    .filter(({ kind }) => kind === 'constant')
    .map(({ id }) => id);

/** Records the objects that unknown code may have changed after each failure. */
export class UnknownChanges {
  /** The arguments of each call on the paths without a failure. Repeating such a call changes nothing. */
  readonly #onSuccessPath = new Map<Location, Set<string>>();
  /** The objects that a call probably changes: `job` in `job.fail()` and in `job.errors.push(text)`. */
  readonly #likelyChanged = new Map<Site, Set<Value>>();
  /** The direct receivers of calls: `job.fail()` may assign any field of `job`. */
  readonly #receivers = new Map<Site, Set<Value>>();
  /** The first arguments of calls. `set(job, 'status', 'failed')` cannot be told from `audit(job)`. */
  readonly #possiblyChanged = new Map<Site, Set<Value>>();

  private readonly interpreter: Interpreter;

  constructor(interpreter: Interpreter) {
    this.interpreter = interpreter;
  }

  #add(changes: Map<Site, Set<Value>>, { errors }: State, objects: readonly Value[]): void {
    for (const { site } of errors.flatMap(({ origins }) => origins)) {
      for (const object of objects) {
        if (object.kind !== 'constant') changes.getOrInsert(site, new Set()).add(object);
      }
    }
  }

  readonly calledUnknown: NonNullable<Observer['calledUnknown']> = (
    callee,
    { state, receiver, args, code, site },
  ) => {
    const { interpreter } = this;
    // Only a call that is made for its effect counts.
    if (!code?.isDiscarded) return;
    // A function of the project that the engine skips arrives here too. `markFailed(job)` may write to `job`.
    if (state.errors.length > 0 && callee.kind === 'closure' && hasWrites(interpreter, callee)) {
      const objects = args.filter(({ kind }) => kind === 'object');
      this.#add(this.#likelyChanged, state, objects);
    }

    // The key lists the constant arguments, looking 1 level into objects: `job.set({ state: 'failed' })`.
    const key = constantsIn(args.map((arg) => structuralValueOf(interpreter.values, state, arg, 1))).join();
    if (state.isOnSuccessPath) this.#onSuccessPath.getOrInsert(site.at, new Set()).add(key);
    if (this.#onSuccessPath.get(site.at)?.has(key)) return;

    this.#add(this.#likelyChanged, state, ownersOf(receiver));
    this.#add(this.#receivers, state, [untyped(receiver)]);
    this.#add(this.#possiblyChanged, state, args.slice(0, 1));
  };

  /** Whether one of the objects has probably been changed since an error origin. */
  areLikely({ site }: ErrorOrigin, objects: ReadonlySet<Value>): boolean {
    return [...(this.#likelyChanged.get(site) ?? [])].some((object) => objects.has(object));
  }

  /** Whether a value is a field such as `job.state`, and a method of `job` was called since an origin. */
  mayBeAssigned({ site }: ErrorOrigin, field: Value): boolean {
    const name = nameIn(field, 'field');
    // `ownersOf` starts with the value itself, so index 1 is `job`.
    const owner = name === undefined ? undefined : ownersOf(field)[1];
    return owner !== undefined && this.#receivers.get(site)?.has(untyped(owner)) === true;
  }

  /** Whether one of the objects has been the first argument of an unknown call since an error origin. */
  arePossible({ site }: ErrorOrigin, objects: ReadonlySet<Value>): boolean {
    return [...(this.#possiblyChanged.get(site) ?? [])].some((object) => objects.has(object));
  }
}
