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
import {
  looksLikeCompletion,
  looksLikeResponse,
  looksLikeResponseClass,
} from '../../name-guesses/responses.ts';
import { pathOfCall } from './effects.ts';
import type { RecordSources } from './record-sources.ts';

export interface Receipt {
  readonly kind: 'call' | 'response' | 'job';
  /** The name of the function that is called. */
  readonly name?: string;
  /** It only says that the entry point has ended, so it may be for other work than the records. */
  readonly isImplicit?: boolean;
}

/** The path has responded to its request, or has passed it on with `next()`. */
const HAS_RESPONDED = newMark();

/** The HTTP statuses Created and Accepted. */
const CONFIRMATIONS: readonly unknown[] = [201, 202];

/** Whether nothing reads a call's result. `const details = await load(order)` confirms nothing. */
export function isMadeForEffect({ code, frame }: Invocation): boolean {
  if (!code || !frame || code.isDiscarded) return true;
  return isUnused(code, frame.closure.fn) || isCallersOutcome(code, frame.closure.fn);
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

/** A response that has the result of other work, as after a login or a query, confirms no event. */
function receiptOfResponse(
  { values }: Interpreter,
  state: State,
  response: readonly Value[],
): Receipt | undefined {
  const parts = response.flatMap((value) => partsOf(structuralValueOf(values, state, value)));
  if (parts.some((part) => part.kind === 'constant' && CONFIRMATIONS.includes(part.value))) {
    return { kind: 'response' };
  }
  const hasResult = parts.some(comesFromOtherWork);
  return hasResult ? undefined : { kind: 'response', isImplicit: true };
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
    return name === 'render' ? undefined : receiptOfResponse(interpreter, state, [callee, ...args]);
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
  if (entry.isQueueJob || entry.kind === 'message') return { kind: 'job', isImplicit: true };

  // A platform calls an exported `POST` like a job.
  const returnsResponse =
    value !== interpreter.values.undefined && (entry.kind === 'request' || entry.kind === 'job');
  const respondsOnReturn = entry.kind === 'request' && !(state.marks & HAS_RESPONDED);
  return returnsResponse || respondsOnReturn ? receiptOfResponse(interpreter, state, [value]) : undefined;
}
