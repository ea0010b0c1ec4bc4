/*
 * What the dependency injection containers have in common: services are registered under tokens, and made on
 * first use. All containers of a run share one registry, so a token that is registered in two ways is
 * unknown.
 */
import { heapObject } from '../domain/heap.ts';
import { entrySiteOf, Site } from '../domain/sites.ts';
import { State } from '../domain/state.ts';
import {
  libraryNameOf,
  nameIn,
  ownersOf,
  constantTextOf,
  type Closure,
  type Value,
} from '../domain/values.ts';
import { allocate } from '../engine/collections/collections.ts';
import { transactingMembersOf } from '../engine/entry-points/dependencies.ts';
import { runForValues } from '../engine/entry-points/invoke.ts';
import { isComputed, nameOf } from '../engine/objects/keys.ts';
import { isAfterFailure, outerCall, type Interpreter } from '../engine/interpreter.ts';
import { classOfShape, patch } from '../engine/objects/objects.ts';
import { resolveType } from '../engine/objects/shapes.ts';
import { publish } from '../engine/shared-state.ts';
import { injectedField } from '../ir/instructions.ts';
import { instructionsOf } from '../ir/uses.ts';
import { reachableFrom } from '../../support/work-list.ts';
import { runState } from '../engine/run-state.ts';

export interface Service {
  kind: 'class' | 'factory' | 'value' | 'alias';
  /** Undefined if the service is unknown. */
  target: Value | undefined;
  /** Undefined if it is not known. One instance then stands for all, until something fails. */
  lifetime: 'singleton' | 'scoped' | 'transient' | undefined;
  /** Whether the lifetime holds whatever the class or factory itself declares. */
  isFinal?: boolean;
  /** The later registrations of the same token and target. */
  repeats?: Service[];
  /**
   * How it gets its dependencies: in one object, by the names of its parameters, or by their decorators and
   * types.
   */
  injection: 'proxy' | 'classic' | 'declared' | undefined;
  /** What a factory gets, to resolve its dependencies with. */
  container?: Value;
  instance?: Value;
  isResolving?: boolean;
}

export const servicesOf = runState(() => new Map<string, Service>());

/** The value whose fields hold the scoped instances of a path. */
export const scopeCache = (interpreter: Interpreter): Value => interpreter.values.library('scope');

/** The classes that a call has decorated. */
export const decoratedClasses = runState(() => new Set<Value>());

/** `Symbol.for('Orders')` has the key of its text, so that a file which names it can be found. */
function registryKeyOf(token: Value): string {
  const isSymbol = token.kind === 'term' && nameIn(token, 'built-in') === 'Symbol.for';
  return nameOf((isSymbol ? token.args.at(-1) : undefined) ?? token);
}

export function registerService(
  interpreter: Interpreter,
  state: State,
  token: Value,
  service: Service,
): void {
  const key = registryKeyOf(interpreter.force(state, token));
  const known = servicesOf(interpreter).get(key);
  if (service.target && !state.hasTransactionOrError) publish(interpreter, state, [service.target]);
  // A registration that holds only on this path, or that conflicts with another, makes the service unknown.
  if (state.hasTransactionOrError || (known && known.target !== service.target)) {
    servicesOf(interpreter).set(key, { ...service, target: undefined });
  } else if (known) {
    (known.repeats ??= []).push(service);
  } else {
    servicesOf(interpreter).set(key, service);
  }
  interpreter.attached.set(key, (owner, path, site) =>
    libraryNameOf(owner)?.endsWith('cradle') ? resolve(interpreter, path, token, site) : undefined,
  );
}

/** The class that a parameter's type stands for. */
function declaredClass(
  interpreter: Interpreter,
  state: State,
  { fn }: Closure,
  index: number,
): Value | undefined {
  const type = instructionsOf([fn], 'hasType').find(({ from }) => from === fn.parameters[index])?.type;
  const module = interpreter.project.moduleOf(fn.at.file);
  const shape = type && module && resolveType(interpreter, module, type);
  return shape?.is === 'instance' ? classOfShape(interpreter, state, shape) : undefined;
}

