import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { isWritten, isMutator } from '../model/bindings.js';
import { functionsBehind, isProducer } from '../model/indirect.js';
import { remediesIn, isRemediedBySubscriber, isRemediedOn, isShutdownSignal } from '../model/recovery.js';
import { alternativesOf, writtenText } from '../model/searched-texts.js';
import { isNamed } from '../settings.js';
import {
  assertsTruth,
  isExit,
  isForBroken,
  isGivenRecorder,
  isRecorder,
  isRewind,
  isRescue,
  isAssertion,
  isDeadline,
  isGuard,
  isOfOwnError,
  isTaking,
  isUnreachable,
  isRenewal,
} from '../model/sinks.js';
import {
  enclosingTry,
  isAwaited,
  spelledPath,
  isCalled,
  enclosingFunction,
  type CallNode,
  isSamePlace,
  memberName,
} from '../model/syntax.js';
import { isExpectedToFail } from '../model/test-hooks.js';
import {
  PATTERN,
  byText,
  debtOf,
  type FunctionValue,
  type ListValue,
  type PromiseValue,
  type Value,
  anyNumberOf,
  changingWith,
  errorsIn,
  holdsOf,
  list,
  literal,
  native,
  object,
  promise,
  rejectionsIn,
  textOf,
  undefinedValue,
  union,
  unknown,
  variesOf,
  type Unknown,
  truthOf,
} from '../model/value.js';
import { sourceOf } from './aliases.js';
import { calledBack } from './calls.js';
import { isOwnError } from './comparisons.js';
import { someOrNone, countsOf } from './conditions.js';
import { changedContexts } from './contexts.js';
import { dependedOn } from './dependence.js';
import type { Interpreter } from './interpreter.js';
import { handOut, functionsIn } from './handed-out.js';
import { iterate, iterators } from './iteration.js';
import { type Outcome, merged, thrown, valued } from './outcome.js';
import { abandoned, evicted, givenBack } from './producers.js';
import { heldOpen, settled, surfaced, tellsSomebody } from './promises.js';
import { repliesFailure, takenErrors } from './replies.js';
import { asksHowItWent } from './results.js';
import { destroyed, shortened } from './rounds.js';
import { requeued } from './sends.js';
import type { State } from './state.js';
import { dropped } from './statements.js';
import { heldWith } from './transactions.js';
import { afterUnseenCall } from './unseen-things.js';

/** The errors that whoever branches on a value judges. */
export const judgedIn = (value: Value): readonly string[] =>
  value.kind === 'unknown'
    ? value.judged
    : value.kind === 'native' && value.name === 'something'
      ? value.args.flatMap(judgedIn)
      : [];

/** What a value holds, with the errors and the local things of a client that its functions reach through the variables around them. */
function heldBy(it: Interpreter, state: State, value: Value): readonly string[] {
  let holds = holdsOf(value);
  if (value.plain) return holds;
  const inner = value.kind === 'promise' ? value.value : value;
  const functions = new Set<TSESTree.Node>(functionsIn(inner).map(({ node }) => node));
  if (inner.kind === 'instance' && enclosingFunction(inner.node)) functions.add(inner.node);
  // A set is gone through to its end, with what is added meanwhile.
  for (const fn of functions) {
    for (const { resolved } of it.sourceCode.scopeManager?.acquire(fn)?.through ?? []) {
      if (!resolved) continue;
      const isLocal = it.origins.bindings.isLocal(resolved);
      const reached = state.get(resolved) ?? (isLocal ? it.origins.variableValue(resolved) : undefined);
      if (!reached) continue;
      if (isLocal && reached.kind === 'function') functions.add(reached.node);
      holds = union(
        holds,
        holdsOf(reached).filter(
          (hold) => hold.startsWith('e:') || (isLocal && state.fact('transaction', hold.slice(2))),
        ),
      );
    }
  }
  return holds;
}

/** The methods by which the language asks something of a text or of a list, and keeps nothing. */
const askingMethods =
  /^(test|exec|match|matchAll|search|includes|indexOf|lastIndexOf|startsWith|endsWith|localeCompare|some|every|find|at|charAt|slice|substring|substr|split|trim|trimStart|trimEnd|toLowerCase|toUpperCase|replace|replaceAll|concat|toString)$/;

/** Whether a method of the language asks something of a text, or is a pattern's that asks. */
const asksText = (owner: Value | undefined, name: string): owner is Value =>
  owner !== undefined &&
  askingMethods.test(name) &&
  (owner.kind === 'literal' ||
    owner.kind === 'list' ||
    owner.kind === 'error-field' ||
    (owner.kind === 'unknown' && (owner.text.startsWith(PATTERN) || errorsIn(owner).length > 0)));

