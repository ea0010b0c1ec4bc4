import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { apiMemberOf } from '../model/api.js';
import { walkOwn } from '../model/bindings.js';
import { isNamed } from '../settings.js';
import { isGivenRecorder, isRecorder } from '../model/sinks.js';
import { spelledPath } from '../model/syntax.js';
import {
  type PromiseValue,
  type Value,
  continued,
  debtOf,
  holdsOf,
  list,
  literal,
  object,
  promise,
  rejectionsIn,
  textOf,
  union,
  unknown,
  variesOf,
  errorsIn,
  undefinedValue,
} from '../model/value.js';
import { dispatch } from './calls.js';
import { callFunction } from './functions.js';
import { received } from './handlers.js';
import type { Interpreter } from './interpreter.js';
import { type Outcome, chain, merged, thrown, valued } from './outcome.js';
import { countsForPolling } from './polling.js';
import { report } from './reports.js';
import type { State } from './state.js';
import { endsLaterCall } from './timers.js';
import { escape, feedsRecorder, judgedBy, judging } from './unseen-calls.js';

/** What has become of a promise by now whose `resolve` and `reject` the program keeps; any other value is itself. */
export function settledByHand(state: State, value: Value): Value {
  if (value.kind !== 'native' || value.name !== 'deferred') return value;
  const [id] = value.args;
  const cell = state.fact('cell', `settle.${id?.kind === 'literal' ? String(id.value) : ''}`);
  return cell?.value ?? promise(true, unknown(value.key));
}

/** Waits for a value. */
export function awaited(it: Interpreter, state: State, given: Value): readonly Outcome[] {
  const value = settledByHand(state, given);
  if (value.kind !== 'promise') {
    return [valued(value.kind === 'unknown' ? settled(state, value.holds) : state, value)];
  }
  let next = state;
  for (const id of value.owes) next = next.withoutFact('debt', debtOf(id));
  if (!value.fulfilled) return [thrown(next, value.value)];
  return value.value.kind === 'promise' ? awaited(it, next, value.value) : [valued(next, value.value)];
}

/** Marks errors as having reached someone. */
export function surfaced(state: State, errors: readonly string[]): State {
  let next = state;
  for (const id of errors) {
    const fact = next.fact('error', id);
    if (fact && (!fact.surfaced || fact.unheard))
      next = next.withFact(id, { ...fact, surfaced: true, unheard: false });
  }
  return next;
}

/** Marks open transactions as those that somebody may still end. */
export function heldOpen(state: State): State {
  let next = state;
  for (const [id, fact] of state.factsOf('transaction'))
    if (!fact.held) next = next.withFact(id, { ...fact, held: true });
  return next;
}

/** Marks promises as waited for. */
export function settled(state: State, holds: readonly string[]): State {
  let next = state;
  for (const hold of holds) if (hold.startsWith('p:')) next = next.withoutFact('debt', debtOf(hold.slice(2)));
  return next;
}

/** The items of a list, with what promises made by hand among them have become. */
export const settledItems = (state: State, value: Value | undefined): Value | undefined =>
  value?.kind === 'list' && value.items.some(({ kind }) => kind === 'native')
    ? list(
        value.items.map((item) => settledByHand(state, item)),
        value.many,
        value.varies,
      )
    : value;

/** `Promise.all`: rejected as soon as one is. */
export function together(value: Value | undefined): Value {
  // One promise stands for those that code out of view has made with a function: `_.map(rows, send)`.
  if (value?.kind === 'promise') return value;
  if (value?.kind !== 'list')
    return promise(
      true,
      value ? unknown(`all(${textOf(value)})`, variesOf(value), holdsOf(value)) : unknown('all'),
    );
  let owes: readonly string[] = [];
  for (const item of value.items) if (item.kind === 'promise') owes = union(owes, item.owes);
  const failed = value.items.find((item): item is PromiseValue => item.kind === 'promise' && !item.fulfilled);
  if (failed) return promise(false, failed.value, owes);
  return promise(
    true,
    list(
      value.items.map((item) => (item.kind === 'promise' ? item.value : item)),
      value.many,
    ),
    owes,
  );
}

/** The way on which one promise stands for several. Of their errors the program gets one: what it does then is no handling of the others. */
export function standingFor(state: State, promises: Value | undefined, one: Value): Outcome {
  if (promises?.kind !== 'list' || one.kind !== 'promise' || one.fulfilled) return valued(state, one);
  const given = errorsIn(one.value);
  const hidden = promises.items.flatMap(rejectionsIn).filter((error) => !given.includes(error));
  return valued(judging(state, hidden), one);
}

