/* Runs the middleware of a route, for the marks that it sets before it calls `next`. */
import { Site } from '../domain/sites.js';
import { State } from '../domain/state.js';
import { isFunction, libraryNameOf, type Value } from '../domain/values.js';
import { cell } from '../domain/heap.js';
import type { Entry, Machine } from './machine.js';

/** The state in which a middleware calls `next`; undefined if it is not seen to. */
function stateAtNext(m: Machine, middleware: Value, site: Site): State | undefined {
  const { values } = m;
  const state = new State(m.shared);
  const callee = m.force(state, middleware);
  if (m.models.isPlainMiddleware(libraryNameOf(callee) ?? '')) return state;
  if (!isFunction(callee)) return undefined;
  const called = values.ref(site);
  const next = values.bound(values.library('setFlag'), called);
  const request = values.term('arguments', [], { site });
  // Koa and Hono pass one context where Express passes a request and a response.
  const isContextual = callee.kind === 'closure' && callee.fn.parameters.length === 2;
  const args = isContextual ? [request, next] : [request, values.term('parameter 1', [request]), next];
  state.set(called, cell(values.constant(false)));
  const outcomes = m.call(callee, {
    site,
    frame: undefined,
    isInTry: false,
    isInLoop: false,
    state,
    receiver: values.undefined,
    args,
  });
  const passing = outcomes.filter(
    (outcome) => outcome.state.get(called)?.items[0] !== values.constant(false),
  );
  for (const outcome of passing) state.marks |= outcome.state.marks;
  return passing.length > 0 ? state : undefined;
}

/** The state in which an entry point starts. Middleware that cannot be followed to its call of `next` is an unknown wrapper. */
export function initialState(m: Machine, { middleware = [] }: Entry, site: Site): State {
  const state = new State(m.shared);
  for (const one of middleware) {
    const before = stateAtNext(m, one, new Site(site.at));
    const position = { site, frame: undefined, isInTry: false, isInLoop: false };
    if (before) state.marks |= before.marks;
    else m.events.calledUnknown(one, { ...position, state, receiver: m.values.undefined, args: [] }, true);
  }
  return state;
}
