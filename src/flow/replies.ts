import { AST_NODE_TYPES as T } from '@typescript-eslint/utils';
import { isCallback, isFailureReply, isReply } from '../model/sinks.js';
import { type CallNode, spelledPath } from '../model/syntax.js';
import { type Value, textOf, truthOf } from '../model/value.js';
import { emptinessTest } from './asked.js';
import type { Interpreter } from './interpreter.js';
import type { State } from './state.js';

/*
 * A function that has no result answers by a call: to a response, a port or a callback. An answer that says "failed" tells of an error
 * as a returned status does, although the error is not in it.
 */

/** Whether a call tells whoever has asked for the work that it has failed. */
export function repliesFailure(
  it: Interpreter,
  state: State,
  call: CallNode,
  args: readonly Value[],
): boolean {
  const name = spelledPath(call.callee).at(-1) ?? '';
  if (isFailureReply(name) || isFailureStatus(name, args)) return true;
  if ((isReply(name) || isCallback(name)) && args.some(saysFailure)) return true;
  return (isCallback(name) && isBadNews(call, args)) || isToldWhether(it, state, call);
}

/** The errors that handlers have taken on this way: an answer behind them is about these, too. */
export const takenErrors = (state: State): readonly string[] =>
  state.factsOf('error').flatMap(([id, { handler }]) => (handler ? [id] : []));

/** The names that libraries have for the HTTP statuses of failures (RFC 9110, 15.5 and 15.6). */
const FAILURE_STATUS =
  /\.(INTERNAL_SERVER_ERROR|BAD_GATEWAY|SERVICE_UNAVAILABLE|(GATEWAY|REQUEST)_TIMEOUT|BAD_REQUEST|CONFLICT|FAILED_DEPENDENCY|UNPROCESSABLE_\w+)$/;

/** Whether a method or a field of a response is given an HTTP status that says that the request has failed. */
export const isFailureStatus = (name: string, args: readonly Value[]): boolean =>
  /^(status|statusCode|sendStatus|code|writeHead|setStatus|throw)$/.test(name) &&
  args.some((a) =>
    a.kind === 'literal' ? typeof a.value === 'number' && a.value >= 400 : FAILURE_STATUS.test(textOf(a)),
  );

/** Whether a value is the result of a failure: `{ ok: false }`, `{ error: 'try later' }`, `{ status: 'failed' }`. */
const saysFailure = (value: Value): boolean =>
  value.kind === 'object' &&
  [...value.fields].some(([name, field]) => {
    if (/^(ok|success)$/.test(name)) return truthOf(field) === false;
    if (/^(error|errors|err|failed)$/.test(name)) return truthOf(field) === true && field.kind !== 'list';
    return (
      /^(status|type)$/.test(name) && field.kind === 'literal' && /fail|error/i.test(String(field.value))
    );
  });

/** Whether a callback gets a text or an object in the error's place, or a flag that is false on this way: `done(isSent)`. */
function isBadNews(call: CallNode, [first]: readonly Value[]): boolean {
  if (first?.kind === 'object') return first.fields.has('code') || first.fields.has('message');
  if (first?.kind !== 'literal') return false;
  return first.value === false ? call.arguments[0]?.type === T.Identifier : typeof first.value === 'string';
}

/** Whether a call is told if there was an error: `done(!error)`, `done(error === null)`. */
function isToldWhether(it: Interpreter, state: State, call: CallNode): boolean {
  return call.arguments.some((argument) => {
    let asked = it.origins.bindings.spelledOut(argument);
    if (asked.type === T.Identifier) return false;
    while (asked.type === T.UnaryExpression && asked.operator === '!') asked = asked.argument;
    const variable = it.origins.bindings.variableOf(emptinessTest(asked)?.of ?? asked);
    return variable !== undefined && state.get(variable)?.kind === 'error';
  });
}
