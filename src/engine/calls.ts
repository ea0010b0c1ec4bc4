/* Resolves a call: to a client, to the settings, to the project's source, to a library model, to a logger, or to unknown code. */
import { heapObject } from '../domain/heap.js';
import { holdsTracked } from '../domain/reachability.js';
import { returning, type Outcome, type State } from '../domain/state.js';
import { isNullish, libraryNameOf, shapeOf, type Closure, type Term, type Value } from '../domain/values.js';
import { onlyReaches } from '../ir/uses.js';
import { isModelCode } from '../modules/project.js';
import { allocate } from './collections.js';
import { caughtErrors, errorsIn, setHandler, surface } from './error-flow.js';
import { execute, LONG_FUNCTION } from './execute.js';
import { nameOf } from './keys.js';
import { MAX_CALL_DEPTH, noteLimit } from './limits.js';
import type { Frame, Invocation, Machine, Model } from './machine.js';
import { load, outcomesOf, resolveObject } from './objects.js';
import { runAsync } from './promises.js';
import { summarised } from './summaries.js';
import {
  callThrough,
  callUnknown,
  isRelevant,
  isTransparent,
  LOGGER,
  uninterpreted,
  wasSkipped,
  wrapsOperation,
} from './unknown-calls.js';

/** A function that has nothing to do with transactions is entered for the values that it makes, if it is this small and this shallow. */
const PLAIN = { size: 120, depth: 2, depthInHandler: 4 };

/** Recursion is followed once. That shows what it repeats, and no arithmetic is folded, so that the inner call takes every branch. */
function isRecursive(closure: Closure, { site, frame }: Invocation): boolean {
  let count = 0;
  for (let at: Frame | undefined = frame; at?.parent; at = at.parent) {
    // The cycle that is being followed may pass through a function that is already running.
    const isOnCycle = at.closure.fn !== frame?.closure.fn && at.parent.site.at !== frame?.site.at;
    if (at.closure.fn === closure.fn && at.site.at === site.at)
      count += at.closure === closure && !isOnCycle && !isModelCode(site.at) ? 2 : 1;
  }
  return count >= 2;
}

/** The names that spell the callee, if the project's own code calls it. */
const writtenPath = ({ code, site }: Invocation): readonly string[] | undefined =>
  isModelCode(site.at) ? undefined : code?.path;

/** A function that the settings list under `surface` passes on the errors being handled. */
function applySurfaceSetting(m: Machine, { state, site }: Invocation, path: readonly string[]): void {
  if (!m.models.isSurfacing(path)) return;
  surface(state, caughtErrors(state), site);
  m.events.step(state, caughtErrors(state), 'hands-on', site);
}

function callLogger(m: Machine, callee: Value, call: Invocation): Outcome[] {
  m.host.resolved(call.site, callee, 'logger');

  return [
    returning(call.state, uninterpreted(m, callee, { ...call, args: [] }, 'logged', { shape: LOGGER })),
  ];
}

/** Whether a call only prepares the arguments of a logger, as a function that colours or formats a message does. */
function isFormatting(m: Machine, call: Invocation): boolean {
  const { code, frame } = call;
  return (
    code !== undefined &&
    frame !== undefined &&
    !wrapsOperation(m, call) &&
    onlyReaches(code, frame.closure.fn, ({ path }) => m.models.isLogger(path, undefined))
  );
}

/** Whether a long function of another file need not be executed: nothing is at stake, and analysed alone it has reached no client. */
const isInertImport = (m: Machine, { fn }: Closure, { state, frame, receiver, args }: Invocation): boolean =>
  fn.instructionCount > LONG_FUNCTION &&
  fn.depth === 1 &&
  frame !== undefined &&
  isNullish(receiver) &&
  !state.isBusy &&
  !holdsTracked(m.values, state, args, 'data') &&
  m.isInert(fn);

/** Whether a function of the project is a logger. One from another file is a logger whether or not its module has been loaded. */
function isProjectLogger(m: Machine, { fn }: Closure, call: Invocation, path: readonly string[]): boolean {
  if (m.models.isDeclaredLogger(path)) return true;
  const { at } = call.site;
  const isImported = fn.at.file !== at.file && !isModelCode(at);
  return (
    isImported && !m.project.isRelevant(fn) && !wrapsOperation(m, call) && m.models.isLogger(path, undefined)
  );
}

