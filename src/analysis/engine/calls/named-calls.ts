/* Unknown calls in an error handler that are judged by their names: they test, record or recover. */
import { wordOf } from '../../domain/named-tests.ts';
import { errorAskedFor, looksLikeClassifier } from '../../name-guesses/errors.ts';
import { loggingNamedBy } from '../../name-guesses/logging.ts';
import { recoveryNamedBy } from '../../name-guesses/recovery.ts';
import { isErrorPath, isCallable, constantTextOf, type Term, type Value } from '../../domain/values.ts';
import { isOnRequest } from '../entry-points/invoke.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';

/** The result of a call such as `isAbortable(error)`, which only tests the error and does not surface it. */
export function verdictOf(
  interpreter: Interpreter,
  callee: Term,
  call: Invocation,
  path: readonly string[],
): Term | undefined {
  // Without arguments, the receiver is tested, as in `error.isAbortable()`.
  const [error = call.receiver, errorKind] = call.args;
  // `errorIs(error, Abortable)` asks what `isAbortable(error)` does.
  const askedKind = errorKind && errorAskedFor(path, wordOf(errorKind));
  const name = askedKind ? `is${askedKind}` : (path.at(-1) ?? '');
  const isClassifier = askedKind !== undefined || (!errorKind && looksLikeClassifier(name));
  if (!isErrorPath(error) || call.code?.isDiscarded || !isClassifier) return undefined;
  const verdict = interpreter.values.term('verdict', [error, callee], { name });
  interpreter.events.tested(call.state, verdict, call.site, false);
  return verdict;
}

const isText = (value: Value | undefined): boolean =>
  constantTextOf(value) !== undefined ||
  (value?.kind === 'term' && (value.op === 'template' || value.op === '+'));

/** Whether a call such as `statsClient.incr('failed')` only records a failure. */
export function recordsFailure(
  interpreter: Interpreter,
  callee: Term,
  call: Invocation,
  path: readonly string[],
): boolean {
  const { state, args, code, isNew } = call;
  if (state.errors.length === 0 || isNew || args.some(isCallable) || interpreter.models.isSurfacing(path)) {
    return false;
  }
  // A route's `ctx.error('text')` may be its response.
  if (path.at(-1) === 'error' && interpreter.entry?.kind === 'request' && isOnRequest(callee)) return false;
  return loggingNamedBy(path, isText(args[0]) || code?.isDiscarded === true) === 'after-failure';
}

/** Whether a call such as `restartApplication()` may recover, even if it comes from a package. */
export const mayRecover = ({ state }: Invocation, path: readonly string[], library?: string): boolean =>
  state.errors.length > 0 && recoveryNamedBy(path, library) !== undefined;
