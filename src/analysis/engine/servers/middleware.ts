/*
 * Runs a route's middleware. In the first call, only the marks that the state has when it calls `next` are
 * kept. In the call that follows a failure, the whole state is.
 */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import { cell } from '../../domain/heap.ts';
import { looksLikeLockHandover } from '../../name-guesses/locks.ts';
import { Site } from '../../domain/sites.ts';
import { State } from '../../domain/state.ts';
import { isCallable, isRejected, libraryNameOf, isNullish, type Value } from '../../domain/values.ts';
import type { IrFunction } from '../../ir/instructions.ts';
import { isOtherScope, layersAround, type Layer } from './applications.ts';
import { addedHooksOf, isPromiseHook, stateAfterHook, type Hook } from './hooks.ts';
import { outerCall, type Entry, type Interpreter, type Native } from '../interpreter.ts';
import { publish } from '../shared-state.ts';
import { unwrap, wrappersIn } from './wrapped-handlers.ts';
import { runState } from '../run-state.ts';

/**
 * Resolves a middleware value to its function. In `app.use(createAuth())` the imported factory was not
 * executed at the call, so it is executed now.
 */
function resolveMiddleware(interpreter: Interpreter, state: State, value: Value): Value {
  const imported = interpreter.force(state, value);
  const inner = interpreter.force(state, unwrap(interpreter, imported));
  if (isCallable(inner)) return inner;
  if (value.kind !== 'term' || value.op !== 'call' || !value.args[0]) return imported;
  const factory = resolveMiddleware(interpreter, state, value.args[0]);
  // A term with a site only wraps the call (see `callUnknown`), so `factory` is already that call's result.
  if (value.site) return factory;
  const made =
    factory.kind === 'closure'
      ? interpreter.probe(factory, undefined).find((outcome) => isCallable(outcome.value))
      : undefined;
  if (made) publish(interpreter, made.state, [made.value]);
  return made?.value ?? value;
}

/** The middleware of an application is resolved once for all of its routes. */
export const resolverOf = oncePer((interpreter: Interpreter) =>
  onceByKey((value: Value) => resolveMiddleware(interpreter, new State(interpreter.shared), value)),
);

/**
 * Whether a middleware may detect the end of the request, as it must to release a lock: it listens to an
 * event, or has a `finally` block.
 */
const mayWaitForEnd = ({ names, blocks }: IrFunction): boolean =>
  ['on', 'once', 'addListener', 'finally'].some((name) => names.has(name)) ||
  blocks.some(({ terminator }) => terminator.op === 'resume');

/**
 * Whether a value is an Express or Hono router. One that is mounted before a route serves other routes, so it
 * is ignored. express-queue has a similar name, but makes requests wait.
 */
const isRouter = (value: Value): boolean =>
  /^(?:express(?!-queue)[\w-]*|hono):\w*\(\)/.test(libraryNameOf(value) ?? '');

/** The `length` of a function of the project, by which a framework tells its kinds of middleware apart. */
export function parameterCountOf(value: Value): number | undefined {
  if (value.kind !== 'bound') {
    return value.kind === 'closure' ? value.fn.parameters.length : undefined;
  }
  const count = parameterCountOf(value.target);
  return count === undefined ? undefined : count - value.args.length;
}

/** Express recognises `(error, request, response, next) => …` by its number of parameters. */
export const EXPRESS_ERROR_HANDLER_LENGTH = 4;

export const isExpressErrorHandler = (value: Value): boolean =>
  parameterCountOf(value) === EXPRESS_ERROR_HANDLER_LENGTH;

/** The Fastify hooks that may apply to a route. */
export const hooksOf = (interpreter: Interpreter, { route, hooks = [] }: Entry): Hook[] => [
  ...addedHooksOf(interpreter).filter(({ scope }) => !isOtherScope(interpreter, scope, route)),
  ...hooks,
];

/** The middleware that runs before a route. In Koa the route is itself a middleware, and is left out. */
const layersBefore = (interpreter: Interpreter, { route, callee }: Entry): Layer[] =>
  (route ? layersAround(interpreter, route) : []).filter(
    ({ isBefore, isErrorHandler, value }) =>
      isBefore && !isErrorHandler && unwrap(interpreter, value) !== callee,
  );

/**
 * The state with the marks that a middleware sets before it calls `next`. Undefined if the analysis cannot
 * follow it to that call, or if it may hold a lock.
 */
