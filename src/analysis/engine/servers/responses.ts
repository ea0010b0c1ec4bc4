/* The methods of a request's context or reply that raise an error instead of answering. */
import { prototypeChainOf } from '../../domain/prototypes.ts';
import type { Site } from '../../domain/sites.ts';
import { throwing, type Outcome, type State } from '../../domain/state.ts';
import { fieldNameOf, libraryNameOf, type Term, type Value } from '../../domain/values.ts';
import { declaredRange } from '../../project/resolution/project-root.ts';
import type { Route } from './applications.ts';
import { errorsIn, onThrow } from '../errors/error-flow.ts';
import { isArgument } from '../entry-points/invoke.ts';
import type { Invocation, Interpreter } from '../interpreter.ts';

/** Whether a value is an error, as opposed to a description of one such as `{ message: error.message }`. */
export function isErrorObject(state: State, value: Value): boolean {
  if (value.kind === 'object') {
    const base = prototypeChainOf(state, value).find(({ kind }) => kind !== 'object');
    return base !== undefined && isErrorObject(state, base);
  }
  if (value.kind !== 'term') return false;
  if (value.op === 'error' || value.op === 'wrapped' || fieldNameOf(value) === 'cause') return true;
  // A library has made it, as with `new Error()` or `Boom.badGateway()`.
  return /error|boom/i.test(libraryNameOf(value) ?? '');
}

/**
 * Whether a route is Fastify's. An application of unknown origin is taken to be, unless the package depends
 * on Express and not on Fastify.
 */
export function isFastifyRoute({ application }: Route, { at: { file } }: Site): boolean {
  return (
    libraryNameOf(application)?.startsWith('fastify') ??
    (declaredRange(file, 'fastify') !== undefined || declaredRange(file, 'express') === undefined)
  );
}

/** Whether a call is Fastify's `reply.send(error)`, which calls the error handler. */
export const sendsErrorToFastify = (
  state: State,
  callee: Term,
  payload: Value,
  route: Route,
  site: Site,
): boolean => fieldNameOf(callee) === 'send' && isErrorObject(state, payload) && isFastifyRoute(route, site);

/** The outcome of Koa's `ctx.throw(503, error)`. Undefined for any other call. */
export function throwFromContext(
  interpreter: Interpreter,
  callee: Term,
  { state, site, args }: Invocation,
): Outcome[] | undefined {
  if (fieldNameOf(callee) !== 'throw' || !isArgument(callee)) {
    return undefined;
  }
  if (!interpreter.entry?.route && declaredRange(site.at.file, 'koa') === undefined) {
    return undefined;
  }
  const error =
    args.find((arg) => isErrorObject(state, arg)) ??
    interpreter.values.term('new', [callee], { site, taint: errorsIn(interpreter, state, args) });
  onThrow(interpreter, state, error, site);
  return [throwing(state, error)];
}