function argumentsFor(
  interpreter: Interpreter,
  state: State,
  { kind, container, injection = 'proxy' }: Service,
  target: Closure,
  site: Site,
): Value[] {
  const { values } = interpreter;
  const { names, parameterNames } = target.fn;
  if (injection === 'proxy') {
    // The services whose names the function mentions are resolved now, so that the call is seen to pass them.
    // Any other is resolved when it is read, through the cradle that is spread into the argument.
    const fields = new Map<string, Value>([['[...base]', values.library('awilix:cradle')]]);
    for (const name of names) {
      const dependency = resolve(interpreter, state, values.constant(name), site);
      if (dependency) fields.set(name, dependency);
    }
    return [
      allocate(
        interpreter,
        state,
        site.child(names, site.at),
        heapObject('record', { fields, isOpen: true }),
      ),
    ];
  }
  if (injection === 'declared' && kind === 'factory') return [container ?? values.term('unknown')];
  return parameterNames.map((name = '', index) => {
    const token =
      injection === 'classic'
        ? values.constant(name)
        : (state.get(target)?.fields.get(injectedField(index)) ??
          declaredClass(interpreter, state, target, index));
    return (
      (token && resolve(interpreter, state, token, site)) ??
      values.term('parameter', [values.term('arguments', [], { site })], { name })
    );
  });
}

/** Calls a service's constructor or factory, and continues `state` with its first result. */
function make(
  interpreter: Interpreter,
  state: State,
  service: Service,
  target: Closure,
  site: Site,
): Value | undefined {
  service.isResolving = true;
  const args = argumentsFor(interpreter, state, service, target, site);
  const call = {
    ...outerCall(interpreter, state.fork(), site, args),
    rest: interpreter.values.term('arguments', [], { site }),
    isNew: service.kind === 'class',
    isInjection: true,
  };
  const made = runForValues(interpreter, () => interpreter.call(target, call)).find(
    ({ isThrow }) => !isThrow,
  );
  service.isResolving = false;
  if (!made) return undefined;
  state.replaceHeap(new Map(made.state.heap));
  // A lifecycle hook may connect a producer that the service has created, so its set-up stage is unknown.
  state.sessions = made.state.sessions.map((session) =>
    state.sessions.includes(session) ? session : { ...session, setup: undefined },
  );
  state.errors = made.state.errors;
  return made.value;
}

const isDeclaredSingleton = ({ fn }: Closure): boolean =>
  fn.decorators.some(({ specifier, name }) => specifier === 'tsyringe' && name === 'singleton');

/** The classes that are resolved without a known registration. Each is its own token. */
const implicitServices = runState(() => new Map<Value, Service>());

function serviceOfClass(interpreter: Interpreter, target: Closure): Service {
  const lifetime = isDeclaredSingleton(target) ? 'singleton' : undefined;
  const service = implicitServices(interpreter).get(target) ?? {
    kind: 'class',
    target,
    lifetime,
    isFinal: true,
    injection: 'declared',
  };
  implicitServices(interpreter).set(target, service);
  return service;
}

/**
 * Whether a class or a factory may declare a lifetime itself: with a decorator, or under a symbol such as
 * awilix's `RESOLVER`.
 */
function mayDeclareLifetime(interpreter: Interpreter, state: State, target: Closure): boolean {
  const withBases = reachableFrom<Value>([target], (derived) => {
    const base = state.get(derived)?.prototype;
    return base ? [interpreter.force(state, base)] : [];
  });
  const keys = [...withBases]
    .flatMap((value) => [state.get(value), state.heap.get(value)])
    .flatMap((object) => [...(object?.fields.keys() ?? [])]);
  return (
    keys.some(isComputed) ||
    decoratedClasses(interpreter).has(target) ||
    target.fn.decorators.some(({ name, argumentPaths }) => name !== 'injectable' || argumentPaths.length > 0)
  );
}

function lifetimeOf(
  interpreter: Interpreter,
  state: State,
  service: Service,
  target: Closure,
): Service['lifetime'] {
  const { lifetime, isFinal, repeats = [] } = service;
  if (repeats.some((other) => other.lifetime !== lifetime)) return undefined;
  return !isFinal && mayDeclareLifetime(interpreter, state, target) ? undefined : lifetime;
}

