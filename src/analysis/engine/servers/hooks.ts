/*
 * Fastify's hooks, from `addHook()` or from the options of a route. They matter because a hook may take a
 * lock, so that requests do not overlap:
 *
 *   app.addHook('preHandler', async () => { await mutex.acquire(); });
 *   app.addHook('onResponse', async () => mutex.release());
 */
import { reachable } from '../../domain/reachability.ts';
import type { Site } from '../../domain/sites.ts';
import { State } from '../../domain/state.ts';
import { isCallable, libraryNameOf, type Value } from '../../domain/values.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { outerCall, type Interpreter } from '../interpreter.ts';
import { awaitValue } from '../promises.ts';
import { publish } from '../shared-state.ts';
import { runState } from '../run-state.ts';

export interface Hook {
  readonly name: string;
  readonly value: Value;
  /** The application or the plugin's scope to which it is added. */
  readonly scope?: Value | undefined;
  /** It is added in a file that ran only in the search for error handlers. */
  readonly isRemote?: boolean;
  /** It runs before the route's handler, and not when the request ends. */
  readonly isBefore: boolean;
}

const BEFORE_HANDLER = ['onRequest', 'preParsing', 'preValidation', 'preHandler'];
const AT_END = [
  'preSerialization',
  'onSend',
  'onResponse',
  'onError',
  'onTimeout',
  'onRequestAbort',
  'errorHandler',
];

/** The hooks from `addHook()`. */
export const addedHooksOf = runState<Hook[]>(() => []);

/** Whether the running code is a file that is searched for error handlers. */
export const isRemoteCode = (interpreter: Interpreter): boolean =>
  interpreter.wiring?.purpose === 'error-handlers';

export function addHook(
  interpreter: Interpreter,
  state: State,
  name: string,
  value: Value,
  scope: Value | undefined,
): void {
  const isBefore = BEFORE_HANDLER.includes(name);
  if (!isBefore && !AT_END.includes(name)) return;
  publish(interpreter, state, [value]);
  const hooks = addedHooksOf(interpreter);
  if (!hooks.some((hook) => hook.value === value && hook.name === name && hook.scope === scope)) {
    hooks.push({ name, value, scope, isBefore, isRemote: isRemoteCode(interpreter) });
  }
}

/** The hooks in a route's options, such as `{ preHandler: [authenticate, authorise] }`. */
export function hooksIn(interpreter: Interpreter, state: State, options: Value): Hook[] {
  return [...BEFORE_HANDLER, ...AT_END].flatMap((name) => {
    const field = state.get(options)?.fields.get(name);
    return [...reachable(interpreter.values, state, field ? [field] : [], 'data')]
      .filter((value) => isCallable(value) || value.kind === 'term')
      .map((value) => ({ name, value, isBefore: BEFORE_HANDLER.includes(name) }));
  });
}

/** Whether Fastify waits for a hook's promise. The other kind of hook calls its third parameter, `done`. */
export const isPromiseHook = (hook: Value): boolean =>
  hook.kind === 'closure' && (hook.fn.isAsync || hook.fn.parameters.length < 3);

/** A hook that returns the reply, as in `return reply.send()`, has answered and waits for nothing. */
const REPLY = 'fastify:reply';

/**
 * Runs a hook, and returns a state with the marks that it sets. Undefined if it may hold a lock.
 *
 * @param canRelease - Whether some code may release a lock when the request ends. If so, whatever the hook
 *   waits for may be that lock. If not, a wait such as `await request.jwtVerify()` cannot be for a lock,
 *   because nothing would release it for the second request.
 */
export function stateAfterHook(
  interpreter: Interpreter,
  hook: Value,
  site: Site,
  canRelease: boolean,
): State | undefined {
  if (hook.kind !== 'closure') return undefined;
  if (canRelease && instructionsOf([hook.fn], 'await').length > 0) return undefined;
  const state = new State(interpreter.shared);
  const call = outerCall(interpreter, state, site, [
    interpreter.values.library('fastify:request'),
    interpreter.values.library(REPLY),
  ]);
  const results = interpreter.call(hook, call).filter(({ isThrow }) => !isThrow);
  if (canRelease && results.some(({ value }) => mayBePending(value))) return undefined;
  const passing = results
    .flatMap((result) => awaitValue(interpreter, result.state, result.value, call))
    .filter(({ isThrow }) => !isThrow);
  for (const outcome of passing) state.marks |= outcome.state.marks;
  return passing.length > 0 ? state : undefined;
}

/** Whether a hook's result may be a promise of unknown code, as in `() => semaphore.acquire()`. */
function mayBePending(result: Value): boolean {
  if (result.kind === 'promise') return !result.isRejected && mayBePending(result.value);
  return result.kind !== 'constant' && !libraryNameOf(result)?.startsWith(REPLY);
}
