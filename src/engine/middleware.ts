/* Runs the middleware of a route, for the marks that it sets before it calls `next`. */
import { cell } from '../domain/heap.js';
import { Site } from '../domain/sites.js';
import { State } from '../domain/state.js';
import { isFunction, libraryNameOf, type Value } from '../domain/values.js';
import type { IrFunction } from '../ir/instructions.js';
import { outerCall, type Entry, type Machine } from './machine.js';
import { publish } from './shared-state.js';

/** The function that a value stands for. Middleware is often made by a call of an imported factory, which was not followed when it ran. */
function resolved(m: Machine, state: State, value: Value): Value {
  if (value.kind !== 'term' || value.op !== 'call' || !value.args[0]) return m.force(state, value);
  const factory = resolved(m, state, value.args[0]);
  // A call with constant arguments is wrapped in a second term.
  if (value.site) return factory;
  const made =
    factory.kind === 'closure' ? m.probe(factory, undefined).find((one) => isFunction(one.value)) : undefined;
  if (made) publish(m, made.state, [made.value]);
  return made?.value ?? value;
}

/** Whether a middleware may detect the end of the request, as it must to release a lock: it listens to an event, or has a `finally` block. */
const mayWaitForEnd = ({ names, blocks }: IrFunction): boolean =>
  ['on', 'once', 'addListener', 'finally'].some((name) => names.has(name)) ||
  blocks.some(({ terminator }) => terminator.op === 'resume');

/** The state in which a middleware calls `next`; undefined if it is not seen to. */
function stateAtNext(m: Machine, middleware: Value, site: Site): State | undefined {
  const { values } = m;
  const state = new State(m.shared);
  if (m.models.isPlainMiddleware(libraryNameOf(middleware) ?? '')) return state;
  const callee = resolved(m, state, middleware);
  if (callee.kind !== 'closure' || mayWaitForEnd(callee.fn)) return undefined;
  const called = values.ref(site);
  const next = values.bound(values.library('setFlag'), called);
  const request = values.term('arguments', [], { site });
  // Koa and Hono pass one context where Express passes a request and a response.
  const isContextual = callee.fn.parameters.length === 2;
  const args = isContextual
    ? [request, next]
    : [request, values.term('parameter', [request], { name: '1' }), next];
  state.set(called, cell(values.constant(false)));
  const outcomes = m.call(callee, outerCall(m, state, site, args));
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
    if (before) state.marks |= before.marks;
    else m.events.calledUnknown(one, outerCall(m, state, site), true);
  }
  return state;
}