/** Whether what is looked for in an error's text picks out the program's own errors. */
function asksForOwn({ origins }: Interpreter, values: readonly Value[]): boolean {
  const wanted = values.flatMap((value) => writtenText(origins, value) ?? []);
  return wanted.length > 0 && wanted.flatMap(alternativesOf).every(isOfOwnError);
}

/** Whether the text of a client's error is asked, with yes or no, for words of the program's own errors: it is taken to have none of them. */
function asksClientForOwn(
  it: Interpreter,
  owner: Value | undefined,
  name: string,
  args: readonly Value[],
): boolean {
  if (!/^(test|includes|startsWith|endsWith)$/.test(name) || !asksText(owner, name)) return false;
  const errors = [owner, ...args].flatMap(errorsIn);
  return (
    errors.length > 0 && errors.every((id) => it.sourceOf(id)?.table) && asksForOwn(it, [owner, ...args])
  );
}

/** The errors whose text is in values, as what judges by it, and those that have judged them already. */
export const textsIn = (values: readonly Value[]): readonly string[] => [
  ...new Set(values.flatMap((value) => [...judgedIn(value), ...errorsIn(value).map(byText)])),
];

/** Takes a value out of view: whoever has it can tell of an error, end a transaction, wait for a promise. */
export function escape(it: Interpreter, state: State, value: Value, how: 'given' | 'field' = 'given'): State {
  handOut(it, state, value);
  const holds = heldBy(it, state, value);
  if (holds.length === 0) return state;
  // Whoever gets a promise hears of its rejection.
  let next = judgedBy(settled(state, holds), value);
  for (const hold of holds) {
    const id = hold.slice(2);
    if (hold.startsWith('e:')) next = it.tell(next, [id], how === 'field' ? 'stores' : 'hands-on', it.place);
    else if (hold.startsWith('a:')) {
      const transaction = next.fact('transaction', id);
      if (transaction && !transaction.held) next = next.withFact(id, { ...transaction, held: true });
      if (how === 'field') continue;
      const own = next.fact('transaction', `tx:${id}`);
      if (own && !own.held) next = next.withFact(`tx:${id}`, { ...own, held: true });
      const producer = next.fact('producer', id);
      if (producer) {
        if (!producer.held) next = next.withFact(id, { ...producer, held: true });
        // Whoever gets the producer may close or replace it: its errors are theirs.
        const errors = [...next.factsOf('error')]
          .map(([e]) => e)
          .filter((e) => it.sourceOf(e)?.producer === id);
        if (it.inHand(next).length > 0) next = judging(it.tell(next, errors, 'hands-on', it.place), errors);
      }
    }
  }
  return next;
}

const transactionsOpen = (state: State): ReadonlySet<string> =>
  new Set(
    [...state.factsOf('transaction')]
      .filter(([, f]) => f.state === 'open' || f.state === 'must-abort')
      .map(([id]) => id),
  );

/** An error of the application's own, as a rejected promise. */
export const rejection = (it: Interpreter, state: State, node: TSESTree.Node): Outcome =>
  valued(interrupted(it, state), promise(false, unknown(`own@${it.idOf(node)}`)));

/** Nothing in view proves that a handler's call out of view fails: what then becomes of the errors in hand is nobody's mistake. */
const interrupted = (it: Interpreter, state: State): State => judging(state, it.inHand(state));

const pureMethods =
  /^(map|filter|forEach|reduce|reduceRight|join|split|slice|trim|trimEnd|trimStart|padStart|padEnd|push|pop|shift|unshift|toString|toFixed|includes|indexOf|startsWith|endsWith|has|get|set|add|delete|clear|find|findIndex|findLast|some|every|keys|values|entries|concat|sort|toSorted|flat|flatMap|replace|replaceAll|toISOString|getTime|toLowerCase|toUpperCase|test|match|exec|valueOf|at|charAt|charCodeAt|localeCompare|splice|reverse|toJSON|now|bind|hasOwnProperty|repeat|substring|substr|subarray|readInt32BE|lastOffset|firstOffset)$/;

