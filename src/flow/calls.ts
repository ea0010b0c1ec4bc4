import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { foreignOperationOf } from '../clients/index.js';
import { keptUnder } from '../model/factories.js';
import { isProducer } from '../model/indirect.js';
import { isNamed } from '../settings.js';
import { isGivenRecorder, isScope } from '../model/sinks.js';
import { parametersOf, memberName, unwrapped, spelledPath } from '../model/syntax.js';
import {
  type FunctionValue,
  type Value,
  errorsIn,
  literal,
  native,
  promise,
  textOf,
  skippedValue,
  undefinedValue,
  union,
  unknown,
  variesOf,
} from '../model/value.js';
import { callMember } from './client-calls.js';
import { settlement } from './construction.js';
import { looksForOthers } from './error-tests.js';
import { evaluate, evaluateAll } from './expressions.js';
import { callFunction } from './functions.js';
import { received } from './handlers.js';
import { superCall, superMember } from './inheritance.js';
import type { Interpreter } from './interpreter.js';
import { lostRejection } from './leaving.js';
import { isMisjudged, member } from './members.js';
import { callNative } from './native-calls.js';
import { type Outcome, chain, merged, thrown, valued, flatMapped } from './outcome.js';
import { callPromise, heldOpen } from './promises.js';
import { takenFrom } from './rounds.js';
import type { State } from './state.js';
import { dropped } from './statements.js';
import { escape, givenLists, opaque } from './unseen-calls.js';

/** Evaluates a call. */
export function call(it: Interpreter, node: TSESTree.CallExpression, state: State): readonly Outcome[] {
  const callee = unwrapped(node.callee);
  if (callee.type === T.Super)
    return evaluateAll(it, node.arguments, state, (s, args) => superCall(it, s, args, node));
  if (callee.type === T.MemberExpression && callee.object.type === T.Super)
    return chain(superMember(it, state, callee), (s, method) =>
      evaluateAll(it, node.arguments, s, (end, args) => dispatch(it, end, method, args, node, it.frame.self)),
    );
  if (callee.type === T.MemberExpression) {
    return chain(evaluate(it, callee.object, state), (s, owner) => {
      if (owner === skippedValue || (owner.kind === 'nil' && callee.optional))
        return [valued(s, skippedValue)];
      const name = memberName(callee);
      const found =
        name === undefined
          ? chain(evaluate(it, callee.property, s), (after, key) =>
              key.kind === 'literal'
                ? member(
                    it,
                    isOneOfSteps(owner, key) ? heldOpen(after) : after,
                    owner,
                    String(key.value),
                    callee,
                  )
                : [
                    valued(
                      owner.kind === 'api' ? after : escape(it, after, owner),
                      unknown(`${textOf(owner)}[]`),
                    ),
                  ],
            )
          : member(it, s, owner, name, callee);
      return chain(found, (after, value) => {
        if (value.kind === 'nil' && value.missing === undefined && node.optional)
          return [valued(after, skippedValue)];
        return evaluateAll(it, node.arguments, after, (end, args) =>
          dispatch(it, takenFrom(it, end, callee), value, args, node, owner),
        );
      });
    });
  }
  return chain(evaluate(it, callee, state), (s, value) => {
    if (value === skippedValue || (value.kind === 'nil' && node.optional)) return [valued(s, skippedValue)];
    return evaluateAll(it, node.arguments, s, (end, args) => dispatch(it, end, value, args, node, undefined));
  });
}

/** Whether a loop takes the first of some steps by its counter: how many more of them it takes is not followed. */
const isOneOfSteps = (owner: Value, position: Value): boolean =>
  owner.kind === 'list' && variesOf(position).length > 0;