export function allSettled(
  it: Interpreter,
  state: State,
  value: Value | undefined,
  node: TSESTree.Node,
): Outcome {
  if (value?.kind === 'promise') return allSettled(it, state, list([value], true), node);
  if (value?.kind !== 'list') return valued(state, together(value));
  let owes: readonly string[] = [];
  let next = state;
  const items = value.items.map((item) => {
    if (item.kind !== 'promise') return settledItem('value', item);
    owes = union(owes, item.owes);
    if (item.fulfilled) return settledItem('value', item.value);
    if (item.value.kind === 'error') {
      const fact = next.fact('error', item.value.error);
      if (fact) next = next.withFact(item.value.error, { ...fact, handler: node });
      it.settledBy.set(item.value.error, node);
    }
    return settledItem('reason', item.value);
  });
  // Where one of many has failed, others have not.
  const [only, ...others] = value.items;
  if (value.many && others.length === 0 && only?.kind === 'promise' && !only.fulfilled)
    items.push(settledItem('value', unknown(`settled@${it.idOf(node)}`)));
  return valued(next, promise(true, list(items, value.many), owes));
}

/** What `Promise.allSettled` gives of one promise. */
const settledItem = (name: 'value' | 'reason', value: Value): Value =>
  object(
    'settled',
    new Map([
      ['status', literal(name === 'value' ? 'fulfilled' : 'rejected')],
      [name, value],
    ]),
    false,
  );