/** Whether what a call gives goes to a logger and nowhere else, as the text of an error does. */
export function feedsRecorder(
  it: Interpreter,
  node: TSESTree.Node,
  followed: ReadonlySet<unknown> = new Set(),
): boolean {
  let at: TSESTree.Node = node;
  for (let { parent } = node; parent; { parent } = at) {
    switch (parent.type) {
      case T.CallExpression:
        if (parent.callee === at) {
          at = parent;
          continue;
        }
        return isRecorder(spelledPath(parent.callee), it.settings) || feedsRecorder(it, parent, followed);
      case T.VariableDeclarator: {
        const variable =
          parent.id.type === T.Identifier ? it.origins.bindings.variableOf(parent.id) : undefined;
        // A variable may be read by what it starts with: `var text = format(text)`.
        if (!variable || followed.has(variable)) return false;
        const reads = variable.references.filter((r) => r.isRead());
        const further = new Set([...followed, variable]);
        return reads.length > 0 && reads.every((r) => feedsRecorder(it, r.identifier, further));
      }
      case T.MemberExpression:
      case T.TemplateLiteral:
      case T.Property:
      case T.ObjectExpression:
      case T.ArrayExpression:
      case T.BinaryExpression:
      case T.UnaryExpression:
      case T.AwaitExpression:
      case T.ConditionalExpression:
      case T.LogicalExpression:
      case T.ChainExpression:
      case T.SpreadElement:
      case T.TSAsExpression:
      case T.TSNonNullExpression:
        if (parent.type === T.ConditionalExpression && parent.test === at) return false;
        at = parent;
        continue;
      default:
        return false;
    }
  }
  return false;
}

/** What a call's text says of where its arguments go. */
export interface Sink {
  /** The names that the callee is spelled with. */
  readonly path: readonly string[];
  /** The call only writes down. */
  readonly isRecorded: boolean;
  /** The call, or the one that gets what it gives, only writes down. */
  readonly records: boolean;
}

function sinkOf(it: Interpreter, node: CallNode): Sink {
  let sink = it.sinks.get(node);
  if (!sink) {
    const path = spelledPath(node.callee);
    const isRecorded =
      (isRecorder(path, it.settings) && !tellsSubscriber(it, node.callee)) ||
      isGivenByRecorder(it, node.callee);
    sink = { path, isRecorded, records: isRecorded || feedsRecorder(it, node) };
    it.sinks.set(node, sink);
  }
  return sink;
}

/** Whether a method is of what an observable gives to the function that it is made of, under whatever name: `new Observable((o) => o.error(e))`. */
function tellsSubscriber({ origins }: Interpreter, callee: TSESTree.Node): boolean {
  const [definition] =
    (callee.type === T.MemberExpression ? origins.bindings.variableOf(callee.object)?.defs : undefined) ?? [];
  const maker = definition?.node.parent;
  return (
    (maker?.type === T.NewExpression || maker?.type === T.CallExpression) &&
    spelledPath(maker.callee).includes('Observable')
  );
}

/** Whether a function is a recorder's, `const { error } = logger`, or what one has given, `const end = histogram.startTimer()`. */
function isGivenByRecorder(it: Interpreter, callee: TSESTree.Node): boolean {
  const variable = it.origins.bindings.variableOf(callee);
  const source = variable?.defs[0]?.node.type === T.VariableDeclarator ? sourceOf(it, variable) : undefined;
  if (!source) return false;
  const path = [...spelledPath(source.node), ...source.path].filter((name) => name !== 'bind');
  const isResult =
    source.node.type === T.CallExpression &&
    source.path.length === 0 &&
    spelledPath(source.node).at(-1) !== 'bind';
  // Of a method that is taken off, the owner has to tell: `const { error } = options` is a callback.
  return isRecorder(isResult ? path : [...path.slice(0, -1), '?'], it.settings);
}

/** Whether what a call gives is used: a logger gives another one, `winston.createLogger()` and `logger.child()`, or nothing that matters. */
function isKeptWhereMade({ parent }: CallNode): boolean {
  return (
    parent.type === T.VariableDeclarator ||
    parent.type === T.PropertyDefinition ||
    parent.type === T.AssignmentExpression ||
    parent.type === T.Property ||
    parent.type === T.MemberExpression
  );
}

/** Who gets an empty list of the program's may put something into it, under another name, and into an object. */
export function givenLists(it: Interpreter, state: State, args: readonly Value[], node: CallNode): State {
  let next = state;
  for (const [index, arg] of args.entries()) {
    const written = node.arguments[index];
    const given =
      arg.kind === 'list' && !arg.many && arg.items.length === 0
        ? anyNumberOf(arg)
        : arg.kind === 'object' && !arg.open
          ? object(arg.text, arg.fields, true, arg.varies)
          : undefined;
    if (!given || written?.type !== T.Identifier) continue;
    const variable = it.origins.bindings.variableOf(written);
    if (variable && next.get(variable)?.key === arg.key) next = next.set(variable, given);
  }
  return next;
}

/** The state after a method of what may be a list was called: what was decided of how many items it has may be past. */
export function resized(it: Interpreter, state: State, owner: Unknown, method: string): State {
  if (!isMutator(method)) return state;
  const next = countsOf(owner).reduce((s, name) => s.withoutFact('assumption', name), state);
  return /^(shift|pop|splice)$/.test(method) ? shortened(it, next, owner) : next;
}

