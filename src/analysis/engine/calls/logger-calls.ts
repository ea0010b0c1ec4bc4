/* Calls that only log, and the functions that the settings list. */
import { returning, type Outcome } from '../../domain/state.js';
import { shapeOf, textOf, type Value } from '../../domain/values.js';
import { onlyReaches } from '../../ir/uses.js';
import { isModelCode } from '../../project/project.js';
import { caughtErrors, surface } from '../error-flow.js';
import type { Invocation, Machine } from '../machine.js';
import { isUnobserved } from './observers.js';
import { LOGGER, receivesTrackedValue, uninterpreted, wrapsOperation } from './unknown-calls.js';

/**
 * The callee as it is written, such as `['logger', 'error']`. Undefined for a call inside a library model.
 */
export const writtenPath = ({ code, site }: Invocation): readonly string[] | undefined =>
  isModelCode(site.at) ? undefined : code?.path;

/** If the `surface` setting lists the function, marks the caught errors as surfaced. */
export function applySurfaceSetting(m: Machine, { state, site }: Invocation, path: readonly string[]): void {
  if (!m.models.isSurfacing(path)) return;
  surface(state, caughtErrors(state), site);
  m.events.step(state, caughtErrors(state), 'passes-on', site);
}

export function callLogger(m: Machine, callee: Value, call: Invocation): Outcome[] {
  m.host.resolved(call.site, callee, 'logger');

  return [
    returning(call.state, uninterpreted(m, callee, { ...call, args: [] }, 'logged', { shape: LOGGER })),
  ];
}

/**
 * Whether a call only prepares the arguments of a logger, as a function that colours or formats a message
 * does.
 */
export function isFormatting(m: Machine, call: Invocation): boolean {
  const { code, frame } = call;
  return (
    code !== undefined &&
    frame !== undefined &&
    !wrapsOperation(m, call) &&
    onlyReaches(code, frame.closure.fn, ({ path }) => m.models.isLogger(path, undefined))
  );
}

/**
 * Whether a method call after an error emits an event, closes an object or changes a collection, and only a
 * logger can notice. Adding the error itself to a collection still stores it.
 */
export function isUnobservedCall(m: Machine, call: Invocation): boolean {
  const { state, code, receiver, args } = call;
  if (state.errors.length === 0 || !code || shapeOf(receiver)?.is === 'client') return false;
  if (code.path.at(-1) !== 'emit') {
    return isUnobserved(m, state, code, call) && !receivesTrackedValue(m, call);
  }
  const event = args[0] && textOf(m.force(state, args[0]));
  return !m.models.isSurfacing(code.path) && isUnobserved(m, state, code, call, event);
}
