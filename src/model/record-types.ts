import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { shapeOf } from './api.js';
import type { Origins } from './origins.js';
import { isFunction } from './syntax.js';
import { typeExpressionOf, type TypeExpression } from './type-expression.js';

/** Whether a variable has a record that a client's consumer gives, or a list of such: by its annotation, or since a consumer fills it. */
export function recordTypeOf(
  origins: Origins,
  { identifiers: [name] }: TSESLint.Scope.Variable,
): 'record' | 'list' | undefined {
  const type = typeExpressionOf(name?.typeAnnotation?.typeAnnotation);
  if (isRecord(origins, type)) return 'record';
  const item =
    type.is === 'list' ? type.item : type.is === 'name' && isArray(type) ? type.args[0] : undefined;
  if (item && isRecord(origins, item)) return 'list';
  return name && isEmitted(origins, name) ? 'record' : undefined;
}

/** Whether a name is what a listener for a consumer's records gets. */
function isEmitted(origins: Origins, name: TSESTree.Identifier): boolean {
  if (!isFunction(name.parent) || name.parent.params[0] !== name) return false;
  return origins.callers.usesOf(name.parent).some(({ parent: call }) => {
    if (call?.type !== T.CallExpression || call.callee.type !== T.MemberExpression) return false;
    const [event] = call.arguments;
    const consumer = event?.type === T.Literal ? origins.valueOf(call.callee.object) : undefined;
    return (
      consumer?.kind === 'api' && event?.type === T.Literal && shapeOf(consumer).recordEvent === event.value
    );
  });
}

const isArray = ({ path: [head, ...rest] }: Extract<TypeExpression, { is: 'name' }>): boolean =>
  rest.length === 0 && (head === 'Array' || head === 'ReadonlyArray');

function isRecord(origins: Origins, type: TypeExpression): boolean {
  if (type.is === 'import') return namesRecord(origins, type.module, type.path);
  if (type.is !== 'name' || !type.at) return false;
  const [definition] = origins.bindings.variableOf(type.at)?.defs ?? [];
  if (definition?.parent?.type !== T.ImportDeclaration) return false;
  const module = definition.parent.source.value;
  const { node } = definition;
  if (node.type !== T.ImportSpecifier) return namesRecord(origins, module, type.path.slice(1));
  const imported = node.imported.type === T.Identifier ? node.imported.name : node.imported.value;
  return namesRecord(origins, module, [imported, ...type.path.slice(1)]);
}

const namesRecord = (origins: Origins, module: string, path: readonly string[]): boolean =>
  origins.lookup(module)?.shape.records?.includes(path.join('.')) === true;
