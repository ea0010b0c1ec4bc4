/*
 * The engine runs only the error handlers that are registered on a route's own application. This file looks for the others, such as a NestJS
 * filter or a handler in the file that mounts a router, and judges them by their calls and assignments. Each is assumed to cover every route.
 */
import { oncePer } from '../../../support/memoize.js';
import { has, Status, type ErrorRecord } from '../../domain/errors.js';
import { contains } from '../../domain/sites.js';
import type { Entry, Machine } from '../../engine/machine.js';
import { functionsAround } from '../../engine/middleware.js';
import type { Call, IrFunction, IrModule, Location } from '../../ir/instructions.js';
import { instructionsOf } from '../../ir/uses.js';
import { BEGIN_METHODS, CREATE_METHODS, relevanceOf, SEND_METHODS } from '../../selection/relevance.js';

/** The calls that may stop the process or the server, directly or through a listener. */
const STOPPING: ReadonlySet<string> = new Set([
  'exit',
  'kill',
  'abort',
  'close',
  'stop',
  'disconnect',
  'emit',
]);

/** The options of a Fastify route that take an error handler. */
const ROUTE_OPTIONS: readonly unknown[] = ['errorHandler', 'onError'];

/** The methods of NestJS's filters and interceptors. */
const NEST_METHODS: readonly unknown[] = ['catch', 'intercept'];

interface Code {
  readonly module: IrModule;
  readonly fn: IrFunction;
}

const nameOf = ({ path }: Call): string => path.at(-1) ?? '';

/** Express passes errors to middleware with four parameters. Koa's middleware has two, and catches them. */
const isErrorMiddleware = ({ fn }: Code): boolean =>
  fn.parameters.length === 4 || (fn.parameters.length === 2 && instructionsOf([fn], 'catch').length > 0);

function registersErrorHandler(call: Call, { imports }: IrModule): boolean {
  const first = call.args[0]?.value;
  const event = typeof first === 'object' ? first.constant : undefined;
  switch (nameOf(call)) {
    case 'setErrorHandler':
    case 'onError':
      return call.isMethod;
    case 'addHook':
      return event === 'onError';
    case 'on':
      return event === 'error' && [...imports.values()].some(({ specifier }) => specifier === 'koa');
    default:
      return false;
  }
}

/** The variables and imports that a part of a function reads, by their local names. */
function variablesWithin({ module, fn }: Code, range: Location): string[] {
  const isInRange = ({ at }: { readonly at: Location }): boolean => contains(range, at);
  const imports = instructionsOf([fn], 'import').filter(isInRange);
  return [
    ...instructionsOf([fn], 'read')
      .filter(isInRange)
      .map(({ variable }) => variable.name),
    ...[...module.imports].flatMap(([local, { specifier, name }]) =>
      imports.some((one) => one.specifier === specifier && one.name === name) ? local : [],
    ),
  ];
}

const publishingFunctionsOf = oncePer((module: IrModule) => relevanceOf(module, BEGIN_METHODS).functions);

/** The functions to which a name may refer. Those that publish are left out, so that `response.send()` is not taken for the publisher's `send()`. */
function functionsNamed({ project }: Machine, from: IrModule, local: string): Code[] {
  const imported = from.imports.get(local)?.name;
  const name = imported === undefined || imported === 'default' ? local : imported;
  if (SEND_METHODS.includes(name)) return [];
  return [from, ...project.importsMentioning(from, name)].flatMap((module) =>
    module.functions
      .filter((fn) => fn.name === name && !publishingFunctionsOf(module).has(fn))
      .map((fn) => ({ module, fn })),
  );
}

/** The calls and the route options with which a function registers error handlers. */
const registrationsIn = ({ module, fn }: Code): Location[] =>
  [
    ...instructionsOf([fn], 'call').filter((call) => registersErrorHandler(call, module)),
    ...instructionsOf([fn], 'object').filter(({ properties }) =>
      properties.some(({ key }) => typeof key === 'object' && ROUTE_OPTIONS.includes(key.constant)),
    ),
  ].map(({ at }) => at);

/** The functions that are written or mentioned in a part of a function. The `handler` of route options is the route itself. */
function functionsWithin(m: Machine, owner: Code, at: Location): Code[] {
  const { module } = owner;
  const written = module.functions.filter(
    (fn) => fn.parent === owner.fn && contains(at, fn.at) && fn.name !== 'handler',
  );
  return [
    ...written.map((fn) => ({ module, fn })),
    ...variablesWithin(owner, at).flatMap((name) => functionsNamed(m, module, name)),
  ];
}

/** A function and those directly inside it, one of which a factory returns in `app.use(createHandler())`. */
const withInnerFunctions = ({ module, fn: outer }: Code): Code[] =>
  module.functions.filter((fn) => fn === outer || fn.parent === outer).map((fn) => ({ module, fn }));

const errorHandlersIn = (m: Machine, module: IrModule): Code[] =>
  module.functions.flatMap((fn) => {
    const owner = { module, fn };
    const middleware = instructionsOf([fn], 'call')
      .filter((call) => nameOf(call) === 'use')
      .flatMap(({ at }) => functionsWithin(m, owner, at).flatMap(withInnerFunctions));
    return [
      ...(NEST_METHODS.includes(fn.name) ? [owner] : []),
      ...middleware.filter(isErrorMiddleware),
      ...registrationsIn(owner).flatMap((at) => functionsWithin(m, owner, at)),
    ];
  });

/** Whether a function assigns an outer variable or a field, in a module that creates a producer or begins transactions. */
function mayReplaceProducer({ module, fn }: Code): boolean {
  const hasProducer =
    publishingFunctionsOf(module).size > 0 ||
    instructionsOf(module.functions, 'call').some((call) => CREATE_METHODS.includes(nameOf(call)));
  const assigns =
    instructionsOf([fn], 'write').some(({ variable }) => variable.depth < fn.depth) ||
    instructionsOf([fn], 'store').length > 0;
  return hasProducer && assigns;
}

/** Whether a handler, or a function that it calls, may stop the program or replace a producer. */
function mayRecover(m: Machine, handler: Code): boolean {
  const reached = new Map([[handler.fn, handler.module]]);
  for (const [fn, module] of reached) {
    const called = instructionsOf(
      module.functions.filter(({ at }) => contains(fn.at, at)),
      'call',
    ).map(nameOf);
    if (called.some((name) => STOPPING.has(name)) || mayReplaceProducer({ module, fn })) return true;
    // A function may be passed on and not called, as in `setImmediate(shutDown)`.
    for (const name of new Set([...called, ...variablesWithin({ module, fn }, fn.at)]))
      for (const callee of functionsNamed(m, module, name)) reached.set(callee.fn, callee.module);
  }
  return false;
}

const recoveringHandlersOf = oncePer((m: Machine): IrFunction[] =>
  m.project
    .errorHandlerModules()
    .flatMap((module) => errorHandlersIn(m, module))
    .flatMap((handler) => (mayRecover(m, handler) ? handler.fn : [])),
);

/** Whether an entry point has passed an error to its framework, and a handler that the engine has not judged may recover from it. */
export function mayRecoverInErrorHandler(m: Machine, entry: Entry | undefined, error: ErrorRecord): boolean {
  if (entry?.kind !== 'request' && entry?.kind !== 'bare-request' && entry?.kind !== 'job') return false;
  if (has(error, Status.Caught) && !has(error, Status.Surfaced)) return false;
  const judged = entry.route ? functionsAround(entry.route, m) : [];
  return recoveringHandlersOf(m).some((fn) => !judged.some(({ at }) => contains(fn.at, at)));
}
