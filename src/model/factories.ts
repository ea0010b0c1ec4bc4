import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { shapeOf } from './api.js';
import type { Origins } from './origins.js';
import { enclosingFunction, isFunction, memberName, staticName, wrapped } from './syntax.js';
import { api, type Value } from './value.js';

/*
 * A producer is known by the call that makes it. Those that one function of the file makes for several owners,
 * `orders = make('orders')` and `audit = make('audit')`, are told apart by their owners' names.
 */

const FOR = ' for ';

/** The id that a producer has by the call that makes it, whomever that was for. */
export const creationIdOf = (producer: string): string => producer.split(FOR, 1)[0] ?? producer;

/**
 * A producer, or the promise of one, as that of the owner for whom a factory has made it; anything else as it is.
 *
 * @param call - The call of the function in which the value was made.
 */
export function madeFor(origins: Origins, value: Value, call: TSESTree.Node | undefined): Value {
  if (value.kind === 'promise') return { ...value, value: madeFor(origins, value.value, call) };
  if (value.kind !== 'api' || call?.type !== T.CallExpression || shapeOf(value).kind !== 'producer')
    return value;
  const owner = ownerOf(call);
  const creation = origins.bindings.thingOf(value.id) as TSESTree.Node | undefined;
  if (owner === undefined || !creation?.parent || !isOnlyReturned(origins, creation)) return value;
  const called = origins.valueOf(call.callee);
  if (called.kind !== 'function' || called.node !== enclosingFunction(creation)) return value;
  const uses = origins.index.names.get(nameOf(call.callee)?.replace(/^#/, '') ?? '') ?? [];
  const hasOthers = uses.some(({ parent }) => {
    const other = parent?.type === T.MemberExpression ? parent.parent : parent;
    return other?.type === T.CallExpression && (ownerOf(other) ?? owner) !== owner;
  });
  return hasOthers ? api(value.client, value.type, `${value.id}${FOR}${owner}`, value) : value;
}

const nameOf = (node: TSESTree.Node): string | undefined =>
  node.type === T.MemberExpression ? memberName(node) : staticName(node, false);

/** The name of the variable or field that gets what an expression gives. */
function ownerOf(node: TSESTree.Node): string | undefined {
  const { parent } = wrapped(node);
  switch (parent?.type) {
    case T.AwaitExpression:
      return ownerOf(parent);
    // What is used where it is made is nobody else's.
    case T.MemberExpression:
      return /^(then|catch|finally)$/.test(memberName(parent) ?? '') ? undefined : `use ${node.range[0]}`;
    case T.VariableDeclarator:
      return nameOf(parent.id);
    case T.AssignmentExpression:
      return nameOf(parent.left);
    case T.Property:
    case T.PropertyDefinition:
      return nameOf(parent.key);
    default:
      return undefined;
  }
}

/** Whether a function keeps nothing of what it makes: one that does may give the same producer to all. */
function isOnlyReturned(origins: Origins, creation: TSESTree.Node): boolean {
  const { parent } = wrapped(creation);
  if (parent?.type === T.ConditionalExpression) return isOnlyReturned(origins, parent);
  if (parent?.type !== T.VariableDeclarator)
    return parent !== undefined && (parent.type === T.ReturnStatement || isFunction(parent));
  return (origins.bindings.variableOf(parent.id)?.references ?? []).every(
    ({ identifier: { parent: use } }) =>
      use.type === T.CallExpression
        ? !/^(set|add|push)$/.test(nameOf(use.callee) ?? '')
        : use.type !== T.AssignmentExpression,
  );
}
