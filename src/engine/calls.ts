/* Resolves a call: to a client, to the settings, to the project's source, to a library model, to a logger, or to unknown code. */
import { returning, type Outcome, type State } from '../domain/state.js';
import { isNullish, libraryNameOf, shapeOf, type Term, type Value } from '../domain/values.js';
import { callClosure, construct } from './closure-calls.js';
import { passesDependency } from './dependencies.js';
import { errorsIn } from './error-flow.js';
import { nameOf } from './keys.js';
import { endPath } from './limits.js';
import { applySurfaceSetting, callLogger, isFormatting, writtenPath } from './logger-calls.js';
import type { Invocation, Machine, Model } from './machine.js';
import { load, outcomesOf, resolveObject } from './objects.js';
import { memberName } from './shapes.js';
import {
  callThrough,
  callUnknown,
  getsTracked,
  isRelevant,
  isTransparent,
  mayReact,
  wasSkipped,
  wrapsOperation,
} from './unknown-calls.js';

function callModel(m: Machine, model: Model, call: Invocation): Outcome[] {
  if (typeof model === 'function') return model(m, call);
  const closure = m.variable(call.state, model.module, model.name);
  // Options and policies are often imported.
  const args = call.args.map((arg) => m.force(call.state, arg));
  return closure ? m.call(closure, { ...call, args }) : endPath(m, call, 'model');
}

const isWorthResolving = (m: Machine, callee: Term, call: Invocation): boolean =>
  (mayReact(m, call) && !wasSkipped(m, callee, call)) || getsTracked(m, call) || passesDependency(m, call);

function callTerm(m: Machine, callee: Term, call: Invocation): Outcome[] {
  const { state, site } = call;
  const byClient = m.host.call(callee, call);
  if (byClient) return byClient;
  const library = libraryNameOf(callee);
  const path = writtenPath(call) ?? pathOfTerm(callee);
  applySurfaceSetting(m, call, path);
  const model = library === undefined ? undefined : m.models.find(library);
  if (model) {
    m.host.resolved(site, callee, 'library');
    return callModel(m, model, call);
  }
  const isLogger =
    m.models.isLogger(path, library) ||
    (!m.models.isSurfacing(path) && m.models.isLogger(pathOfTerm(callee), library));
  // A span or a timer that wraps an operation does more than record.
  if (isLogger && !wrapsOperation(m, call)) return callLogger(m, callee, call);

  const resolved = m.isLazy(callee) && isWorthResolving(m, callee, call) ? m.force(state, callee) : callee;
  if (resolved !== callee)
    return callValue(m, resolved, { ...call, receiver: m.force(state, call.receiver) });
  if (errorsIn(m, state, call.args) !== 0 && isFormatting(m, call)) return callLogger(m, callee, call);
  m.host.resolved(site, callee, library === undefined ? 'unknown' : 'library');

  if (isTransparent(m, call, isLogger)) return callThrough(m, callee, call, isLogger);
  const failures = library === undefined ? m.host.failInSend(call) : [];
  return [...callUnknown(m, callee, call, library === undefined), ...failures];
}

/** The names that spell a function that is passed as a value or called through an alias, as far as its term has them. */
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
      if (isNullish(callee))
        return call.code?.isOptional ? [returning(call.state, callee)] : endPath(m, call, 'nullish');
      return callUnknown(m, callee, call, true);
  }
}

function builtInMethodOfTerm(m: Machine, state: State, receiver: Term, name: string): Model | undefined {
  const library = libraryNameOf(receiver);
  const shape = receiver.shape?.is;
  const isOwnMethod =
    state.heap.get(receiver)?.fields.has(name) === true ||
    (library !== undefined && m.models.find(memberName(library, name)) !== undefined) ||
    (shape === 'client' && shapeOf(m.host.member(state, receiver, name))?.is === 'member');
  if (isOwnMethod) return undefined;
  return m.models.find(`unknown.${name}`) ?? (shape === 'list' ? m.models.find(`list.${name}`) : undefined);
}

/** The built-in method of that name, if the receiver is a built-in object or unknown. */
function builtInMethod(m: Machine, { state, receiver }: Invocation, name: string): Model | undefined {
  if (receiver.kind === 'term') return builtInMethodOfTerm(m, state, receiver, name);
  const kind = receiver.kind === 'object' ? state.get(receiver)?.kind : undefined;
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
  if (isNullish(receiver)) return endPath(m, original, 'nullish');
  const call = receiver === original.receiver ? original : { ...original, receiver };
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
    const next = loaded.state === call.state ? call : { ...call, state: loaded.state };
    return inherited ? callModel(m, inherited, next) : callValue(m, loaded.value, next);
  });
}
