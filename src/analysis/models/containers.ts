/*
 * The APIs of awilix (lib/container.js, lib/resolvers.js), tsyringe (dependency-container.js) and inversify
 * (container/container.js, syntax/). A call that registers something is still a call of unknown code, whose
 * result stands for the registration in the calls chained to it.
 */
import { Status } from '../domain/errors.ts';
import { returning } from '../domain/state.ts';
import { libraryNameOf, constantTextOf, type Value } from '../domain/values.ts';
import { caughtErrors, mark } from '../engine/errors/error-flow.ts';
import type { Invocation, Interpreter, Native } from '../engine/interpreter.ts';
import { callUnknown } from '../engine/calls/unknown-calls.ts';
import { decoratedClasses, registerService, resolve, scopeCache, type Service } from './services.ts';
import { runState } from '../engine/run-state.ts';

/** Returns the value of the call. If it returns undefined, the value is `result`, an unknown one. */
type Method = (interpreter: Interpreter, call: Invocation, result: Value) => Value | undefined;

/** The resolvers of awilix and the bindings of inversify. A container has one too, for its defaults. */
const draftsOf = runState(() => new Map<Value, Service>());

const DEFAULTS: Service = { kind: 'class', target: undefined, lifetime: 'transient', injection: 'declared' };

/** The names of methods and of the members of enums, in lower case. */
const OPTIONS = new Map<string | undefined, Partial<Service>>([
  ['singleton', { lifetime: 'singleton' }],
  ['scoped', { lifetime: 'scoped' }],
  ['transient', { lifetime: 'transient' }],
  ['classic', { injection: 'classic' }],
  ['proxy', { injection: 'proxy' }],
]);

/** What a value such as `Lifetime.SINGLETON` or `'singleton'` sets. Any other makes the lifetime unknown. */
const optionOf = (value: Value | undefined): Partial<Service> =>
  OPTIONS.get((constantTextOf(value) ?? libraryNameOf(value)?.split('.').at(-1))?.toLowerCase()) ?? {
    lifetime: undefined,
  };

function optionsIn({ state, args }: Invocation, index: number): Partial<Service> {
  const { fields, isOpen } = (args[index] && state.get(args[index])) ?? {};
  if (!fields) return args[index] ? { lifetime: undefined } : {};
  const given = ['lifetime', 'lifecycle', 'defaultScope', 'injectionMode'].flatMap(
    (key) => fields.get(key) ?? [],
  );
  const options = given.reduce((all, value) => ({ ...all, ...optionOf(value) }), {});
  return isOpen ? { ...options, lifetime: undefined } : options;
}

/** A method that creates a draft of a service, which later calls configure and register. */
const drafting =
  (partsOf: (call: Invocation, container: Service | undefined) => Partial<Service>): Method =>
  (interpreter, call, result) => {
    draftsOf(interpreter).set(result, {
      ...DEFAULTS,
      ...partsOf(call, draftsOf(interpreter).get(call.receiver)),
    });
    return result;
  };

const resolver = (kind: Service['kind']): Method =>
  drafting((call) => ({ kind, target: call.args[0], injection: undefined, ...optionsIn(call, 1) }));

/** A method of awilix's resolver, which gives a changed copy. Without `parts`, its argument says what. */
const configuring = (parts?: Partial<Service>): Method =>
  drafting(({ args }, draft) => {
    const changed = parts ?? optionOf(args[0]);
    return { ...draft, ...changed, ...('lifetime' in changed && { isFinal: true }) };
  });

/** A method that sets the scope of inversify's binding, in place. */
const scoping =
  (lifetime: Service['lifetime']): Method =>
  (interpreter, { receiver }) => {
    Object.assign(draftsOf(interpreter).get(receiver) ?? {}, { lifetime, isFinal: true });
    return receiver;
  };

/** inversify's `bind(token).to(target)` and the like. Before that call, the draft's target is the token. */
const binding =
  (kind: Service['kind']): Method =>
  (interpreter, { state, receiver, args, code }, result) => {
    const draft = draftsOf(interpreter).get(receiver);
    if (!draft?.target) return undefined;
    const service = { ...draft, kind, target: args[0] ?? draft.target };
    // Code that keeps the binding or passes it on may give it another scope.
    if (service.lifetime === 'transient' && !code?.isDiscarded) service.lifetime = undefined;
    // An alias keeps no instance of its own.
    if (kind === 'alias') service.lifetime = 'transient';
    draftsOf(interpreter).set(result, service);
    registerService(interpreter, state, draft.target, service);
    return result;
  };

const bind = drafting(({ args, receiver }, container) => ({
  target: args[0],
  container: receiver,
  lifetime: container?.lifetime,
}));

const PROVIDERS = { useClass: 'class', useFactory: 'factory', useValue: 'value', useToken: 'alias' } as const;