/** Calls a value. */
export function dispatch(
  it: Interpreter,
  state: State,
  callee: Value,
  args: readonly Value[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
  owner: Value | undefined,
): readonly Outcome[] {
  const surfaces = it.settings.surface.length > 0 && isNamed(spelledPath(node.callee), it.settings.surface);
  const told = surfaces
    ? it.tell(state, [...it.inHand(state), ...args.flatMap(errorsIn)], 'hands-on', node)
    : state;
  const outcomes = dispatchAfter(it, told, callee, args, node, owner);
  return args.length > 0 && outcomes.some(({ value }) => isProducer(value))
    ? outcomes.map((o) => ({ ...o, value: keptUnder(it.origins, o.value, node, args[0]) }))
    : outcomes;
}

function dispatchAfter(
  it: Interpreter,
  state: State,
  callee: Value,
  args: readonly Value[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
  owner: Value | undefined,
): readonly Outcome[] {
  switch (callee.kind) {
    case 'function':
      return callOwn(it, givenLists(it, state, args, node), callee, args, node, owner);
    case 'member':
      return callMember(it, state, callee, args, node);
    case 'native':
      return callNative(it, state, callee, args, node, owner);
    case 'nil':
      if (callee.absent === 'among others') return [];
      if (isMisjudged(state, callee)) return opaque(it, state, unknown('found'), args, node, undefined);
      return [thrown(state, unknown('TypeError'))];
    default: {
      if (
        owner &&
        args[0] &&
        (owner.kind === 'error-field' || args[0].kind === 'error-field') &&
        looksForOthers(it, owner, spelledPath(node.callee).at(-1) ?? '', args[0])
      )
        return [valued(state, literal(false))];
      const work = args.at(-1);
      if (work?.kind === 'function' && isScope(spelledPath(node.callee).at(-1) ?? ''))
        return callOwn(it, state, work, [unknown(`scope@${it.idOf(node)}`)], node, undefined);
      if (isPipedOutOfView(node, args))
        return callNative(
          it,
          state,
          native('rxjs.source:unseen.pipe', owner ? [owner] : []),
          args,
          node,
          owner,
        );
      if (owner?.kind === 'unknown' && isWorkAfter(it, args, node))
        return [promise(true, owner), promise(false, unknown(`own@${it.idOf(node)}`))].flatMap((settled) =>
          callPromise(it, state, settled, spelledPath(node.callee).at(-1) ?? '', args, node),
        );
      if (owner?.kind !== 'api') return opaque(it, state, callee, args, node, owner);
      const called = unwrapped(node.callee);
      const name = called.type === T.MemberExpression ? memberName(called) : undefined;
      const operation = name === undefined ? undefined : foreignOperationOf(owner.client, owner.type, name);
      if (name === undefined || operation === undefined) return opaque(it, state, callee, args, node, owner);
      it.seen.strays.set(node, { node, owner, name, operation });
      // What follows from a call that the client does not have is said of the call itself.
      return opaque(it, escape(it, state, owner), callee, args, node, owner);
    }
  }
}

/** Whether a promise out of view is given a handler that works on transactions: `remove(rows).catch(() => transaction.abort())`. */
function isWorkAfter(
  it: Interpreter,
  args: readonly Value[],
  { callee }: TSESTree.CallExpression | TSESTree.NewExpression,
): boolean {
  const called = unwrapped(callee);
  return (
    called.type === T.MemberExpression &&
    /^(then|catch)$/.test(memberName(called) ?? '') &&
    args.some((arg) => arg.kind === 'function' && it.origins.relevance.functions.has(arg.node))
  );
}

/** Whether an observable out of view is given operators: `messages$.pipe(concatMap(...))`. */
function isPipedOutOfView(
  { callee }: TSESTree.CallExpression | TSESTree.NewExpression,
  args: readonly Value[],
): boolean {
  const called = unwrapped(callee);
  if (called.type !== T.MemberExpression || memberName(called) !== 'pipe') return false;
  return args.some((arg) => arg.kind === 'native' && arg.name.startsWith('rxjs.operator:'));
}

/** Calls a function of the file; a promise it gives owes what was done to transactions that were open before. */
export function callOwn(
  it: Interpreter,
  state: State,
  callee: FunctionValue,
  args: readonly Value[],
  node: TSESTree.Node,
  owner: Value | undefined,
  handled?: { readonly errors: readonly string[] },
): readonly Outcome[] {
  const mark = markOf(it);
  if (callee.promisified) {
    const id = it.idOf(node);
    const settle = native('settle', [literal(id)]);
    const plain = { ...callee, promisified: false };
    const outcomes = executed(it, id, () =>
      callFunction(it, state, plain, [...args, settle], node, undefined, owner),
    ).map((o) =>
      o.how === 'value' ? valued(o.state.withoutFact('cell', `settle.${id}`), settlement(o.state, id)) : o,
    );
    return owing(it, state, mark, merged(outcomes), node);
  }
  const outcomes = callFunction(it, state, callee, args, node, handled, owner);
  return callee.node.async ? owing(it, state, mark, outcomes, node) : outcomes;
}

/**
 * Calls a function as code out of view does, of which nothing is known. What that tells it may be an error, and whatever the function
 * then does is done because of it.
 */
export function calledBack(
  it: Interpreter,
  state: State,
  fn: FunctionValue,
  node: TSESTree.CallExpression | TSESTree.NewExpression,
): readonly Outcome[] {
  const args = parametersOf(fn.node).map((_, i) => unknown(`argument(${it.idOf(fn.node)}.${i})`));
  const [first] = args;
  if (!first) return callOwn(it, state, fn, args, node, undefined);
  const { state: start, errors } = received(it, state, first, fn.node);
  return callOwn(it, start, fn, args, node, undefined, { errors });
}

/** How much had been done when a call began. */
interface Mark {
  readonly touched: number;
  readonly begun: number;
}

export const markOf = (it: Interpreter): Mark => ({ touched: it.touched.length, begun: it.begun.length });

/** The promises of a call in which transactions that it did not begin were worked on: somebody must wait for them. */
export function owing(
  it: Interpreter,
  before: State,
  mark: Mark,
  outcomes: readonly Outcome[],
  node: TSESTree.Node,
): readonly Outcome[] {
  const touched = [...new Set(it.touched.slice(mark.touched))];
  const begun = new Set(it.begun.slice(mark.begun).map((b) => b.transaction));
  const outstanding = touched.find(
    (id) => !begun.has(id) && before.fact('transaction', id)?.state !== 'ended',
  );
  if (outstanding === undefined) return outcomes;
  const id = `call:${it.idOf(node)}`;
  return outcomes.map((o) => {
    if (o.how !== 'value' || o.value.kind !== 'promise') return o;
    const { operation = 'send', node: of } =
      it.touchedBy[it.touched.indexOf(outstanding, mark.touched)] ?? {};
    const state = o.state.withFact(id, { is: 'debt', at: node, of, operation, transaction: outstanding });
    return { ...o, state, value: promise(o.value.fulfilled, o.value.value, union(o.value.owes, [id])) };
  });
}

/** Executes what makes a promise: what is settled meanwhile is settled in view. */
export function executed<Result>(it: Interpreter, id: string, execute: () => Result): Result {
  it.executing.push(id);
  it.madeByHand.push(id);
  try {
    return execute();
  } finally {
    it.executing.pop();
  }
}

export const isCallable = (value: Value | undefined): value is Value =>
  value?.kind === 'function' ||
  (value?.kind === 'native' &&
    /^(settle|resolve|reject|console\.|bail|give-up|retry-again|steps\.next|function\.)/.test(value.name)) ||
  value?.kind === 'member';

/** Calls an error-first callback, or any function whose result nobody takes. */
export function callback(
  it: Interpreter,
  state: State,
  fn: Value,
  args: readonly Value[],
  node: TSESTree.CallExpression | TSESTree.NewExpression,
): readonly Outcome[] {
  const [first] = args;
  if (fn.kind === 'function') {
    let start = state;
    let handled: { errors: readonly string[]; ignored: boolean } = { errors: [], ignored: true };
    if (first?.kind === 'error') {
      const got = received(it, state, first, fn.node);
      start = got.state;
      handled = { errors: got.errors, ignored: true };
    }
    // What a callback throws reaches nobody but the process, which ends.
    return merged(
      flatMapped(callFunction(it, start, fn, args, node, handled), (o) => {
        if (o.how === 'value') return [valued(dropped(it, o.state, o.value, fn.node), undefinedValue)];
        it.courses?.told(it, o.state, errorsIn(o.value), 'exits', fn.node);
        return [];
      }),
    );
  }
  const written = node.arguments.at(-1);
  if (
    first?.kind === 'error' &&
    (written?.type === T.MemberExpression || written?.type === T.CallExpression) &&
    isGivenRecorder(spelledPath(written), it.settings)
  )
    return [valued(received(it, state, first, written).state, undefinedValue)];
  if (fn.kind === 'native') {
    return dispatch(it, state, fn, args, node, undefined).map((o) =>
      o.how === 'value' ? { ...o, value: undefinedValue } : o,
    );
  }
  let next = state;
  for (const arg of args) next = escape(it, next, arg);
  return [valued(next, undefinedValue)];
}

/** What a function gives to somebody who takes nothing: a promise that is rejected is lost. */
export function taken(
  it: Interpreter,
  state: State,
  value: Value,
  fn: TSESTree.Node,
  node: TSESTree.Node,
): State {
  lostRejection(it, state, value, node, fn);
  return dropped(it, state, value, fn);
}
