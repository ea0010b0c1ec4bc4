/*
 * The one policy for code that the analysis cannot see: a finding must hold whatever that code does with what it can reach. Errors that it
 * receives are surfaced, promises are observed, and transactions may have ended. A function that it receives runs at most once.
 */
import { has, Status } from '../domain/errors.js';
import { opened } from '../domain/heap.js';
import { digest, reachable, taintOf } from '../domain/reachability.js';
import { isWithin, type Site } from '../domain/sites.js';
import { returning, type Outcome, type State } from '../domain/state.js';
import { isFunction, isNullish, libraryNameOf, shapeOf, type Shape, type Value } from '../domain/values.js';
import { isModelCode } from '../modules/project.js';
import { age, caughtErrors, guess, mark, signal, surface, throwOwnError } from './error-flow.js';
import type { Invocation, Machine } from './machine.js';
import { awaitValue, mayThrow, observe } from './promises.js';
import { resultShape } from './shapes.js';
import { forgetAssignedFlags } from './shared-state.js';

/** Marks everything that the values hold as escaped, and gives the errors among it. */
export function escape(m: Machine, state: State, values: readonly Value[], site: Site): number {
  const found = reachable(m.values, state, values, 'data');
  for (const value of found) {
    if (value.kind === 'promise') state.last = observe(state, value) ?? state.last;
    const object = value.kind === 'object' ? state.heap.get(value) : undefined;
    if (
      (object?.kind === 'list' || (object?.kind === 'record' && !object.prototype)) &&
      object.items.length + object.fields.size === 0
    )
      state.set(value, opened(object));
  }
  for (const session of state.sessions) {
    const isGiven = found.has(session.handle);
    if (isGiven && !session.isEscaped) state.putSession({ ...session, isEscaped: true });
    if (isGiven || found.has(session.producer)) guess(state, errorsOf(state, session.producer), site, true);
  }
  if ([...found].some((value) => shapeOf(value)?.is === 'client'))
    mark(state, caughtErrors(state), Status.Rewound);
  const taint = taintOf(state, found);
  surface(state, taint, site);
  m.host.step(state, taint, 'hands-on', site);
  return taint;
}

const errorsOf = (state: State, producer: Value): number =>
  state.errors.reduce((bits, error) => (error.producer === producer ? bits | error.bit : bits), 0);

/** The result of a function that only computes: equal arguments give equal results. */
export function uninterpreted(
  m: Machine,
  callee: Value,
  { state, args, rest }: Invocation,
  op: string,
  shape?: Shape,
): Value {
  const parts = [callee, ...args, ...(rest ? [rest] : [])].map((part) => digest(m.values, state, part));
  return m.values.term(op, parts, { shape });
}

/** Whether a function may perform an operation, or call one that does. */
export function isRelevant(m: Machine, value: Value): boolean {
  if (value.kind === 'bound')
    return isRelevant(m, value.target) || value.args.some((arg) => isRelevant(m, arg));
  return value.kind === 'closure' ? m.project.isRelevant(value.fn) : shapeOf(value)?.is === 'member';
}

/** Whether a call is given a function that may perform an operation, or the promise of one. */
export const wrapsOperation = (m: Machine, { state, args }: Invocation): boolean =>
  args.some((arg) => isRelevant(m, arg) || state.pending.some(({ promise }) => promise === arg));

/** Whether a call registers an HTTP route with one handler. A middleware before it may serialise the requests. */
const isRoute = (m: Machine, callee: Value, { args }: Invocation): boolean =>
  args.length === 2 && args[0]?.kind === 'constant' && m.models.isRoute(libraryNameOf(callee) ?? '');

/** Runs the functions that unknown code receives, if they can affect what is under way. The others become entry points. */
function runCallbacks(m: Machine, call: Invocation, isRoute: boolean): Outcome[] {
  const { state, site } = call;
  let outcomes = [returning(state, m.values.undefined)];
  const isFailing = state.errors.length > 0;
  const { isBusy } = state;
  for (const arg of call.args) {
    if (!isFunction(arg) || !(isFailing || (isBusy && isRelevant(m, arg)))) {
      forgetAssignedFlags(m, state, arg);
      m.expose(state, arg, isRoute ? 'request' : 'callback', undefined, site.at);
      continue;
    }
    const inner = {
      ...call,
      site: site.child(arg, site.at),
      code: undefined,
      isNew: false,
      receiver: m.values.undefined,
      args: [],
      rest: m.values.term('unknown', [], { site }),
    };
    outcomes = outcomes.flatMap((before) => {
      if (before.isThrow) return [before];
      const known = before.state.errors.reduce((bits, { bit }) => bits | bit, 0);
      const results = m
        .call(arg, { ...inner, state: before.state })
        .flatMap((after) => (after.isThrow ? [after] : awaitValue(m, after.state, after.value, inner)));
      // What the unknown code makes of a failure inside of the function is not known.
      for (const after of results) {
        guess(after.state, ~known, site, true);
        // It may also keep the function for later, or never call it.
        for (const session of after.state.sessions)
          if (session.end && isWithin(session.end, inner.site))
            after.state.putSession({ ...session, isEscaped: true });
      }
      return results;
    });
  }
  return outcomes;
}

/**
 * Calls unknown code. `isOpaque` code of the project may do anything, and so may be the recovery from an error. A function of an installed
 * package affects only what it is given.
 */
export function callUnknown(m: Machine, callee: Value, call: Invocation, isOpaque: boolean): Outcome[] {
  const { site, args, receiver, code } = call;
  const shape = resultShape(m, shapeOf(callee));
  const isFresh = !call.isNew && args.every(({ kind }) => kind === 'constant');
  const runsOperations = call.state.isBusy && wrapsOperation(m, call);
  const computed = uninterpreted(m, callee, call, call.isNew ? 'new' : 'call', shape);
  return runCallbacks(m, call, isRoute(m, callee, call)).flatMap(({ state, value, isThrow }) => {
    const given = [...args, ...(call.rest ? [call.rest] : []), ...(isOpaque ? [receiver] : []), value];
    const taint = escape(m, state, given, site);
    // A rejection handler may well throw again.
    if (isOpaque && isModelCode(site.at) && args[0]?.taint) guess(state, args[0].taint, site, true);
    // A callback is told of a failure by its first argument.
    if (isOpaque && !code?.isOperand)
      signal(m, state, site, args[0] && isNullish(args[0]) ? [] : args, 'hands-on', callee);
    // It may pass on a failure of what it was given, or keep it.
    const failure = isThrow
      ? value
      : [...reachable(m.values, state, given, 'local')].find(
          (part) => part.kind === 'promise' && part.isRejected,
        );
    if (failure) {
      guess(
        state,
        state.errors.reduce((bits, error) => (has(error, Status.Caught) ? bits : bits | error.bit), 0),
        site,
        true,
      );
      return [returning(state, failure.kind === 'promise' ? failure : m.values.settled(site, true, failure))];
    }
    // The failures of the function that it has run stand for its own.
    if (runsOperations) return [returning(state, m.values.term('result', [], { site, taint }))];
    const result =
      isFresh || taint !== 0 || call.isNew
        ? m.values.term(call.isNew ? 'new' : 'call', [computed], { site, shape, taint, isRoot: isFresh })
        : computed;
    if (isFresh && result.kind === 'term') age(state, result);
    const throwsNow = code && !code.isAwaited && call.isInTry && mayThrow(state, call);
    return [returning(state, result), ...(throwsNow ? [throwOwnError(m, state.fork(), site)] : [])];
  });
}