function resolveAlias(
  interpreter: Interpreter,
  state: State,
  alias: Service,
  target: Value,
  from: Site,
): Value | undefined {
  // An alias with a lifetime of its own caches what it has resolved, which is not modelled.
  if (alias.lifetime !== 'transient') return undefined;
  const isAliasOfAlias = servicesOf(interpreter).get(registryKeyOf(target))?.kind === 'alias';
  return isAliasOfAlias ? undefined : resolve(interpreter, state, target, from);
}

/** The one instance of a service. It is made without this path's transactions and errors, and then shared. */
function sharedInstanceOf(
  interpreter: Interpreter,
  state: State,
  service: Service,
  target: Closure,
): Value | undefined {
  const clean = state.fork();
  clean.sessions = [];
  clean.errors = [];
  const { at } = target.fn;
  const instance =
    service.instance ?? make(interpreter, clean, service, target, new Site(at).child(service, at));
  if (instance && !service.instance) {
    service.instance = instance;
    publish(interpreter, clean, [instance]);
  }
  return instance;
}

/** The value of a token; undefined if it is not known. */
export function resolve(
  interpreter: Interpreter,
  state: State,
  written: Value,
  from: Site,
): Value | undefined {
  const token = interpreter.force(state, written);
  const service =
    servicesOf(interpreter).get(registryKeyOf(token)) ??
    (token.kind === 'closure' ? serviceOfClass(interpreter, token) : undefined);
  if (!service?.target || service.isResolving || --interpreter.stepsLeft <= 0) return undefined;

  const { kind } = service;
  const target = interpreter.force(state, service.target);
  if (kind === 'value') return target;
  if (kind === 'alias') return resolveAlias(interpreter, state, service, target, from);
  if (target.kind !== 'closure') return undefined;

  const lifetime = lifetimeOf(interpreter, state, service, target);
  // Without a known lifetime, the service may be the old instance or a new one after a failure.
  if (!lifetime && isAfterFailure(interpreter, state)) return undefined;
  const site = from.child(service, from.at);
  if (lifetime === 'transient') return make(interpreter, state, service, target, site);
  if (lifetime === 'scoped') {
    const key = `${entrySiteOf(site).id} ${registryKeyOf(token)}`;
    const instance =
      state.heap.get(scopeCache(interpreter))?.fields.get(key) ??
      make(interpreter, state, service, target, site);
    if (instance) patch(state, scopeCache(interpreter), key, instance);
    return instance;
  }
  return sharedInstanceOf(interpreter, state, service, target);
}

/** The one instance that a value with the type of a class stands for, under whatever token. */
export function singletonOf(interpreter: Interpreter, constructor: Closure): Value | undefined {
  const [key, service] =
    [...servicesOf(interpreter)].find(([, { kind, target }]) => kind === 'class' && target === constructor) ??
    [];
  const isRegistered = service?.lifetime === 'singleton';
  return isRegistered || isDeclaredSingleton(constructor)
    ? resolve(
        interpreter,
        new State(interpreter.shared),
        isRegistered ? interpreter.values.constant(key) : constructor,
        new Site(constructor.fn.at),
      )
    : undefined;
}

/** Makes the services that the linted file names or defines, to learn which of them lead to a transaction. */
export function resolveServices(interpreter: Interpreter): void {
  const { file, main, exports, functions } = interpreter.project.linted;
  if (servicesOf(interpreter).size === 0) return;

  // The constant first arguments of all calls, such as `'orders'` in `container.resolve('orders')`.
  const texts = instructionsOf(functions, 'call').map(
    ({ args: [first] }) => typeof first?.value === 'object' && first.value.constant,
  );
  const isOwn = (part: Value): boolean =>
    part.kind === 'closure'
      ? part.fn.at.file === file
      : constantTextOf(part) === file || exports.has(nameIn(part, 'field') ?? '');
  for (const [key, { target }] of servicesOf(interpreter)) {
    if (!main.names.has(key) && !texts.includes(key) && !ownersOf(target).some(isOwn)) continue;
    const state = new State(interpreter.shared);
    const instance = resolve(interpreter, state, interpreter.values.constant(key), new Site(main.at));
    const members = instance && transactingMembersOf(interpreter, state, instance);
    if (members) interpreter.project.receive(file, [key, ...members]);
  }
}
