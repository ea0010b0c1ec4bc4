/*
 * Fastify's plugins. `app.register(async (scope) => { … })` makes a scope that inherits the error handler of
 * `app`, and whose own handler covers only the routes inside it.
 */
import { oncePer } from '../../support/memoize.js';
import { State } from '../domain/state.js';
import { ownersOf, type Value } from '../domain/values.js';
import type { Machine } from './machine.js';

/** The application or scope that registers each plugin. */
export const pluginsOf = oncePer<Machine, [], Map<Value, Value>>(() => new Map());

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
