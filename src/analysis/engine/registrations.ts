/* Recognises the calls that register a handler with a server, a scheduler or a queue. */
import { reachable } from '../domain/reachability.js';
import { fieldNameOf, isFunction, libraryNameOf, ownersOf, textOf, type Value } from '../domain/values.js';
import { testsFirstParameter } from '../ir/uses.js';
import { routeOf } from './applications.js';
import type { EntryKind } from './entry-kinds.js';
import { hooksIn } from './hooks.js';
import type { Invocation, Machine, Registration } from './machine.js';

/** Whether a value is `'/orders'`, or is put together from such a text. */
const isPath = (value: Value | undefined): boolean =>
  value?.kind === 'term'
    ? (value.op === 'template' || value.op === '+') && value.args.some(isPath)
    : textOf(value)?.startsWith('/') === true;

/** Whether a method is called on the result of `route('/orders')`. */
const isOnRoute = (callee: Value): boolean =>
  ownersOf(callee).some(
    (owner) =>
      owner.kind === 'term' &&
      owner.op === 'call' &&
      owner.args[0] &&
      fieldNameOf(owner.args[0]) === 'route' &&
      isPath(owner.args[1]),
  );

/**
 * Recognises a route by its path, as in `app.post('/orders', handler)`, when the origin of `app` is unknown.
 * An HTTP client's call has a path too, so a callback that tests its first parameter (an error) is excluded.
 */
function kindByShape(
  m: Machine,
  callee: Value,
  handler: Value,
  { state, site, args }: Invocation,
): EntryKind | undefined {
  const options = args[0] && state.get(args[0])?.fields;
  if (!isPath(options?.get('url') ?? options?.get('path') ?? args[0]) && !isOnRoute(callee)) return undefined;
  if (handler.kind === 'closure' && testsFirstParameter(handler.fn)) return undefined;
  return m.models.routeKindOf(fieldNameOf(callee) ?? '', site.at.file);
}

export interface Registered {
  readonly handler: Value;
  readonly registration: Registration;
}

/**
 * The handler that a call registers: the `handler` of its options, or else its last function. The other
 * arguments after the path are middleware.
 */
export function registeredBy(m: Machine, callee: Value, call: Invocation): Registered | undefined {
  const { state, site, args } = call;
  const last = args.at(-1);
  const handler = (last && state.get(last)?.fields.get('handler')) ?? args.findLast(isFunction);
  if (!isFunction(handler)) return undefined;
  const library = libraryNameOf(callee);
  const kind =
    library === undefined
      ? kindByShape(m, callee, handler, call)
      : m.models.entryKindOf(library, site.at.file);
  if (!kind) return undefined;
  const others = args.includes(handler) ? args.slice(0, args.lastIndexOf(handler)) : args;
  const hooks = others.flatMap((arg) => hooksIn(m, state, arg));
  const middleware = others
    .flatMap((arg, index) =>
      index === 0 && !isFunction(arg) && arg !== last ? [] : [...reachable(m.values, state, [arg], 'data')],
    )
    .filter((part) => part !== handler && (isFunction(part) || part.kind === 'term'))
    .filter((part) => !hooks.some(({ value }) => value === part));
  return { handler, registration: { kind, site, middleware, hooks, route: routeOf(m, callee, call) } };
}