/** Whether a call gives something else each time: it takes the next of something, or is told nothing that it could make it of. */
function readsAnew(name: string, args: readonly Value[], node: TSESTree.Node): boolean {
  if (isTaking(name)) return true;
  if (/^(to[A-Z]|build|create|make|serialize|encode|format)/.test(name)) return false;
  const isRemote = isAwaited(node);
  const isConstant = (value: Value): boolean =>
    value.kind === 'object'
      ? isRemote && [...value.fields.values()].every(isConstant)
      : /^(literal|nil|api|function)$/.test(value.kind);
  return args.every(isConstant) && (isRemote || !/^get[A-Z]/.test(name));
}

/** A handler that has a function called which ends the process, or closes or replaces the producer, has handed its errors on to that. */
export function leftToRemedy(
  it: Interpreter,
  state: State,
  args: readonly Value[],
  node: TSESTree.Node,
): State {
  const isRemedy = (arg: Value): boolean =>
    arg.kind === 'function'
      ? remediesIn(arg.node, it.origins).size > 0
      : arg.kind === 'native' && arg.name === 'process.exit';
  const errors = it.inHand(state);
  return errors.length > 0 && args.some(isRemedy)
    ? abandoned(it, it.tell(heldOpen(state), errors, 'hands-on', node))
    : state;
}

