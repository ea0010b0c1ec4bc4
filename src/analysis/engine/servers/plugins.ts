/*
 * Fastify's plugins. `app.register(async (scope) => { … })` makes a scope that inherits the error handler of
 * `app`, and whose own handler covers only the routes inside it.
 */
import { State } from '../../domain/state.ts';
import { ownersOf, type Closure, type Value } from '../../domain/values.ts';
import type { Interpreter } from '../interpreter.ts';
import { publish } from '../shared-state.ts';
import { unwrap } from './wrapped-handlers.ts';
import { runState } from '../run-state.ts';

/** The application or scope that registers each plugin. */
const pluginsOf = runState(() => new Map<Value, Value>());

const mayHandleErrors = (plugin: Value): plugin is Closure =>
  plugin.kind === 'closure' && ['setErrorHandler', 'addHook'].some((name) => plugin.fn.names.has(name));

export function addPlugin(interpreter: Interpreter, state: State, plugin: Value, parent: Value): void {
  pluginsOf(interpreter).set(plugin, parent);
  if (mayHandleErrors(unwrap(interpreter, plugin))) {
    publish(interpreter, state, [unwrap(interpreter, plugin)]);
  }
}

/** Runs the linted file's plugins that may add an error handler and have not run as entry points. */
export function runErrorPlugins(interpreter: Interpreter): void {
  for (const written of pluginsOf(interpreter).keys()) {
    const plugin = unwrap(interpreter, written);
    if (
      mayHandleErrors(plugin) &&
      plugin.fn.at.file === interpreter.project.linted.file &&
      !interpreter.entered.has(plugin.fn)
    ) {
      interpreter.probe(plugin, undefined);
    }
  }
}

/** If a value is the parameter of a plugin, the application or scope that has registered that plugin. */
export function parentScopeOf(interpreter: Interpreter, scope: Value): Value | undefined {
  const origin = ownersOf(scope).at(-1);
  const at = origin?.kind === 'term' && origin.op === 'arguments' ? origin.site?.at : undefined;
  if (!at) return undefined;

  for (const [written, parent] of pluginsOf(interpreter)) {
    const plugin = interpreter.force(new State(interpreter.shared), written);
    // A plugin with properties may have `Symbol.for('skip-override')`, and then gets no scope of its own.
    if (plugin.kind === 'closure' && plugin.fn.at === at && !interpreter.shared.get(plugin)?.fields.size) {
      return parent;
    }
  }
  return undefined;
}
