import { methodOf } from '../model/libraries.js';
import { isDuration, isRecorder } from '../model/sinks.js';
import { type CallNode } from '../model/syntax.js';
import {
  debtOf,
  errorsIn,
  native,
  promise,
  undefinedValue,
  union,
  unknown,
  type FunctionValue,
  type NativeValue,
  type PromiseValue,
  type Value,
  continued,
  holdsOf,
} from '../model/value.js';
import { dispatch } from './calls.js';
import { callFunction } from './functions.js';
import { received } from './handlers.js';
import type { Interpreter } from './interpreter.js';
import { awaited, settled, together } from './promises.js';
import {
  allOf,
  always,
  boundBy,
  boundOf,
  never,
  option,
  repeat,
  undecided,
  unfollowed,
  type Bound,
  type Decision,
} from './retries.js';
import { dropped } from './statements.js';
import { escape, judging } from './unseen-calls.js';
import { chain, merged, valued, type Outcome } from './outcome.js';
import type { State } from './state.js';

/*
 * The observables of rxjs, as far as they carry operations. One is a value that says how it was built; to subscribe to it is to execute
 * that, which gives a promise of its last value on every way.
 */

/** Subscribes to what comes before an operator. */
type Upstream = (state: State) => readonly Outcome[];

const isObservable = (value: Value): value is NativeValue =>
  value.kind === 'native' && value.name.startsWith('rxjs.source:');

/** Calls a function of rxjs, or a method of an observable. */
export function observe(
  it: Interpreter,
  state: State,
  callee: NativeValue,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  if (callee.name === 'rxjs.valueFrom') return subscribed(it, state, args[0] ?? undefinedValue, node);
  const { owner, method } = methodOf(callee);
  switch (method) {
    case undefined:
      return [valued(state, { ...native(callee.name, args), at: node })];
    case 'pipe':
      return [valued(state, { ...native('rxjs.source:piped', [owner, ...args]), at: node })];
    case 'toPromise':
    case 'forEach':
      return subscribed(it, state, owner, node);
    case 'subscribe':
      return subscription(it, state, owner, observerOf(args), node);
    default:
      return unfollowed(it, state, [owner, ...args], node);
  }
}

/** The ways on which an entry ends, where whoever gets an observable of it, at once or by a promise, subscribes. */
export const subscribedOutside = (it: Interpreter, outcomes: readonly Outcome[]): readonly Outcome[] =>
  chain(outcomes, (state, value) => {
    const given =
      value.kind === 'promise' && value.fulfilled && value.owes.length === 0 ? value.value : value;
    return isObservable(given) && given.at ? subscribed(it, state, given, given.at) : [valued(state, value)];
  });

/** Who is told what becomes of an observable. */
type Observer = Readonly<Record<'next' | 'error' | 'complete', Value | undefined>>;

function observerOf([first, error, complete]: readonly Value[]): Observer {
  if (first?.kind !== 'object') return { next: first, error, complete };
  return { next: option(first, 'next'), error: option(first, 'error'), complete: option(first, 'complete') };
}

function subscription(
  it: Interpreter,
  state: State,
  source: Value,
  observer: Observer,
  node: CallNode,
): readonly Outcome[] {
  return chain(observed(it, subscribed(it, state, source, node), observer, node), (s, last) => {
    if (last.kind !== 'promise') return [];
    // What no observer takes, rxjs throws where nothing catches it.
    const after = observer.error
      ? dropped(it, s, promise(true, undefinedValue, continued(last.owes)), node)
      : last.fulfilled
        ? s
        : escape(it, s, last.value);
    return [valued(after, unknown('subscription'))];
  });
}

/** Tells an observer, whose functions nobody waits for. */
function observed(
  it: Interpreter,
  outcomes: readonly Outcome[],
  { next, error, complete }: Observer,
  node: CallNode,
): readonly Outcome[] {
  const given = goOn(it, outcomes, (s, last) => notify(it, s, last.fulfilled ? next : error, last, node));
  return goOn(it, given, (s, last) => (last.fulfilled ? notify(it, s, complete, last, node) : undefined));
}

