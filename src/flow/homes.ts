import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { unwrapped } from '../model/syntax.js';
import type { InstanceValue } from '../model/value.js';
import { placesOf } from './aliases.js';
import type { Interpreter, Variable } from './interpreter.js';

/** The name of a variable, or of a field of a class's instances, as what a list is in. */
export const homeOf = (it: Interpreter, owner: Variable | InstanceValue, field?: string): string =>
  'kind' in owner ? `${it.idOf(owner.node)}.${field ?? ''}` : `of:${it.idOf(owner)}`;

/** The variable that a list is in; undefined for a field. */
const variableOf = (it: Interpreter, home: string): Variable | undefined =>
  home.startsWith('of:') ? (it.origins.bindings.thingOf(home.slice(3)) as Variable | undefined) : undefined;

/** Whether a list is in a variable that only one function has. */
export function isOfFunction(it: Interpreter, home: string): boolean {
  const variable = variableOf(it, home);
  const { bindings } = it.origins;
  return variable !== undefined && bindings.isLocal(variable) && !bindings.isCaptured(variable);
}

/** The name by which the file speaks of what a list is in. */
export function nameOf(it: Interpreter, home: string): string {
  return variableOf(it, home)?.name ?? home.slice(home.indexOf('.') + 1).replace(/^#/, '');
}

/** What the list is in whose method a call calls; undefined where it is in no field of `this` and no variable. */
export function homeOfReceiver(
  it: Interpreter,
  { callee }: TSESTree.CallExpression | TSESTree.NewExpression,
): string | undefined {
  const called = unwrapped(callee);
  if (called.type !== T.MemberExpression) return undefined;
  const home = placesOf(it, called.object).at(-1);
  const [field, ...deeper] = home?.path ?? [];
  if (home?.in === 'variable') return field === undefined ? homeOf(it, home.variable) : undefined;
  return home?.in === 'this' && home.self?.kind === 'instance' && deeper.length === 0
    ? homeOf(it, home.self, field)
    : undefined;
}