/** A call that cannot be seen into. */
export function opaque(
  it: Interpreter,
  state: State,
  callee: Value,
  args: readonly Value[],
  node: CallNode,
  owner: Value | undefined,
): readonly Outcome[] {
  const sink = sinkOf(it, node);
  // What measures a promise, and is waited for, hands it on.
  const isWrapper = sink.isRecorded && isAwaited(node) && args.some(({ kind }) => kind === 'promise');
  const { path, isRecorded, records } = isWrapper ? { ...sink, isRecorded: false, records: false } : sink;
  const name = path.at(-1) ?? '';
  if (isUnreachable(name)) return [];
  if (asksClientForOwn(it, owner, name, args)) return [valued(state, literal(false))];
  const [work] = args;
  if (work?.kind === 'promise' && isDeadline(name) && args.every((arg) => functionsIn(arg).length === 0))
    return [
      valued(state, work),
      ...(work.fulfilled && isAwaited(node) ? failuresOut(it, state, [], node) : []),
    ];
  if (assertsTruth(path) && args[0] && truthOf(args[0]) === false)
    return [thrown(state, native('Error', args))];
  const ownerText = owner ? textOf(owner) : undefined;
  // What is taken off is not called.
  const functions = /^(off|remove(\w*Listener)?|unsubscribe)$/.test(name)
    ? []
    : args.filter((a): a is FunctionValue => a.kind === 'function');
  // A method that the profile does not know may do anything with what it is called on.
  let next = owner?.kind === 'api' ? escape(it, state, owner) : state;
  if (owner?.kind === 'unknown')
    next = resized(it, name === 'delete' ? evicted(it, next, node) : next, owner, name);
  if (name === 'destroy') next = destroyed(it, next, node.callee);
  if (it.loops.length > 0 && isPutBack(owner, name, args))
    return [valued(requeued(it, next, args), unknown(`@${it.idOf(node)}`))];
  next = leftToRemedy(
    it,
    next,
    it.handling.length > 0 ? [...functions, ...functionsBehind(it.origins, node.callee)] : functions,
    node,
  );
  // What was made of an error does something with it: `await new Failure({ error }).save()`.
  if (!records && isAwaited(node) && owner?.kind === 'unknown' && owner.text.startsWith('new '))
    next = escape(it, next, owner);
  if (!records) {
    if (!(owner && pureMethods.test(name))) it.unseenCalls++;
    pooled(it, state, name, args, node);
    next = afterUnseenCall(it, handedOver(it, next, args, node, owner), owner, path);
  }
  // What a logger gives is nothing, and so is what an AbortController does.
  const isVoid = isRecorded
    ? !isKeptWhereMade(node)
    : ownerText === 'new AbortController()' && name === 'abort';
  if (isVoid && functions.length === 0) return [valued(next, undefinedValue)];
  const holds = args.reduce<readonly string[]>(
    (all, a) =>
      union(all, records || a.kind === 'function' ? [] : holdsOf(a).filter((h) => !h.startsWith('a:'))),
    owner && owner.kind !== 'instance' ? holdsOf(owner).filter((h) => h.startsWith('e:')) : [],
  );
  let varies = args.reduce<readonly string[]>(
    (all, a) => union(all, variesOf(a)),
    owner ? variesOf(owner) : [],
  );
  // What is read anew at each turn is another thing at each turn.
  if (
    (it.turns.length > 0 || isTaking(name) || isAwaited(node)) &&
    readsAnew(name, args, node) &&
    !(owner && /^(map|filter|slice|toString|trim|join|split|replace|digest)$/.test(name))
  )
    varies = union(varies, it.rounds);
  const text = `${ownerText === undefined ? textOf(callee) : `${ownerText}.${name}`}(${args.map(textOf).join()})`;
  const judged = records
    ? []
    : asksText(owner, name)
      ? asksForOwn(it, [owner, ...args])
        ? [owner, ...args].flatMap(errorsIn)
        : textsIn([owner, ...args])
      : union(errorsGiven(it, state, args), judgedIn(callee));
  const result = it.seen.derived(
    unknown(text, varies, holds, judged),
    owner ? `.${name}()` : `${name}()`,
    ...(owner ? [owner] : []),
    ...args,
  );
  if (isRecorded && functions.length === 0) return [valued(next, unknown(text, varies))];
  const formed =
    node.type === T.CallExpression && callee.kind === 'unknown' ? it.origins.producerByForm(node) : undefined;
  if (formed) return [valued(it.created(next, formed, node), formed)];
  const lookedUp = node.type === T.CallExpression ? it.origins.types.lookedUp(node) : undefined;
  if (lookedUp) return [valued(next, changingWith(lookedUp, varies))];
  // Who waits for `get` or `set` asks no Map, but something that can fail.
  const isRemote = functions.length === 0 && isAwaited(node);
  // So does what is called for each item, where it is out of view.
  const callsUnseen = iterators.has(name) && args[0]?.kind === 'unknown';
  const pure = records || (owner !== undefined && !isRemote && !callsUnseen && pureMethods.test(name));
  // That a call out of view throws while a promise is still pending is nothing one can see.
  const fails = pure ? [] : failuresOut(it, next, args, node);
  // What is made of a promise is rejected when the promise is, as far as one can tell.
  const rejected = records
    ? undefined
    : args.find((a): a is PromiseValue => a.kind === 'promise' && !a.fulfilled);
  const isAsked =
    !records &&
    args.some(({ kind }) => kind === 'promise' || kind === 'function') &&
    (isGuard(name) || asksHowItWent(it, node));
  if (isAsked) for (const arg of args) for (const id of workedOn(it, state, arg)) it.askedElsewhere.add(id);
  if (rejected && functions.length === 0)
    return [valued(next, isAsked ? result : promise(false, rejected.value))];
  const [step, options] = args;
  if (
    owner &&
    iterators.has(name) &&
    !waitsForSteps(path, options) &&
    (step?.kind === 'function' || step?.kind === 'member')
  ) {
    return iteratedUnseen(it, next, owner, name, step, args, node);
  }
  // lodash takes the list first.
  if (step && options?.kind === 'function' && /^(_|lodash),(forEach|each)$/.test(path.join()))
    return iteratedUnseen(it, next, step, 'forEach', options, [options], node);
  if (functions.length === 0) return merged([valued(next, result), ...fails]);
  // `once(fn)` names no event: it makes another function.
  const deferred = isLater(name) && !(name === 'once' && args.length === 1);
  if (deferred) for (const fn of functions) it.calledLater.add(fn.node);
  // A function that works on a transaction that is open here is called here; any other is an entry of its own.
  const inline = functions.filter((fn) => touchesOpen(it, next, fn));
  if (inline.length === 0) {
    if (deferred) for (const fn of functions) if (fn.node.async) it.listeners.set(fn.node, node);
    let after = forgotten(it, next, functions);
    for (const fn of functions) handOut(it, next, fn);
    // What a recorder is given a function for is recorded.
    for (const fn of records ? [] : functions)
      for (const h of heldBy(it, next, fn)) if (h.startsWith('e:')) after = surfaced(after, [h.slice(2)]);
    return merged([valued(after, result), ...fails]);
  }
  // Whoever has a function that works on the transaction may end it with that.
  next = forgotten(it, heldOpen(next), functions);
  // Which of several functions is called, and whether one after another, is out of view.
  return merged([...inline.flatMap((fn) => calledUnseen(it, next, fn, node, result, deferred)), ...fails]);
}

/** The errors that whoever gets some values can tell of. */
const errorsGiven = (it: Interpreter, state: State, args: readonly Value[]): readonly string[] => [
  ...new Set(args.flatMap((arg) => [...errorsIn(arg), ...failuresOf(it, state, arg)])),
];

/** Whether what a method is called on may have a producer: an instance, a function that keeps one, or what the file takes one from. */
const mayHaveProducer = ({ origins }: Interpreter, owner: Value | undefined, { callee }: CallNode): boolean =>
  owner?.kind === 'instance' ||
  owner?.kind === 'function' ||
  (callee.type === T.MemberExpression &&
    origins.index.members.some(
      (read) => isSamePlace(read.object, callee.object) && isProducer(origins.valueOf(read)),
    ));

