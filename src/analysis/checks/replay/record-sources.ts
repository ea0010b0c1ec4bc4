/*
 * For no-replay-after-commit: whether a function that is called again with the same arguments, after a failed
 * commit, sends the same records. `publish` does, and is reported. `relay` may get other rows, and is not:
 *
 *   const publish = async (order) => emit(await registry.encode(id, order));
 *   const relay = async (shop) => emit(await db.pending(shop));
 *
 * The sources of a record are all the values from which it is computed: here `order`, or the query's result.
 */
import { reachableFrom } from '../../../support/work-list.ts';
import { wasInvalidated, type ErrorRecord } from '../../domain/errors.ts';
import { contentsOf } from '../../domain/heap.ts';
import type { Heap } from '../../domain/state.ts';
import { Flag, hasFlag, nameIn, ownersOf, partsOf, type Term, type Value } from '../../domain/values.ts';
import { recomputationsOf } from '../../engine/calls/repeated-computations.ts';
import { stackOf, type Frame } from '../../engine/interpreter.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { bodyOf } from '../../kafka/records/records.ts';
import { isModelCode } from '../../project/project.ts';
import { wholeObjectsIn } from './changed-objects.ts';
import type { Inputs } from './same-inputs.ts';
import { isEncoded, isFetched, isFetchedByEncoder, callInputsOf } from './unknown-results.ts';

/** What a value is computed from, itself included. The search stops at `inputs` and at shared objects. */
export function sourcesOf(
  { interpreter, state }: OperationEvent,
  value: Value,
  inputs?: ReadonlySet<Value>,
): Value[] {
  const sources = reachableFrom([value], (part) => {
    if (inputs?.has(part)) return [];
    if (part.kind === 'term') return part.op === 'await' ? callInputsOf(interpreter, part) : part.args;
    return interpreter.shared.has(part) ? [] : contentsOf(state.get(part));
  });
  return [...sources].filter(({ kind }) => kind !== 'constant');
}

/**
 * The sources that a second send has read again, and that may therefore have changed since the heap was
 * `earlier`. `publish({ state: job.state })` reads the field again. `publish(event)` passes the old object.
 */
export function valuesReadSince(event: OperationEvent, earlier: Heap): Value[] {
  const { interpreter, state, invocation } = event;
  const callsAfterError = stackOf(invocation.frame).filter(({ errors }) => errors.length > 0);
  const readBefore = [invocation, ...callsAfterError]
    .flatMap(({ args }) => args)
    .filter((arg) => arg.kind === 'object' && earlier.get(arg) === state.get(arg))
    .flatMap((unchangedObject) => sourcesOf(event, unchangedObject));
  return sourcesOf(event, bodyOf(interpreter.values, event)).filter((source) => !readBefore.includes(source));
}

export const isElement = (value: Value): boolean =>
  value.kind === 'term' && ['element', 'index', 'part', 'entry'].includes(value.op);

/**
 * Whether the first call may have had another value. `wasInvalidated` says that the expression which gives it
 * has run again since the error.
 */
function isReadAnew({ interpreter }: OperationEvent, error: ErrorRecord, source: Term): boolean {
  // `queue.shift()`, or the record that a consumer delivers
  if (source.op === 'taken' || source.op === 'consumed') return wasInvalidated(error, source);
  // A `deep` term replaces an expression that is too long to track, and may hide any of the other cases.
  // If it only hides the `row` of `for (const row of rows)`, both calls go through the same rows.
  if (source.op === 'deep') return source.name !== 'element' && wasInvalidated(error, source);
  if (source.op !== 'await' && source.op !== 'call') return false;
  // `await db.pending(shop)` and `sensor.measure()` give new data. `await registry.encode(id, order)` only
  // adds to the same order, so a second commit would still duplicate it.
  return wasInvalidated(error, source) && !isEncoded(interpreter, source);
}

/** Whether a send's records have a source that the first call may not have had. */
function hasNewSource(
  event: OperationEvent,
  error: ErrorRecord,
  call: Frame,
  computed: readonly Term[],
): boolean {
  // A counter that outlives the call selects a new element each time, as in `items[cursor.position++]`.
  const isKeptPosition = (freshTerm: Term): boolean =>
    freshTerm.op === 'counter' &&
    [...call.inherited.values()].some((object) => contentsOf(object).includes(freshTerm));
  return (
    computed.some((source) => isReadAnew(event, error, source)) ||
    // `await serializeJob(job)` is named like an encoder, but its body has `await db.idFor(job.type)`.
    computed.some(
      (source) => wasInvalidated(error, source) && isFetchedByEncoder(event.interpreter, source),
    ) ||
    computed.some((source) => isElement(source) && source.freshTerms.some(isKeptPosition))
  );
}