/** Calls a function for what it does: the observable goes on as it was, unless the function throws. */
function notify(
  it: Interpreter,
  state: State,
  fn: Value | undefined,
  last: PromiseValue,
  node: CallNode,
): readonly Outcome[] | undefined {
  if (!fn || fn.kind === 'nil') return undefined;
  const got = last.fulfilled
    ? undefined
    : received(it, state, last.value, fn.kind === 'function' ? fn.node : node);
  if (fn.kind === 'unknown' && isRecorder(fn.text.replaceAll(/:\d+/g, '').split('.'), it.settings))
    return [valued(got?.state ?? state, last)];
  const called =
    fn.kind === 'function'
      ? callFunction(
          it,
          got?.state ?? state,
          fn,
          [got?.value ?? last.value],
          node,
          got && { errors: got.errors, ignored: true },
        )
      : dispatch(it, got?.state ?? state, fn, [last.value], node, undefined);
  return called.map((o) => {
    if (o.how === 'throw') return valued(o.state, promise(false, o.value));
    // Whoever has heard of the error here has, whatever later operators make of it.
    const heard = errorsIn(last.value).filter((id) => got && o.state.fact('error', id)?.surfaced);
    return valued(judging(o.state, heard), last);
  });
}

/** Goes on from what has come of an observable so far, which is no longer pending then; undefined leaves a way as it is. */
function goOn(
  it: Interpreter,
  outcomes: readonly Outcome[],
  next: (state: State, last: PromiseValue) => readonly Outcome[] | undefined,
): readonly Outcome[] {
  return chain(outcomes, (state, last) => {
    if (last.kind !== 'promise') return [valued(state, last)];
    const mark = it.settling.length;
    it.settling.push(...last.owes.map(debtOf));
    const results = next(state, last) ?? [valued(state, last)];
    it.settling.length = mark;
    return results.map(({ state: after, value }) =>
      valued(
        after,
        value.kind === 'promise'
          ? promise(value.fulfilled, value.value, union(last.owes, value.owes))
          : value,
      ),
    );
  });
}

/** Subscribes to an observable, or to what rxjs takes for one. */
function subscribed(it: Interpreter, state: State, source: Value, node: CallNode): readonly Outcome[] {
  const anything = promise(true, unknown(`observed@${it.idOf(node)}`));
  if (source.kind === 'promise') return [valued(state, source)];
  if (!isObservable(source)) return [valued(escape(it, state, source), anything)];
  const [first = undefinedValue, ...operators] = source.args;
  const made = (): readonly Outcome[] =>
    first.kind === 'function' ? callFunction(it, state, first, [], node) : [valued(state, first)];
  switch (source.name) {
    case 'rxjs.source:from':
      if (first.kind === 'list' && first.items.some(({ kind }) => kind === 'promise'))
        return [valued(state, together(first))];
      return first.kind === 'promise' || first.kind === 'native'
        ? subscribed(it, state, first, node)
        : [valued(state, promise(true, unknown(`each(${first.key})`)))];
    case 'rxjs.source:of':
      return [valued(state, promise(true, first))];
    case 'rxjs.source:defer':
      return flattened(it, made(), node);
    case 'rxjs.source:throwError':
      return made().map((o) => valued(o.state, promise(false, o.value)));
    case 'rxjs.source:all':
      return followedBy(it, [valued(state, anything)], source.args, node);
    case 'rxjs.source:piped':
      return operators.reduce<Upstream>(
        (upstream, operator) => (s) => applied(it, operator, upstream, s, node),
        (s) => subscribed(it, s, first, node),
      )(state);
    default:
      return [valued(state, anything)];
  }
}

/** Subscribes to further observables, given one by one, in a list or by name, until one fails. */
function followedBy(
  it: Interpreter,
  start: readonly Outcome[],
  given: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  return given
    .flatMap((one) =>
      one.kind === 'list' ? one.items : one.kind === 'object' ? [...one.fields.values()] : [one],
    )
    .reduce(
      (outcomes, source) =>
        goOn(it, outcomes, (s, last) =>
          last.fulfilled ? subscribed(it, s, source, node) : [valued(settled(s, holdsOf(source)), last)],
        ),
      start,
    );
}

