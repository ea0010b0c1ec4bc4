/*
 * Fastify's plugins. `app.register(async (scope) => { … })` makes a scope that inherits the error handler of
 * `app`, and whose own handler covers only the routes inside it.
 */
import { oncePer } from '../../../support/memoize.js';
import { State } from '../../domain/state.js';
import { ownersOf, type Closure, type Value } from '../../domain/values.js';
import type { Machine } from '../machine.js';
import { publish } from '../shared-state.js';
import { unwrap } from './wrapped-handlers.js';

/** The application or scope that registers each plugin. */
const pluginsOf = oncePer<Machine, [], Map<Value, Value>>(() => new Map());

const mayHandleErrors = (plugin: Value): plugin is Closure =>
  plugin.kind === 'closure' && ['setErrorHandler', 'addHook'].some((name) => plugin.fn.names.has(name));

export function addPlugin(m: Machine, state: State, plugin: Value, parent: Value): void {
  pluginsOf(m).set(plugin, parent);
  if (mayHandleErrors(unwrap(m, plugin))) publish(m, state, [unwrap(m, plugin)]);
}

/**
 * Runs the linted file's plugins that may add an error handler. Without a route, they are no entry points.
 */
export function runErrorPlugins(m: Machine): void {
  for (const written of pluginsOf(m).keys()) {
    const plugin = unwrap(m, written);
    if (mayHandleErrors(plugin) && plugin.fn.at.file === m.project.linted.file && !m.entered.has(plugin.fn)) {
      m.probe(plugin, undefined);
    }
  }
}

/** If a value is the parameter of a plugin, the application or scope that has registered that plugin. */
export function parentScopeOf(m: Machine, scope: Value): Value | undefined {
  const origin = ownersOf(scope).at(-1);
  const at = origin?.kind === 'term' && origin.op === 'arguments' ? origin.site?.at : undefined;
  for (const [written, parent] of at ? pluginsOf(m) : []) {
    const plugin = m.force(new State(m.shared), written);
    // A plugin with properties may have `Symbol.for('skip-override')`, and then gets no scope of its own.
    if (plugin.kind === 'closure' && plugin.fn.at === at && !m.shared.get(plugin)?.fields.size) {
      return parent;
    }
  }
  return undefined;
}