/** Whether a list of which nothing is known gets back what was taken out of it. */
const isPutBack = (list: Value | undefined, method: string, [item]: readonly Value[]): boolean =>
  list?.kind === 'unknown' &&
  item?.kind === 'unknown' &&
  /^(push|unshift)$/.test(method) &&
  ['shift', 'pop', 'splice'].some((taking) =>
    item.text.replace(/^\.{3}/, '').startsWith(`${list.text}.${taking}(`),
  );

const POOLING =
  /^(set|add|push|unshift|put|release|return|giveBack|checkIn|checkin|park|recycle|enqueue|free)/;

/** Sees to a producer that goes back to a pool out of view. One that is told more knows what to do: `release(producer, error)`. */
function pooled(it: Interpreter, state: State, name: string, args: readonly Value[], node: CallNode): void {
  if (!POOLING.test(name) || args.some((arg) => judgedIn(arg).length > 0)) return;
  const last = args.findLast((arg) => truthOf(arg) !== false && arg.kind !== 'unknown');
  if (last) givenBack(it, state, last, node);
}

/** The state in which somebody out of view, who is no logger, has a call's arguments, and has heard what the call says of errors in hand. */
function handedOver(
  it: Interpreter,
  state: State,
  args: readonly Value[],
  node: CallNode,
  owner: Value | undefined,
): State {
  const { path } = sinkOf(it, node);
  const name = path.at(-1) ?? '';
  let next = givenLists(it, changedContexts(state, [owner, ...args]), args, node);
  for (const arg of args) {
    // A pattern, or a text, that is asked keeps nothing.
    if (arg.kind !== 'function' && !asksText(owner, name)) next = escape(it, next, arg);
    // Steps that somebody out of view takes may end the transaction: `series([send, commit], done)`.
    if (arg.kind !== 'function' && functionsIn(arg).some((step) => touchesOpen(it, state, step)))
      next = heldOpen(next);
  }
  // Whoever is to destroy a producer closes it, and so ends its transaction: `pool.destroy(producer)`.
  const isComputed = node.callee.type === T.MemberExpression && node.callee.computed;
  if (args.some(isProducer) && (isForBroken(name) || isComputed)) next = heldWith(next, args);
  // Whoever gets a send's error with its transaction decides whether that goes on.
  if (args.some(({ kind }) => kind === 'api'))
    next = judging(
      next,
      args.flatMap(errorsIn).filter((id) => it.sourceOf(id)?.table?.operation === 'send'),
    );
  if (path.some(isAssertion))
    next = judging(next, [
      ...args.flatMap((arg) => [...errorsIn(arg), ...judgedIn(arg)]),
      // `signal.throwIfAborted()` asks what a handler may have changed.
      ...(args.length === 0 ? dependedOn(it, next, node.callee, unknown(name)) : []),
    ]);
  const errors = it.inHand(next);
  if ((isRenewal(name) && mayHaveProducer(it, owner, node)) || isExit(path)) next = judging(next, errors);
  const wasHeard = errors.filter((id) => next.fact('error', id)?.surfaced);
  if (
    errors.length > 0 &&
    (isRescue(path, it.settings) ||
      isShutdownSignal(it.origins, node.callee) ||
      isRemediedBySubscriber(it.origins, node.callee) ||
      (/^emit(Async)?$/.test(name) &&
        args[0]?.kind === 'literal' &&
        isRemediedOn(it.origins, String(args[0].value))) ||
      (args.some(isMadeError) && errorsGiven(it, state, args).length === 0))
  )
    next = it.tell(next, errors, 'hands-on', node);
  if (isRewind(name) && !isNamed(path, it.settings.surface))
    next = unheardOf(
      next,
      errors.filter((id) => !wasHeard.includes(id)),
    );
  const taken = union(errors, takenErrors(next));
  return taken.length > 0 && repliesFailure(it, next, node, args)
    ? it.tell(next, taken, 'hands-on', node)
    : next;
}

/** A state in which errors are dealt with, although nobody has heard of them. */
const unheardOf = (state: State, errors: readonly string[]): State =>
  errors.reduce((next, id) => {
    const fact = next.fact('error', id);
    return fact?.surfaced === true ? next.withFact(id, { ...fact, unheard: true }) : next;
  }, state);

/** Calls `map` or one of its kin on what is not known, as on a list with items and on one without. */
function iteratedUnseen(
  it: Interpreter,
  state: State,
  owner: Value,
  name: string,
  step: Value,
  args: readonly Value[],
  node: CallNode,
): readonly Outcome[] {
  const through = (from: State, items: ListValue): readonly Outcome[] =>
    iterate(
      it,
      from,
      items,
      step,
      name,
      args,
      node,
      it.seen.derived(
        unknown(`each(${textOf(owner)})`, union(variesOf(owner), [it.idOf(node)]), holdsOf(owner)),
        'each',
        owner,
      ),
    );
  // Nothing of one list is not the same records as nothing of another.
  const ofOwner = (o: Outcome): Outcome =>
    o.value.kind === 'list' ? { ...o, value: { ...o.value, key: `${o.value.key}${textOf(owner)}` } } : o;
  const has = someOrNone(it, state, owner, it.turns.length) ?? { some: state, none: undefined };
  return merged([
    ...(has.some ? through(has.some, list([], true, variesOf(owner))) : []),
    ...(has.none ? through(has.none, list([], false)).map(ofOwner) : []),
  ]);
}

