/*
 * Tells a call that makes its records from its inputs from one that reads its work anew:
 *
 *   const publish = async (order) => emit(await registry.encode(id, order));
 *   const relay = async (shop) => emit(await db.pending(shop));
 *
 * Whatever a call awaits, or gets from a function without arguments, is new unless it looks like encoding.
 */
import { reachableFrom } from '../../../support/work-list.js';
import { wasInvalidated, type ErrorRecord } from '../../domain/errors.js';
import { contentsOf } from '../../domain/heap.js';
import { looksLikeStamp } from '../../name-guesses/records.js';
import type { Heap } from '../../domain/state.js';
import { Flag, hasFlag, nameIn, ownersOf, partsOf, type Term, type Value } from '../../domain/values.js';
import { recomputationsOf } from '../../engine/calls/repeated-computations.js';
import { stackOf, type Frame } from '../../engine/interpreter.js';
import type { OperationEvent } from '../../kafka/events.js';
import { bodyOf } from '../../kafka/records/records.js';
import { isModelCode } from '../../project/project.js';
import { wholeObjectsIn } from './changed-objects.js';
import type { Inputs } from './same-inputs.js';
import { calleePathOf, isEncoded, isFetched, isFetchedByEncoder, operandsOf } from './unknown-results.js';

/** What a value is computed from, itself included. The search stops at `inputs` and at shared objects. */
export function sourcesOf(
  { interpreter, state }: OperationEvent,
  value: Value,
  inputs?: ReadonlySet<Value>,
): Value[] {
  const sources = reachableFrom([value], (part) => {
    if (inputs?.has(part)) return [];
    if (part.kind === 'term') return part.op === 'await' ? operandsOf(interpreter, part) : part.args;
    return interpreter.shared.has(part) ? [] : contentsOf(state.get(part));
  });
  return [...sources].filter(({ kind }) => kind !== 'constant');
}

/**
 * The sources of a send's records, without those that an argument already held when the heap was `earlier`.
 * `publish({ state: job.state })` reads the field again, and `publish(event)` does not.
 */
export function valuesReadSince(event: OperationEvent, earlier: Heap): Value[] {
  const { interpreter, state, invocation } = event;
  const copied = [invocation, ...stackOf(invocation.frame).filter(({ errors }) => errors.length > 0)]
    .flatMap(({ args }) => args)
    .filter((arg) => arg.kind === 'object' && earlier.get(arg) === state.get(arg))
    .flatMap((arg) => sourcesOf(event, arg));
  return sourcesOf(event, bodyOf(interpreter.values, event)).filter((source) => !copied.includes(source));
}

export const isElement = (value: Value): boolean =>
  value.kind === 'term' && ['element', 'index', 'part', 'entry'].includes(value.op);

/** Whether the path has obtained a value since the error, so that the first call may have had another. */
function isReadAnew({ interpreter }: OperationEvent, error: ErrorRecord, source: Term): boolean {
  if (source.op === 'taken' || source.op === 'consumed') return wasInvalidated(error, source);
  // A `deep` term stands for one that is nested too deeply, and is named after that one's operator.
  if (source.op === 'deep') return source.name !== 'element' && wasInvalidated(error, source);
  if (source.op !== 'await' && source.op !== 'call') return false;
  const name = calleePathOf(interpreter, source).at(-1) ?? '';
  return wasInvalidated(error, source) && !isEncoded(interpreter, source) && !looksLikeStamp(name);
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
    computed.some(
      (source) => wasInvalidated(error, source) && isFetchedByEncoder(event.interpreter, source),
    ) ||
    computed.some((source) => isElement(source) && source.freshTerms.some(isKeptPosition))
  );
}

/** Whether a send's records derive from the inputs of a repeated call, and from nothing that may be new. */
export function isMadeFrom(
  event: OperationEvent,
  error: ErrorRecord,
  call: Frame,
  { data, counters }: Inputs,
): boolean {
  const { interpreter, state, payload = interpreter.values.undefined } = event;
  // Records that contain the number of the attempt differ from call to call.
  if (sourcesOf(event, payload, data).some((source) => counters.has(source))) return false;

  const sources = sourcesOf(event, bodyOf(interpreter.values, event), data);
  const computed = sources.filter((source): source is Term => source.kind === 'term' && !data.has(source));
  if (hasNewSource(event, error, call, computed)) return false;

  const outlivesCall = (value: Value): boolean =>
    data.has(value) ||
    interpreter.shared.has(value) ||
    state.get(value)?.isOpen === true ||
    hasFlag(value, Flag.Shared);
  // The records come from a list that outlives the call, and `queue.shift()` or the like has changed it.
  const isDrained = ({ op, args: [list] }: Term): boolean =>
    op === 'removed' &&
    list !== undefined &&
    sources.includes(list) &&
    !isElement(list) && // an element of the input, such as `rows[i]`, is not the queue
    ownersOf(list).some(outlivesCall);
  if (error.invalidated.some(isDrained)) return false;

  // The records contain an input, other than a library that both calls use.
  if (sources.some((source) => data.has(source) && nameIn(source, 'library') === undefined)) return true;
  // A joined or summarised term hides its sources, except those that can change. If none of those is shared,
  // the records are taken to come from the inputs.
  const hasJoin = computed.some(({ op }) => op === 'join' || op === 'deep');
  return data.size > 0 && hasJoin && !sources.some((source) => hasFlag(source, Flag.Shared));
}

/**
 * Whether records that look the same have been fetched again: by a call such as `readFileSync(path)`, or by
 * an `await` in another attempt of a retry library. Such an `await` does not count if the records also hold a
 * whole parameter, as in `{ order, token: await getToken() }`, and no element of an awaited list.
 */
export function isFetchedAgain(event: OperationEvent, error: ErrorRecord): boolean {
  const { interpreter } = event;
  const body = bodyOf(interpreter.values, event);
  const parts = partsOf(body);
  const holdsWholeParameter =
    [...wholeObjectsIn(interpreter, [body])].some(
      (part) => nameIn(part, 'parameter') !== undefined && parts.includes(part),
    ) &&
    !parts.some((part) => isElement(part) && ownersOf(part).some((owner) => interpreter.awaited.has(owner)));
  const isLibraryRetry = error.loop !== undefined && isModelCode(error.loop.at) && !holdsWholeParameter;

  return sourcesOf(event, body).some((source) => {
    if (source.kind === 'term' && source.op === 'await') {
      return isLibraryRetry && isReadAnew(event, error, source);
    }
    return recomputationsOf(interpreter).get(source) === true && isFetched(interpreter, source);
  });
}