/** tsyringe's `register(token, provider)` and its short forms. */
const providing =
  (parts: Partial<Service>): Method =>
  (interpreter, call) => {
    const [token = interpreter.values.undefined, given = token] = call.args;
    const service = {
      ...DEFAULTS,
      isFinal: true,
      target: given,
      container: call.receiver,
      ...optionsIn(call, 2),
      ...parts,
    };
    for (const [key, kind] of Object.entries(PROVIDERS)) {
      const target = call.state.get(given)?.fields.get(key);
      if (target) Object.assign(service, { kind, target });
    }
    registerService(interpreter, call.state, token, service);
    return call.receiver;
  };

/** awilix's `register(name, resolver)` and `register({ name: resolver })`. */
const registerResolvers: Method = (interpreter, { state, receiver, args: [first = receiver, second] }) => {
  const { values } = interpreter;
  const named = Array.from(
    state.get(first)?.fields ?? [],
    ([key, registered]) => [values.constant(key), registered] as const,
  );
  for (const [token, registered] of second ? [[first, second] as const] : named) {
    const draft = draftsOf(interpreter).get(registered) ?? DEFAULTS;
    registerService(interpreter, state, token, {
      ...draft,
      injection: draft.injection ?? draftsOf(interpreter).get(receiver)?.injection,
    });
  }
  return receiver;
};

/** A container that drops its instances runs their disposers, and makes new ones when it is asked again. */
const dispose: Method = (_, { state }) => {
  mark(state, caughtErrors(state), Status.ClosedOrReplaced);
  return undefined;
};

const METHODS: Readonly<Record<string, Method | 'resolves' | undefined>> = {
  'awilix createContainer': drafting((call) => ({ injection: 'proxy', ...optionsIn(call, 0) })),
  'awilix createScope': (interpreter, { state, receiver }) => {
    state.remove([scopeCache(interpreter)]);
    return receiver;
  },
  'awilix asClass': resolver('class'),
  'awilix asFunction': resolver('factory'),
  'awilix asValue': resolver('value'),
  'awilix aliasTo': resolver('alias'),
  ...Object.fromEntries(Array.from(OPTIONS, ([name = '', parts]) => [`awilix ${name}`, configuring(parts)])),
  'awilix setLifetime': configuring(),
  'awilix disposer': configuring({}),
  'awilix register': registerResolvers,
  'awilix dispose': dispose,
  'awilix resolve': 'resolves',
  'tsyringe register': providing({}),
  'tsyringe registerSingleton': providing({ lifetime: 'singleton' }),
  'tsyringe registerInstance': providing({ kind: 'value' }),
  'tsyringe dispose': dispose,
  'tsyringe clearInstances': dispose,
  'tsyringe resolve': 'resolves',
  'inversify Container': drafting((call) => optionsIn(call, 0)),
  // Its callback gets `bind`, or since version 7 an object that has it. The library's name serves as both.
  'inversify ContainerModule': (interpreter, call) => {
    const args = [interpreter.values.library('inversify:bind')];
    if (call.args[0]) {
      interpreter.call(call.args[0], {
        ...call,
        state: call.state.fork(),
        frame: undefined,
        isNew: false,
        args,
      });
    }
    return undefined;
  },
  'inversify decorate': (interpreter, { state, args: [, target] }) => {
    if (target) decoratedClasses(interpreter).add(interpreter.force(state, target));
    return undefined;
  },
  'inversify bind': bind,
  'inversify rebind': bind,
  'inversify to': binding('class'),
  'inversify toSelf': binding('class'),
  'inversify toDynamicValue': binding('factory'),
  'inversify toConstantValue': binding('value'),
  'inversify toService': binding('alias'),
  'inversify inSingletonScope': scoping('singleton'),
  'inversify inTransientScope': scoping('transient'),
  'inversify inRequestScope': scoping(undefined),
  'inversify unbindAll': dispose,
  'inversify unbindAllAsync': dispose,
  'inversify get': 'resolves',
  'inversify getAsync': 'resolves',
  'typedi get': 'resolves',
  '@nestjs/core close': dispose,
  '@nestjs/core get': 'resolves',
};

export function findContainerMethod(name: string): Native | undefined {
  const [, library, member] =
    /^(awilix|tsyringe|inversify|typedi|@nestjs\/core):(?:.*\.)?(\w+)$/.exec(name) ?? [];
  const method = library === undefined ? undefined : METHODS[`${library} ${member ?? ''}`];
  if (!method) return undefined;
  return (interpreter, call) => {
    const { state, site, receiver } = call;
    const [token] = call.args;
    if (method === 'resolves') {
      const instance = token && resolve(interpreter, state, token, site);
      // An unknown service is code of the project, and may be the recovery from an error.
      return instance
        ? [returning(state, instance)]
        : callUnknown(interpreter, interpreter.values.field(receiver, 'resolve'), call, true);
    }
    const result = interpreter.values.term('result', [], {
      site,
      shape: { is: 'library', name: `${name}()` },
    });
    const value = method(interpreter, call, result) ?? result;
    return callUnknown(interpreter, interpreter.values.library(name), { ...call, isInTry: false }, true).map(
      (outcome) => ({
        ...outcome,
        value,
      }),
    );
  };
}