/** Whether a function that has nothing to do with transactions is executed. In a handler it may classify or report the error. */
function isWorthEntering({ fn }: Closure, state: State, plainDepth: number): boolean {
  if (state.errors.length > 0) return plainDepth <= PLAIN.depthInHandler;
  return plainDepth <= PLAIN.depth && fn.instructionCount <= PLAIN.size && (!fn.isAsync || state.isBusy);
}

/** A function that a library calls with an error as its first argument is that error's handler. */
function markAsHandler(m: Machine, { fn }: Closure, { state, site, args }: Invocation): void {
  const given = args.slice(0, 1).filter((arg) => arg.kind === 'term' || state.get(arg)?.prototype);
  setHandler(state, errorsIn(m, state, given) & caughtErrors(state), site.child(fn.blocks, fn.at));
}

function callClosure(m: Machine, closure: Closure, call: Invocation): Outcome[] {
  const { fn } = closure;
  const { state, site, frame } = call;
  const isModel = isModelCode(fn.at);
  const isNeeded =
    isModel ||
    !frame ||
    fn.kind === 'constructor' ||
    m.project.isRelevant(fn) ||
    holdsTracked(m.values, state, call.args, 'local');
  const plainDepth = isNeeded ? (isModel ? (frame?.plainDepth ?? 0) : 0) : frame.plainDepth + 1;
  const isFailing = state.errors.length > 0;
  if (frame && !isModel) {
    const path = writtenPath(call) ?? [fn.name ?? ''];
    if (isFailing) applySurfaceSetting(m, call, path);
    if (isProjectLogger(m, closure, call, path)) return callLogger(m, closure, call);
  }
  if (!isModel) m.host.resolved(site, closure, 'function');
  if (!isNeeded && wasSkipped(m, closure, call)) return callUnknown(m, closure, call, false);
  if (fn.isGenerator && frame) {
    m.expose(state, m.values.bound(closure, call.receiver, call.args), { kind: 'exported' });
    return callUnknown(m, closure, call, false);
  }
  if (!isNeeded && !isWorthEntering(closure, state, plainDepth))
    return callUnknown(m, closure, call, isFailing);
  if (isInertImport(m, closure, call)) return callUnknown(m, closure, call, false);
  if (!isModel && isRecursive(closure, call))
    return m.project.isRelevant(fn) ? [] : callUnknown(m, closure, call, false);
  if ((frame?.depth ?? 0) >= MAX_CALL_DEPTH) {
    noteLimit(m, 'depth', site, state, fn);
    return callUnknown(m, closure, call, true);
  }
  if (!m.isMuted && !m.previous) m.entered.add(fn);
  m.coverage.called(fn, m.isMuted);
  if (!isModel && isModelCode(site.at)) markAsHandler(m, closure, call);
  const run = (): Outcome[] => summarised(m, closure, call, () => execute(m, closure, call, plainDepth));
  if (fn.isAsync) return runAsync(m, state, site, run);
  const outcomes = run();
  for (const { state: after, value } of outcomes)
    if (after.pending.some(({ promise }) => promise === value))
      after.pending = after.pending.map((one) => (one.promise === value ? { ...one, site } : one));
  return outcomes;
}

function construct(m: Machine, closure: Closure, call: Invocation): Outcome[] {
  const { site } = call;
  return outcomesOf(call.state, load(m, call.state, closure, m.values.constant('prototype'), call)).flatMap(
    ({ state, value: prototype }) => {
      const receiver = allocate(m, state, site, heapObject('record', { prototype }));
      return callClosure(m, closure, { ...call, state, receiver, isNew: false }).map((outcome) =>
        outcome.isThrow || outcome.value.kind === 'object' ? outcome : returning(outcome.state, receiver),
      );
    },
  );
}

function callModel(m: Machine, model: Model, call: Invocation): Outcome[] {
  if (typeof model === 'function') return model(m, call);
  const closure = m.variable(call.state, model.module, model.name);
  // Options and policies are often imported.
  const args = call.args.map((arg) => m.force(call.state, arg));
  return closure ? m.call(closure, { ...call, args }) : [];
}

