/*
 * Recognises a receipt: code with which a program confirms that it is done with some records.
 *
 *   await markSent(row);      // an unknown call that gets the source of the records
 *   response.sendStatus(201); // a route's response
 *   callback(null);           // the caller's callback, without an error
 *
 * The end of a queue's job is one too, and so is the end of a route that responds with its result.
 */
import { structuralValueOf } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import { newMark, type State } from '../../domain/state.ts';
import {
  constantTextOf,
  isNullish,
  libraryNameOf,
  nameIn,
  partsOf,
  untyped,
  type Value,
} from '../../domain/values.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isOnRequest } from '../../engine/entry-points/invoke.ts';
import type { Exit, Interpreter, Invocation } from '../../engine/interpreter.ts';
import { isCallersOutcome, isUnused } from '../../ir/uses.ts';
import { looksLikeOtherDelivery } from '../../name-guesses/alerts.ts';
import { looksLikeRelease } from '../../name-guesses/locks.ts';
import { looksLikeWriting } from '../../name-guesses/records.ts';
import {
  looksLikeCompletion,
  looksLikeResponse,
  looksLikeResponseClass,
} from '../../name-guesses/responses.ts';
import { onlyObserves, pathOfCall } from './effects.ts';
import type { RecordSources } from './record-sources.ts';

export interface Receipt {
  readonly kind: 'call' | 'response' | 'job';
  /** The name of the function that is called. */
  readonly name?: string;
}

/** The path has responded to its request, or has passed it on with `next()`. */
const HAS_RESPONDED = newMark();

/** Whether nothing reads a call's result. `const details = await load(order)` confirms nothing. */
function isMadeForEffect({ code, frame }: Invocation): boolean {
  if (!code || !frame || code.isDiscarded) return true;
  return isUnused(code, frame.closure.fn) || isCallersOutcome(code, frame.closure.fn);
}

/**
 * Whether an unknown call may be what a route or a job is for, so that its event is only a by-product. A call
 * whose result is read counts only if it is named like a write, as `const user = await users.update(…)` is.
 */
export function isOtherWork(callee: Value, call: Invocation): boolean {
  if (!call.code?.isAwaited || isOnRequest(callee)) return false;
  if (isMadeForEffect(call)) return !onlyObserves(callee, call);
  return looksLikeWriting(pathOfCall(callee, call).at(-1) ?? '');
}

function isResponse({ entry }: Interpreter, callee: Value, call: Invocation): boolean {
  if (!isOnRequest(callee) || !isMadeForEffect(call)) return false;
  return behaviourOf(entry).overlap === 'requests' || looksLikeResponse(pathOfCall(callee, call));
}

/** Whether a value is awaited, or is got from a package that does more than build the response. */
function comesFromOtherWork(value: Value): boolean {
  const library = libraryNameOf(value);
  if (library !== undefined) return !looksLikeResponseClass(library);
  return value.kind === 'term' && value.op === 'await';
}

const isErrorStatus = (value: Value): boolean =>
  value.kind === 'constant' && typeof value.value === 'number' && value.value >= 400 && value.value < 600;

/** A response confirms no event if it has an error's status, or the result of a login or a query. */
function receiptOfResponse(
  { values }: Interpreter,
  state: State,
  response: readonly Value[],
): Receipt | undefined {
  const parts = response.flatMap((value) => partsOf(structuralValueOf(values, state, value)));
  // The status is an argument of the last call or of an earlier one, as in `response.status(404).json(…)`.
  const given = [...response, ...parts.flatMap((part) => (part.kind === 'term' ? part.args : []))];
  return parts.some(comesFromOtherWork) || given.some(isErrorStatus) ? undefined : { kind: 'response' };
}

export function noteResponse(interpreter: Interpreter, callee: Value, call: Invocation): void {
  if (isResponse(interpreter, callee, call)) call.state.marks |= HAS_RESPONDED;
}

/** The receipt that a call of unknown code is, if it follows the commit of the transaction of `begin`. */
export function receiptOfCall(
  interpreter: Interpreter,
  sources: RecordSources,
  begin: Site,
  callee: Value,
  call: Invocation,
): Receipt | undefined {
  const { state, args, receiver } = call;
  const path = pathOfCall(callee, call);
  const name = path.at(-1) ?? '';
  // A middleware's `next()` confirms nothing, and neither does `locks.release(row.id)`.
  const isMiddleware = name === 'next' && behaviourOf(interpreter.entry).overlap === 'requests';
  if (isMiddleware || looksLikeRelease(path) || !isMadeForEffect(call)) return undefined;
  if (isResponse(interpreter, callee, call)) {
    const isPage = name === 'render' || name === 'redirect';
    return isPage ? undefined : receiptOfResponse(interpreter, state, [callee, ...args]);
  }

  const isCallback = nameIn(untyped(callee), 'parameter') !== undefined && looksLikeCompletion(name);
  const reportsSuccess = isCallback && (!args[0] || isNullish(args[0]));
  // `cache.set(key, snapshot)` keeps a copy, whereas `cache.set(key, row.id)` may save a cursor.
  const storesCopy = name === 'set' && args.some((arg) => sources.isCopy(begin, arg));
  if (storesCopy || looksLikeOtherDelivery(path, constantTextOf(args[0]))) return undefined;
  const getsRecords = sources.isSource(begin, receiver) || sources.areIn(begin, state, args);
  return reportsSuccess || getsRecords ? { kind: 'call', name } : undefined;
}

/** The receipt that a framework gives when an entry point returns. */
export function receiptOfExit(interpreter: Interpreter, exit: Exit): Receipt | undefined {
  const { entry, kind, state, value } = exit;
  if (kind !== 'return' || entry.isScheduled) return undefined;
  if (entry.isQueueJob || entry.kind === 'message') return { kind: 'job' };

  // A platform calls an exported `POST` like a job.
  const returnsResponse =
    value !== interpreter.values.undefined && (entry.kind === 'request' || entry.kind === 'job');
  const respondsOnReturn = entry.kind === 'request' && !(state.marks & HAS_RESPONDED);
  return returnsResponse || respondsOnReturn ? receiptOfResponse(interpreter, state, [value]) : undefined;
}