function stateAtNext(interpreter: Interpreter, middleware: Value, site: Site): State | undefined {
  const { values } = interpreter;
  const state = new State(interpreter.shared);
  const isNonBlocking = (value: Value): boolean =>
    interpreter.models.isNonBlockingMiddleware(libraryNameOf(value) ?? '');
  if (isNonBlocking(middleware) && !isCallable(unwrap(interpreter, middleware))) return state;
  const callee = resolverOf(interpreter)(middleware);
  if (!wrappersIn(interpreter, interpreter.force(state, middleware)).every(isNonBlocking)) return undefined;
  // A router serves other routes, and an error handler only failed requests, so neither holds this one back.
  if (isRouter(callee) || isExpressErrorHandler(callee)) return state;
  if (callee.kind !== 'closure' || mayWaitForEnd(callee.fn)) return undefined;

  const called = values.ref(site);
  const next = values.bound(values.library('middlewareNext'), called);
  const request = values.term('arguments', [], { site });
  // Koa and Hono pass one context where Express passes a request and a response.
  const isContextual = callee.fn.parameters.length === 2;
  const args = isContextual
    ? [request, next]
    : [request, values.term('parameter', [request], { name: '1' }), next];
  state.set(called, cell(values.constant(false)));
  const outcomes = interpreter.call(callee, outerCall(interpreter, state, site, args));
  const passing = outcomes.filter(
    (outcome) => outcome.state.get(called)?.items[0] !== values.constant(false),
  );
  for (const outcome of passing) state.marks |= outcome.state.marks;
  return passing.length > 0 ? state : undefined;
}

/** Whether a hook or a handler may itself release a lock that a hook has taken. */
const mayReleaseLock = (value: Value): boolean =>
  value.kind === 'closure' && (mayWaitForEnd(value.fn) || [...value.fn.names].some(looksLikeLockHandover));

/**
 * The state in which an entry point starts. Middleware that cannot be followed to its call of `next` is an
 * unknown wrapper.
 */
export function initialState(interpreter: Interpreter, entry: Entry, site: Site): State {
  const { middleware = [], route } = entry;
  const state = new State(interpreter.shared);
  const layers = layersBefore(interpreter, entry).filter(({ isRemote }) => !isRemote);
  const pass = (value: Value, before: State | undefined): void => {
    if (before) state.marks |= before.marks;
    else interpreter.events.calledUnknown(value, outerCall(interpreter, state, site), true);
  };
  for (const value of [...layers.map((layer) => layer.value), ...middleware]) {
    pass(value, stateAtNext(interpreter, value, new Site(site.at)));
  }

  const hooks = route ? hooksOf(interpreter, entry).filter(({ isRemote }) => !isRemote) : [];
  const isReleasedLater = hooks.some(({ isBefore }) => !isBefore) || mayReleaseLock(entry.callee);
  for (const { value } of hooks.filter(({ isBefore }) => isBefore)) {
    const hook = resolverOf(interpreter)(value);
    const before = isPromiseHook(hook)
      ? stateAfterHook(interpreter, hook, new Site(site.at), isReleasedLater || mayReleaseLock(hook))
      : stateAtNext(interpreter, value, new Site(site.at));
    pass(value, before);
  }
  return state;
}

/** The states in which the running middleware of a second call has called `next`. */
const statesAtNext = runState<State[]>(() => []);

/** The `next` of a second call. The path goes on in the next middleware, and does not return. */
export const nextInSecondCall: Native = (interpreter, { state, args: [error] }) => {
  if (!error || isNullish(error)) {
    statesAtNext(interpreter).push(state);
  }
  return [];
};

/** The states in which one middleware or hook lets the next request pass. */
function statesAfter(
  interpreter: Interpreter,
  callee: Value,
  state: State,
  site: Site,
  isHook: boolean,
): State[] {
  const count = parameterCountOf(callee);
  if (count === undefined || count === EXPRESS_ERROR_HANDLER_LENGTH) return [state];

  const { values } = interpreter;
  const rest = values.term('arguments', [], { site });
  const next = values.library('middlewareNextInSecondCall');
  const isContextual = count === 2;
  const argsWithNext = isContextual ? [rest, next] : [rest, rest, next];
  const args = isHook && isPromiseHook(callee) ? [] : argsWithNext;
  const outcomes = interpreter.call(callee, { ...outerCall(interpreter, state, site, args), rest });
  // Takes the states that `nextInSecondCall` has collected during the call.
  const passing = statesAtNext(interpreter).splice(0);
  if (passing.length > 0) {
    return passing;
  }
  // Middleware that gives `next` to unknown code is assumed to let the request pass.
  const returned = outcomes.filter(({ isThrow, value }) => !isThrow && !isRejected(value));
  return returned.map((outcome) => outcome.state);
}

/** The most states that the middleware of one second call may leave. */
const MAX_PASSING_STATES = 4;

/**
 * Runs the middleware and hooks of the request that follows a failed one. They may connect or replace the
 * producer.
 */
export function afterMiddleware(interpreter: Interpreter, entry: Entry, start: State, site: Site): State[] {
  const { route, middleware = [] } = entry;
  const hooks = route ? hooksOf(interpreter, entry).filter(({ isBefore }) => isBefore) : [];
  const hookValues = hooks.map(({ value }) => value);
  const layerValues = layersBefore(interpreter, entry).map(({ value }) => value);

  let states = [start];
  for (const value of [...layerValues, ...hookValues, ...middleware]) {
    const callee = resolverOf(interpreter)(value);
    const call = site.child(callee, site.at);
    states = states
      .flatMap((state) => statesAfter(interpreter, callee, state, call, hookValues.includes(value)))
      .slice(0, MAX_PASSING_STATES);
  }
  return states;
}