/** Whether a `map` or `forEach` is not a list's, but a stream's or Bluebird's, which waits for what it calls. */
const waitsForSteps = (path: readonly string[], options: Value | undefined): boolean =>
  (options?.kind === 'object' && options.fields.has('concurrency')) ||
  path.some((name) => /^(Readable|createReadStream|[Bb]luebird)$/.test(name));

/** What comes of a function's being called, or not, by code out of view that it was given to. */
function calledUnseen(
  it: Interpreter,
  state: State,
  fn: FunctionValue,
  node: CallNode,
  result: Value,
  deferred: boolean,
): readonly Outcome[] {
  if (!deferred && ((fn.node.async && node.parent.type === T.ExpressionStatement) || isPutOff(it, node))) {
    // A function that is only registered, or wrapped, runs later, if at all, and whoever has it waits for it.
    for (const o of calledBack(it, state, fn, node))
      if (o.value.kind === 'promise' && !o.value.fulfilled)
        it.courses?.told(it, o.state, errorsIn(o.value.value), 'hands-on', node);
    return [valued(state, result)];
  }
  if (deferred) {
    for (const o of calledBack(it, state, fn, node))
      if (o.how === 'value') dropped(it, o.state, o.value, fn.node);
    return [valued(state, result)];
  }
  const called = calledBack(it, state, fn, node).map((o) => {
    if (o.how !== 'value') return o;
    if (isGuard(sinkOf(it, node).path.at(-1) ?? '') || isExpectedToFail(fn.node))
      return valued(escape(it, o.state, o.value), result);
    // Whether the unseen function waits for the promise is its own matter, unless its result is waited for.
    return o.value.kind === 'promise' &&
      node.parent.type !== T.ExpressionStatement &&
      !isQueued(it, node, o.value)
      ? o
      : { ...o, state: settled(o.state, holdsOf(o.value)), value: result };
  });
  // Who waits for what is done with an asynchronous function waits for the function.
  const isDone =
    fn.node.async &&
    isAwaited(node) &&
    called.some((o) => o.how === 'value' && o.value.kind === 'promise' && o.value.fulfilled);
  return isDone ? called : [valued(state, result), ...called];
}

/**
 * Whether a call gives a task to a queue that is waited for as a whole, and not the task: `queue.add(task); await queue.onIdle()`. That
 * waiting does not fail with a task: one that fails counts only where its promise is kept or has a handler.
 */
const isQueued = (it: Interpreter, call: CallNode, task: PromiseValue): boolean =>
  !isAwaited(call) &&
  (task.fulfilled || call.parent.type === T.MemberExpression || call.parent.type === T.VariableDeclarator) &&
  !isOnlyLogged(it, call) &&
  ['onIdle', 'drain', 'drained'].some((name) =>
    it.origins.index.names
      .get(name)
      ?.some(
        ({ parent }) =>
          parent?.type === T.MemberExpression &&
          call.callee.type === T.MemberExpression &&
          isSamePlace(parent.object, call.callee.object) &&
          enclosingFunction(parent) === enclosingFunction(call),
      ),
  );

/** Whether the rejection of a call's promise goes to a handler that only writes it down. */
function isOnlyLogged(it: Interpreter, { parent: method }: CallNode): boolean {
  const chained =
    method.type === T.MemberExpression && memberName(method) === 'catch' ? method.parent : undefined;
  const [handler] = chained?.type === T.CallExpression ? chained.arguments : [];
  if (chained?.type !== T.CallExpression || !handler) return false;
  return (
    isGivenRecorder(spelledPath(handler), it.settings) ||
    !tellsSomebody(it, it.origins.valueOf(handler), chained)
  );
}

/** Whether a call keeps a function for later: on a stack of disposals, or in another function, `const send = throttle(sendNow)`. */
function isPutOff(it: Interpreter, call: CallNode): boolean {
  if (/^(defer|adopt)$/.test(sinkOf(it, call).path.at(-1) ?? '')) return true;
  const variable =
    call.parent.type === T.VariableDeclarator ? it.origins.bindings.variableOf(call.parent.id) : undefined;
  return isCalled(call) || variable?.references.some(({ identifier }) => isCalled(identifier)) === true;
}