function callTerm(m: Machine, callee: Term, call: Invocation): Outcome[] {
  const { state, site } = call;
  const byClient = m.host.call(callee, call);
  if (byClient) return byClient;
  const library = libraryNameOf(callee);
  const path = writtenPath(call) ?? pathOfTerm(callee);
  applySurfaceSetting(m, call, path);
  const model = library === undefined ? undefined : m.models.find(library);
  const isLogger = !model && m.models.isLogger(path, library);
  // A span or a timer that wraps an operation does more than record.
  if (isLogger && !wrapsOperation(m, call)) return callLogger(m, callee, call);
  const isFailing = state.errors.length > 0;
  const resolved =
    !model &&
    ((isFailing && !wasSkipped(m, callee, call)) || holdsTracked(m.values, state, call.args, 'local'))
      ? m.force(state, callee)
      : callee;
  if (resolved !== callee)
    return callValue(m, resolved, { ...call, receiver: m.force(state, call.receiver) });
  if (!model && errorsIn(m, state, call.args) !== 0 && isFormatting(m, call))
    return callLogger(m, callee, call);
  m.host.resolved(site, callee, library === undefined ? 'unknown' : 'library');

  if (model) return callModel(m, model, call);
  return isTransparent(m, call, isLogger)
    ? callThrough(m, callee, call, isLogger)
    : callUnknown(m, callee, call, library === undefined);
}

/** The names that spell a function that is passed as a value, as far as its term has them. */
function pathOfTerm(term: Value | undefined): readonly string[] {
  if (term?.kind !== 'term') return [];
  if (term.op === 'typed') return pathOfTerm(term.args[0]);
  if (term.op === 'field') return [...pathOfTerm(term.args[0]), term.name];
  if (term.op === 'this') return [term.op];
  return [term.op === 'import' || term.op === 'parameter' || term.op === 'global' ? term.name : ''];
}

export function callValue(m: Machine, callee: Value, call: Invocation): Outcome[] {
  switch (callee.kind) {
    case 'closure':
      return call.isNew ? construct(m, callee, call) : callClosure(m, callee, call);
    case 'bound':
      return callValue(m, callee.target, {
        ...call,
        code: undefined,
        receiver: callee.receiver,
        args: [...callee.args, ...call.args],
      });
    case 'term':
      return callTerm(m, callee, call);
    default:
      if (isNullish(callee)) return call.code?.isOptional ? [returning(call.state, callee)] : [];
      return callUnknown(m, callee, call, true);
  }
}

/** Whether a built-in method of that name applies: the receiver is a built-in object, or unknown. */
function builtInMethod(m: Machine, { state, receiver }: Invocation, name: string): Model | undefined {
  const kind = receiver.kind === 'object' ? state.get(receiver)?.kind : undefined;
  if (receiver.kind === 'term') {
    const library = libraryNameOf(receiver);
    const shape = receiver.shape?.is;
    if (
      state.heap.get(receiver)?.fields.has(name) === true ||
      (library !== undefined && m.models.find(`${library}${library.endsWith(':') ? '' : '.'}${name}`))
    )
      return undefined;
    if (shape === 'client' && shapeOf(m.host.member(state, receiver, name))?.is === 'member')
      return undefined;
    return m.models.find(`unknown.${name}`) ?? (shape === 'list' ? m.models.find(`list.${name}`) : undefined);
  }
  if (kind === 'list' || kind === 'map')
    return m.models.find(`${kind}.${name}`) ?? m.models.find(`unknown.${name}`) ?? m.models.find('pure');
  if (kind === 'record') return undefined;
  if (receiver.kind === 'closure' && name !== 'call' && name !== 'apply' && name !== 'bind') return undefined;
  return (
    m.models.find(`unknown.${name}`) ?? (receiver.kind === 'constant' ? m.models.find('pure') : undefined)
  );
}

export function callMethod(m: Machine, key: Value, original: Invocation): Outcome[] {
  const receiver = resolveObject(m, original.state, original.receiver);
  if (isNullish(receiver)) return [];
  const call = { ...original, receiver };
  const name = nameOf(key);
  const model = builtInMethod(m, call, name);
  if (model) {
    m.host.resolved(call.site, m.values.library(`.${name}`), 'library');
    return callModel(m, model, { ...call, method: name });
  }
  return outcomesOf(call.state, load(m, call.state, receiver, key, call)).flatMap((loaded) => {
    if (loaded.isThrow) return [loaded];
    // A method that the object is not known to have is inherited from a built-in class, or from one that is unknown.
    const inherited =
      loaded.value.kind === 'term' && receiver.kind === 'object' && !isRelevant(m, loaded.value)
        ? m.models.find(`inherited.${name}`)
        : undefined;
    const next = { ...call, state: loaded.state };
    return inherited ? callModel(m, inherited, next) : callValue(m, loaded.value, next);
  });
}