/** Calls a handler of a promise with what it gets, and gives the promise of the chain. */
function handle(
  it: Interpreter,
  state: State,
  handler: Value,
  got: Value,
  owes: readonly string[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
  rejected: boolean,
): readonly Outcome[] {
  let start = state;
  let errors: readonly string[] = [];
  let value = got;
  if (rejected) {
    const at = handler.kind === 'function' ? handler.node : (node.arguments.at(-1) ?? node);
    const r = received(it, state, got, at);
    start = r.state;
    errors = r.errors;
    value = r.value;
    const named = node.arguments.at(-1);
    if (named && isNamed(spelledPath(named), it.settings.surface))
      start = it.tell(start, errors, 'hands-on', named);
  }
  const mark = it.settling.length;
  const unseen = it.unseenCalls;
  it.settling.push(...owes.map(debtOf));
  const outcomes =
    handler.kind === 'function'
      ? callFunction(it, start, handler, [value], node, rejected ? { errors } : undefined)
      : handler.kind === 'native' || handler.kind === 'member'
        ? dispatch(it, start, handler, [value], node, undefined)
        : isGivenAway(it, handler, node, rejected)
          ? [valued(handedOn(it, start, value), unknown(`handled@${it.idOf(node)}`))]
          : // What a logger gives is nothing.
            [valued(start, undefinedValue)];
  it.settling.length = mark;
  // Whoever has the promise that the handler settles waits, and so does whoever a handler tells that it is done.
  const tells =
    it.unseenCalls > unseen ||
    isGivenAway(it, handler, node, rejected) ||
    (handler.kind === 'function' && countsForPolling(handler.node, it.origins));
  if (tells || (handler.kind === 'native' && /^(resolve|reject|settle)$/.test(handler.name))) {
    return outcomes
      .map((o) => ({
        ...o,
        state: owes.reduce((s, owed) => s.withoutFact('debt', debtOf(owed)), o.state),
        value:
          o.how === 'throw'
            ? promise(false, o.value)
            : o.value.kind === 'promise'
              ? o.value
              : promise(true, o.value),
      }))
      .map((o) => ({ ...o, how: 'value' as const }));
  }
  const heard = rejected && tellsSomebody(it, handler, node);
  return outcomes.map((outcome) => {
    const o = heard ? { ...outcome, state: endingHeard(it, outcome.state, owes, node) } : outcome;
    if (o.how === 'throw') return valued(o.state, promise(false, o.value, owes));
    if (o.value.kind === 'promise')
      return { ...o, value: promise(o.value.fulfilled, o.value.value, union(owes, o.value.owes)) };
    return { ...o, value: promise(true, o.value, owes) };
  });
}

/** A handler out of view may throw again, and so judges what it gets. It cannot bring back what an abort's error has replaced. */
const handedOn = (it: Interpreter, state: State, value: Value): State =>
  judging(
    escape(it, state, value),
    errorsIn(value).filter((id) => it.sourceOf(id)?.table?.operation !== 'abort'),
  );

/** Whoever is told of a failure needs nobody to wait for the chain that goes on to the end, or after which nothing is done. */
const endingHeard = (it: Interpreter, state: State, owes: readonly string[], node: TSESTree.Node): State =>
  owes
    .filter((o) => isEnding(it, state, debtOf(o), node))
    .reduce((s, o) => s.withoutFact('debt', debtOf(o)), state);

const isEnding = (it: Interpreter, state: State, debt: string, node: TSESTree.Node): boolean => {
  const fact = state.fact('debt', debt);
  if (fact?.operation !== 'begin') return fact?.operation === 'commit' || fact?.operation === 'abort';
  const transaction = state.fact('transaction', fact.transaction)?.state;
  return (transaction !== 'open' && transaction !== 'must-abort') || endsLaterCall(it, node);
};

/** Whether a rejection handler does more with the error than write it down, as its text shows. */
export function tellsSomebody(
  it: Interpreter,
  handler: Value,
  node: TSESTree.CallExpression | TSESTree.NewExpression,
): boolean {
  if (handler.kind !== 'function') return isGivenAway(it, handler, node, true) || handler.kind === 'native';
  let tells = false;
  walkOwn(handler.node.body, it.sourceCode.visitorKeys, (inner) => {
    if (inner.type === T.ThrowStatement || inner.type === T.AssignmentExpression) tells = true;
    if (
      inner.type === T.CallExpression &&
      !isRecorder(spelledPath(inner.callee), it.settings) &&
      !feedsRecorder(it, inner)
    )
      tells = true;
  });
  return tells;
}

/** A handler out of view that is no logger: what it gets is its matter. */
function isGivenAway(
  it: Interpreter,
  handler: Value,
  node: TSESTree.CallExpression | TSESTree.NewExpression,
  rejected: boolean,
): boolean {
  if (handler.kind !== 'unknown') return false;
  const argument = node.arguments[rejected ? node.arguments.length - 1 : 0];
  return argument !== undefined && !isGivenRecorder(spelledPath(argument), it.settings);
}

/** Begins to watch for promises that are settled by hand: tells whether one was that was there before. */
export function settlingOthers({ madeByHand, settledByHand }: Interpreter): () => boolean {
  const [made, done] = [madeByHand.length, settledByHand.length];
  return () => {
    const own = madeByHand.slice(made);
    return settledByHand.slice(done).some((id) => !own.includes(id));
  };
}

/** Reports a begin whose promise is used as if it were the transaction. What follows from that is no mistake of its own. */
function takenForTransaction(it: Interpreter, state: State, given: PromiseValue): State {
  for (const owed of given.owes) {
    const debt = state.fact('debt', debtOf(owed));
    if (debt?.operation !== 'begin' || given.value.kind !== 'api') continue;
    const deed = { client: given.value.client, operation: debt.operation, node: debt.at };
    report(it, state, 'floating', debt.at, undefined, deed, { detail: 'never-awaited' });
  }
  return heldOpen(settled(state, holdsOf(given)));
}

export function callPromise(
  it: Interpreter,
  state: State,
  own: PromiseValue,
  name: string,
  args: readonly Value[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
): readonly Outcome[] {
  const [first, second] = args;
  const inner =
    own.value.kind === 'promise' && own.fulfilled
      ? promise(own.value.fulfilled, own.value.value, union(own.owes, own.value.owes))
      : own;
  switch (name) {
    case 'then':
      if (inner.fulfilled) {
        return first && first.kind !== 'nil'
          ? merged(handle(it, state, first, inner.value, continued(inner.owes), node, false))
          : [valued(state, inner)];
      }
      return second && second.kind !== 'nil'
        ? merged(handle(it, state, second, inner.value, continued(inner.owes), node, true))
        : [valued(state, inner)];
    case 'catch':
      if (!first || first.kind === 'nil') return [valued(state, inner)];
      if (inner.fulfilled) {
        return [
          valued(tellsSomebody(it, first, node) ? endingHeard(it, state, inner.owes, node) : state, inner),
        ];
      }
      if (!second) return merged(handle(it, state, first, inner.value, inner.owes, node, true));
      // Bluebird's takes a filter first.
      return [valued(heldOpen(judgedBy(state, inner)), inner)];
    case 'finally': {
      if (first?.kind !== 'function') return [valued(state, inner)];
      const settlesOthers = settlingOthers(it);
      return merged(
        chain(callFunction(it, state, first, [], node), (after, value) => {
          // Whoever has the promise that the callback settles waits, and so does who polls what it counts.
          const s =
            settlesOthers() || countsForPolling(first.node, it.origins)
              ? inner.owes.reduce((at, owed) => at.withoutFact('debt', debtOf(owed)), after)
              : after;
          return awaited(it, s, value).map((o) => (o.how === 'throw' ? o : { ...o, value: inner }));
        }).map((o) => (o.how === 'throw' ? valued(o.state, promise(false, o.value, inner.owes)) : o)),
      );
    }
    default:
      if (inner.value.kind === 'api' && apiMemberOf(inner.value, name))
        return [valued(takenForTransaction(it, state, inner), unknown(`promise.${name}`))];
      // An unknown method of a promise takes it over, and gives one that is rejected when the promise is. What it calls may abort.
      return [
        valued(
          settled(args.some(({ kind }) => kind === 'function') ? heldOpen(state) : state, holdsOf(inner)),
          inner.fulfilled || /^(rejects|resolves|to[A-Z])/.test(name) ? unknown(`promise.${name}`) : inner,
        ),
      ];
  }
}