/** The transactions that a promise is of, or that a function works on. */
const workedOn = (it: Interpreter, state: State, value: Value): readonly string[] =>
  heldBy(it, state, value).flatMap((hold) => {
    const id = hold.slice(2);
    if (hold.startsWith('a:')) return [id, `tx:${id}`];
    const debt = hold.startsWith('p:') ? state.fact('debt', debtOf(id)) : undefined;
    return debt ? [debt.transaction] : [];
  });

/** How a call out of view fails, where somebody is there to handle it. What has a client's thing may throw an error of the client. */
export function failuresOut(
  it: Interpreter,
  state: State,
  args: readonly Value[],
  node: TSESTree.Node,
): readonly Outcome[] {
  if (!it.isTried) return [];
  const failure = unknown(`own@${it.idOf(node)}`);
  if (args.some((arg) => holdsOf(arg).some((hold) => hold.startsWith('a:'))))
    it.thrownByHolders.add(failure.text);
  const failed = withoutDebts(interrupted(it, state));
  // Who waits for a call in a `try` knows that it can fail; of any other call that is not seen.
  const isExpected = isAwaited(node) && it.handling.length === 0 && enclosingTry(node)?.handler;
  return [thrown(isExpected ? failed : heldOpen(failed), failure)];
}

/** Whether a method calls what it is given later, and takes nothing that it gives. */
export const isLater = (name: string): boolean =>
  /^(on|once|addListener|prependListener|addEventListener|setTimeout|setInterval)$/.test(name);

/** A state in which nothing is known of the variables that functions write which somebody out of view may have called. */
function forgotten(it: Interpreter, state: State, functions: readonly FunctionValue[]): State {
  let next = state;
  for (const fn of functions) {
    for (const { resolved, identifier, from } of it.sourceCode.scopeManager?.acquire(fn.node)?.through ??
      []) {
      if (!resolved || from.variableScope === resolved.scope.variableScope) continue;
      const known = next.get(resolved);
      if (!known) continue;
      if (isWritten(identifier)) {
        if (known.kind === 'literal' || known.kind === 'nil')
          next = next.set(resolved, unknown(`${resolved.name}@${it.idOf(fn.node)}`));
        else next = next.set(resolved, it.origins.writes.changeable(known));
      } else if (it.origins.bindings.isAddedToAt(identifier)) {
        next = next.set(resolved, it.origins.writes.changeable(known));
      }
    }
  }
  return next;
}

/** The state in which the promises that nobody has waited for yet are left behind, and nobody gets their errors. */
export const withoutDebts = (state: State): State =>
  state.factsOf('debt').reduce((s, [id]) => judging(s.withoutFact('debt', id), [id]), state);

/** The errors of the transactions and producers that a value gives away: whoever has these can tell what became of them. */
export const failuresOf = (it: Interpreter, state: State, value: Value): readonly string[] => {
  const things = new Set(holdsOf(value).flatMap((hold) => (hold.startsWith('a:') ? [hold.slice(2)] : [])));
  if (things.size === 0) return [];
  return state.factsOf('error').flatMap(([id]) => {
    const { transaction, producer } = it.sourceOf(id) ?? {};
    return (transaction !== undefined && things.has(transaction)) ||
      (producer !== undefined && things.has(producer))
      ? [id]
      : [];
  });
};

/** A state in which somebody out of view, an assertion of a test for example, judges the rejections of the promises in a value. */
export const judgedBy = (state: State, value: Value): State => judging(state, rejectionsIn(value));

export function judging(state: State, errors: readonly string[]): State {
  let next = state;
  for (const id of errors) {
    const fact = next.fact('error', id);
    if (fact && !fact.judged) next = next.withFact(id, { ...fact, judged: true });
  }
  return next;
}

/** Who is given an error that the handler has made hears of the failure, as who catches one does. */
const isMadeError = (value: Value): boolean =>
  isOwnError(value) || (value.kind === 'unknown' && /^new [\w.]*(Error|Exception)\(/.test(value.text));

/** Whether a function works on a transaction that is open now: it, or a function that it calls, has it or its producer. */
export function touchesOpen(
  it: Interpreter,
  state: State,
  fn: FunctionValue,
  seen = new Set<TSESTree.Node>(),
): boolean {
  const open = transactionsOpen(state);
  if (open.size === 0 || seen.has(fn.node)) return false;
  seen.add(fn.node);
  const scope = it.sourceCode.scopeManager?.acquire(fn.node);
  for (const reference of scope?.through ?? []) {
    if (!reference.resolved) continue;
    const { resolved } = reference;
    const value = fn.captured.get(resolved) ?? state.get(resolved) ?? it.origins.variableValue(resolved);
    if (holdsOf(value).some((h) => open.has(h.slice(2)) || open.has(`tx:${h.slice(2)}`))) return true;
    if (value.kind === 'function' && touchesOpen(it, state, value, seen)) return true;
  }
  return false;
}