/**
 * Whether the sources include a list from which the first call has removed its records. After
 * `emit(queue.splice(0, 10))`, the second call gets the next ten.
 */
function readsDrainedList(
  { interpreter, state }: OperationEvent,
  error: ErrorRecord,
  sources: readonly Value[],
  { data }: Inputs,
): boolean {
  // Both calls must see the same list.
  const outlivesCall = (value: Value): boolean =>
    data.has(value) || // an argument
    interpreter.shared.has(value) || // an object of the module
    state.get(value)?.isOpen === true || // one that other code may have filled, as `add(event)` does
    hasFlag(value, Flag.Shared); // a variable that other entry points assign
  return error.invalidated.some(
    ({ op, args: [list] }) =>
      op === 'removed' &&
      list !== undefined &&
      sources.includes(list) &&
      !isElement(list) && // an element of the input, such as `rows[i]`, is not the queue
      ownersOf(list).some(outlivesCall),
  );
}

/** Whether a send's records derive from the inputs of a repeated call, and from nothing that may be new. */
export function isMadeFrom(event: OperationEvent, error: ErrorRecord, call: Frame, inputs: Inputs): boolean {
  const { interpreter, payload = interpreter.values.undefined } = event;
  const { data, counters } = inputs;
  // In `(rows, attempt) => emit(rows[attempt])`, each call sends another record. The payload includes the
  // topic, so this also covers `topics[attempt]`. The body below is only the keys and values.
  if (sourcesOf(event, payload, data).some((source) => counters.has(source))) return false;

  const sources = sourcesOf(event, bodyOf(interpreter.values, event), data);
  const computed = sources.filter((source): source is Term => source.kind === 'term' && !data.has(source));
  if (hasNewSource(event, error, call, computed) || readsDrainedList(event, error, sources, inputs)) {
    return false;
  }

  // The records contain an argument such as `order`. An imported library is no data, even as an argument.
  if (sources.some((source) => data.has(source) && nameIn(source, 'library') === undefined)) return true;
  // Where paths have merged, as after `if (isLarge) value = compress(value)`, a `join` hides the sources.
  // They are taken to be the arguments, unless the records read a variable that other code assigns.
  const hasJoin = computed.some(({ op }) => op === 'join' || op === 'deep');
  return data.size > 0 && hasJoin && !sources.some((source) => hasFlag(source, Flag.Shared));
}

/**
 * Whether the records hold a whole parameter, so that what else they hold only adds to the same event:
 *   (order) => pRetry(async () => emit({ order, customer: await db.customer(order.customerId) }))
 */
function repeatsParameter({ interpreter }: OperationEvent, body: Value): boolean {
  const parts = partsOf(body);
  // In `(site) => pRetry(async () => ship(site, await redis.lpop(site, 1000)))`, `site` only labels new rows.
  const isAwaitedElement = (part: Value): boolean =>
    isElement(part) && ownersOf(part).some((owner) => interpreter.awaited.has(owner));
  if (parts.some(isAwaitedElement)) return false;
  return [...wholeObjectsIn(interpreter, [body])].some(
    (part) => nameIn(part, 'parameter') !== undefined && parts.includes(part),
  );
}

/** Whether records that look the same as before may differ, because each attempt fetches them. */
export function isFetchedAgain(event: OperationEvent, error: ErrorRecord): boolean {
  const { interpreter } = event;
  const body = bodyOf(interpreter.values, event);
  const isLibraryRetry = error.loop !== undefined && isModelCode(error.loop.at);

  return sourcesOf(event, body).some((source) => {
    // `pRetry(async () => emit(await db.pending(shop)))`. A library's model repeats the same callback, so
    // only this query tells its attempts apart. For the program's own retries, `isMadeFrom` decides.
    if (source.kind === 'term' && source.op === 'await') {
      return isLibraryRetry && !repeatsParameter(event, body) && isReadAnew(event, error, source);
    }
    // `emit(readFileSync(path))`, where each attempt has made that call
    return recomputationsOf(interpreter).get(source) === true && isFetched(interpreter, source);
  });
}
