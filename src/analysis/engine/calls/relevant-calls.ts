/* Whether a call matters to a transaction: it may perform an operation, or react to an error. */
import { shapeOf, type Value } from '../../domain/values.ts';
import { errorsIn } from '../errors/error-flow.ts';
import type { Interpreter, Invocation } from '../interpreter.ts';

/** Equal for the calls at one site that have the same constants as arguments. */
export const successPathKey = ({ site, args }: Invocation): string =>
  `call ${site.id} ${args.map(({ kind, id }) => (kind === 'constant' ? id : '')).join()}`;

/**
 * Whether a call may be a reaction to an error: the path has an error, and either the call receives it or no
 * path without an error has skipped the same call.
 */
export const mayReact = (interpreter: Interpreter, call: Invocation): boolean =>
  call.state.errors.length > 0 &&
  (!interpreter.onSuccessPath.has(successPathKey(call)) ||
    errorsIn(interpreter, call.state, call.args, 'local') !== 0);

/** Whether a function may perform an operation, or call one that does. */
export function isRelevant(interpreter: Interpreter, value: Value): boolean {
  if (value.kind === 'bound') {
    return isRelevant(interpreter, value.target) || value.args.some((arg) => isRelevant(interpreter, arg));
  }
  return value.kind === 'closure'
    ? interpreter.project.isRelevant(value.fn)
    : shapeOf(value)?.is === 'member';
}
