/*
 * Describes the calls and writes of a program, so that two paths can be compared. Logging, counting, waiting
 * and alerting are left out, because they change nothing for a record.
 */
import { structuralValueOf } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import {
  constantTextOf,
  fieldNameOf,
  Flag,
  hasFlag,
  libraryNameOf,
  shapeOf,
  type Value,
} from '../../domain/values.ts';
import { pathOfTerm } from '../../engine/calls/calls.ts';
import { writtenPath } from '../../engine/calls/logger-calls.ts';
import { literalsOf } from '../../engine/errors/reactions.ts';
import { stackOf, type Frame, type Interpreter, type Invocation } from '../../engine/interpreter.ts';
import type { Call } from '../../ir/instructions.ts';
import {
  callsUsing,
  instructionsOf,
  isCallersOutcome,
  isOnlyAwaited,
  isOnlyShared,
  isUnused,
} from '../../ir/uses.ts';
import { looksLikeAlert } from '../../name-guesses/alerts.ts';
import { loggingNamedBy } from '../../name-guesses/logging.ts';
import { looksLikeWaitOrQuery } from '../../name-guesses/recovery.ts';
import { isModelCode } from '../../project/project.ts';
import { functionAt } from '../queries/code-at.ts';

/** A call, a write, or the end of an entry point. */
export interface Effect {
  /** Undefined for a removal from a collection, and for the end of an entry point. */
  readonly site: Site | undefined;
  /** Equal for the same code with the same constants and errors. `mark(row, 'failed')` has its own. */
  readonly key: string;
  /** Equal only if the unknown values are the same too. */
  readonly exactKey: string;
  /** It is the end of an entry point. A failure need not reach each of those. */
  readonly isExit?: boolean;
  /** It is a call or a shared write that gets neither the records nor an error, such as `isReady = false`. */
  readonly isUnrelated?: boolean;
}

/** @param subject - Names the effect, if its site does not. */
export function effectOf(
  { values }: Interpreter,
  state: State,
  site: Site | undefined,
  parts: readonly Value[],
  subject = String(site?.id),
): Effect {
  const contents = parts.map((part) => structuralValueOf(values, state, part));
  return {
    site,
    key: `${subject} ${contents.map((part) => literalsOf(part, Infinity)).join()}`,
    exactKey: `${subject} ${contents.map(({ id }) => id).join()}`,
  };
}

export const pathOfCall = (callee: Value, call: Invocation): readonly string[] =>
  writtenPath(call) ?? pathOfTerm(callee);

/** The name in `ALERT_URL` or `settings.slackUrl`, or a literal address. */
const addressIn = (value: Value | undefined): string | undefined =>
  value && (fieldNameOf(value) ?? libraryNameOf(value) ?? constantTextOf(value)?.match(/^https?:\S+/)?.[0]);

/** Whether a call of unknown code logs, counts, waits or asks. */
export function onlyLogsOrWaits(callee: Value, call: Invocation): boolean {
  const path = pathOfCall(callee, call);
  const isLikeLogLine = true; // go by the name alone, whatever the arguments are
  const mayWrite = call.code?.isAwaited === true;
  const logs = loggingNamedBy(path, isLikeLogLine) !== undefined && !mayWrite;
  return logs || looksLikeWaitOrQuery(path);
}

/** Whether a call of unknown code does no more than that, or than alert people. */
export const onlyObserves = (callee: Value, call: Invocation): boolean =>
  onlyLogsOrWaits(callee, call) || looksLikeAlert(pathOfCall(callee, call), addressIn(call.args[0]));

/** Whether nothing reads a call's result, unlike in `const details = await load(order)`. */
export function isMadeForEffect({ code, frame }: Invocation): boolean {
  if (!code || !frame || code.isDiscarded) return true;
  return isUnused(code, frame.closure.fn) || isCallersOutcome(code, frame.closure.fn);
}

/** Whether a written value is a count, a time, a client, or the promise of a queue. */
export function isBookkeeping(value: Value): boolean {
  if (value.kind === 'constant') return value.value === 0;
  return (
    value.kind === 'promise' ||
    hasFlag(value, Flag.Counter | Flag.Volatile) ||
    shapeOf(value)?.is === 'client'
  );
}

/** Whether a written variable selects the next input, as `since` does in `await changes(since)`. */
export function movesPosition(interpreter: Interpreter, site: Site, name: string): boolean {
  const fn = functionAt(interpreter, site);
  const loadsInput = ({ isAwaited, isDiscarded, at }: Call): boolean =>
    isAwaited && !isDiscarded && at.start < site.at.start;
  return fn !== undefined && callsUsing(name, fn).some(loadsInput);
}

/**
 * Whether nothing reads the result of the model that is running:
 *
 *   await Promise.allSettled(rows.map(publish));
 *   queue = Promise.allSettled([result]);
 */
export function isDiscardedByUser(frame: Frame | undefined): boolean {
  const { site, parent } = stackOf(frame).findLast(({ site: { at } }) => !isModelCode(at)) ?? {};
  if (!parent) return false;
  const { fn } = parent.closure;
  const call = instructionsOf([fn], 'call').find(({ at }) => at === site?.at);
  return call !== undefined && (isOnlyAwaited(call, fn) || isOnlyShared(call, fn));
}