/** Subscribes to what a function has given. What code out of view has made of an error may fail with it, or not. */
function flattened(it: Interpreter, outcomes: readonly Outcome[], node: CallNode): readonly Outcome[] {
  return merged(
    outcomes.flatMap(({ how, state, value }) => {
      if (how === 'throw') return [valued(state, promise(false, value))];
      if (value.kind === 'promise' || isObservable(value)) return subscribed(it, state, value, node);
      return [
        valued(value.kind === 'unknown' ? judging(state, errorsIn(value)) : state, promise(true, value)),
      ];
    }),
  );
}

/** Subscribes to an observable through an operator. */
function applied(
  it: Interpreter,
  operator: Value,
  upstream: Upstream,
  state: State,
  node: CallNode,
): readonly Outcome[] {
  const unseen = (): readonly Outcome[] =>
    goOn(it, upstream(state), (s, last) => [valued(judging(escape(it, s, operator), errorsIn(last)), last)]);
  if (operator.kind !== 'native') return unseen();
  const { args, at = node } = operator;
  const [first] = args;
  const fn = first?.kind === 'function' ? first : undefined;
  const again = (bound: Bound, decide: (state: State, error: Value) => Decision): readonly Outcome[] =>
    repeat(
      it,
      state,
      at,
      bound,
      (s) => chain(upstream(s), (after, last) => awaited(it, after, last)),
      decide,
    );
  const mapped = (...before: Value[]): readonly Outcome[] =>
    goOn(it, upstream(state), (s, last) => {
      if (!last.fulfilled) return undefined;
      return fn
        ? flattened(it, callFunction(it, s, fn, [...before, last.value, unknown('index')], node), node)
        : flattened(it, dispatch(it, s, first ?? operator, [last.value], at, undefined), node);
    });
  switch (operator.name) {
    case 'rxjs.operator:retry': {
      const delay = option(first, 'delay');
      return again(
        first && first.kind !== 'object' ? boundOf(first) : boundBy(first, 'count'),
        (s, error) => {
          if (delay?.kind === 'function') return notified(it, s, delay, error, node);
          return delay?.kind === 'unknown' && !isDuration(delay.text) ? undecided(s, error) : always(s);
        },
      );
    }
    case 'rxjs.operator:retryWhen':
      return fn
        ? again('bounded', (s, error) => notified(it, s, fn, native('rxjs.source:of', [error]), node))
        : unseen();
    case 'rxjs.operator:catchError':
      return fn
        ? goOn(it, upstream(state), (s, last) =>
            last.fulfilled ? undefined : caught(it, s, fn, last.value, node),
          )
        : unseen();
    case 'rxjs.operator:map':
      return mapped();
    case 'rxjs.operator:scan':
      return mapped(unknown('accumulated'));
    case 'rxjs.operator:tap':
      return observed(it, upstream(state), observerOf(args), at);
    case 'rxjs.operator:finalize':
      return fn
        ? goOn(it, upstream(state), (s, last) =>
            callFunction(it, s, fn, [], node).map((o) => valued(escape(it, o.state, o.value), last)),
          )
        : upstream(state);
    case 'rxjs.operator:with':
      return followedBy(it, upstream(state), args, node);
    case 'rxjs.operator:filter':
      return goOn(it, upstream(state), (s, last) =>
        last.fulfilled ? [valued(judging(s, errorsIn(last)), last)] : undefined,
      );
    case 'rxjs.operator:passing':
      return upstream(state);
    default:
      return unseen();
  }
}

/** Gives an error to the function of `catchError`. Where that subscribes to its source again, the error is not followed further. */
function caught(
  it: Interpreter,
  state: State,
  fn: FunctionValue,
  error: Value,
  node: CallNode,
): readonly Outcome[] {
  const got = received(it, state, error, fn.node);
  const source = unknown('caught', [], holdsOf(got.value));
  return flattened(
    it,
    callFunction(it, got.state, fn, [got.value, source], node, { errors: got.errors }),
    node,
  );
}

/** Asks the notifier of a retry: an observable that fails ends the retries. */
const notified = (
  it: Interpreter,
  state: State,
  notifier: FunctionValue,
  given: Value,
  node: CallNode,
): Decision =>
  allOf(
    flattened(it, callFunction(it, state, notifier, [given, unknown('attempt')], node), node).map(
      ({ state: after, value }) =>
        value.kind === 'promise' && !value.fulfilled ? never(after, value.value) : always(after),
    ),
  );
