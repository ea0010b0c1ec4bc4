import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { shapeOf } from './api.js';
import { someNode } from './bindings.js';
import type { Origins } from './origins.js';
import {
  enclosingFunction,
  isFunction,
  memberName,
  staticName,
  wrapped,
  type ConstructorNode,
  type FunctionNode,
} from './syntax.js';
import { api, type Value, type ApiValue } from './value.js';

/*
 * A producer is known by the call that makes it. Those that one function of the file makes for several owners,
 * `orders = make('orders')` and `audit = make('audit')`, are told apart by their owners' names, and so are those that
 * several instances of one class make.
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
  const creation = origins.bindings.thingOf(creationIdOf(value.id)) as TSESTree.Node | undefined;
  if (owner === undefined || !creation?.parent) return value;
  const called = origins.valueOf(call.callee);
  if (called.kind !== 'function' || !makesAnew(origins, called.node, creation)) return value;
  const uses = origins.index.names.get(nameOf(call.callee)?.replace(/^#/, '') ?? '') ?? [];
  const hasOthers = uses.some(({ parent }) => {
    const other = parent?.type === T.MemberExpression ? parent.parent : parent;
    return other?.type === T.CallExpression && (ownerOf(other) ?? owner) !== owner;
  });
  return hasOthers ? ownedBy(value, owner) : value;
}

/** A thing of a client as that of one of several owners. */
export const ownedBy = (value: ApiValue, owner: string): ApiValue =>
  api(value.client, value.type, `${value.id}${FOR}${owner}`, value);

/** Whether each call of a function gives what has been made for it, by itself or by other functions. */
function makesAnew(origins: Origins, fn: FunctionNode, creation: TSESTree.Node, depth = 3): boolean {
  if (enclosingFunction(creation) === fn) return isOnlyReturned(origins, creation);
  return (
    depth > 0 &&
    someNode(fn.body, origins.sourceCode.visitorKeys, (node) => {
      const called =
        node.type === T.CallExpression && isOnlyReturned(origins, node) && origins.valueOf(node.callee);
      return (
        called !== false && called.kind === 'function' && makesAnew(origins, called.node, creation, depth - 1)
      );
    })
  );
}

/** A producer that an instance has made as that one's own, where the file makes several of its class; anything else as it is. */
export function madeBy(origins: Origins, value: Value, self: Value | undefined): Value {
  if (value.kind === 'promise') return { ...value, value: madeBy(origins, value.value, self) };
  if (value.kind !== 'api' || self?.kind !== 'instance' || shapeOf(value).kind !== 'producer') return value;
  return self.id.startsWith('new:') && hasSeveral(self.node, origins) ? ownedBy(value, self.id) : value;
}

/** Whether an instance makes what one of its fields has, and is not given it. */
export const makesField = (origins: Origins, cls: ConstructorNode, name: string): boolean =>
  origins.writtenTo(cls, name).some((given) => {
    const made = given.type === T.AwaitExpression ? given.argument : given;
    const creation = origins.valueOf(given);
    const node =
      creation.kind === 'api' &&
      (origins.bindings.thingOf(creationIdOf(creation.id)) as TSESTree.Node | undefined);
    const called = made.type === T.CallExpression ? origins.valueOf(made.callee) : undefined;
    return made === node || (node && called?.kind === 'function' && makesAnew(origins, called.node, node));
  });

/** Whether instances of a class are made for different owners. */
const hasSeveral = oncePer((cls: ConstructorNode, origins: Origins): boolean => {
  const made = origins.index.calls.filter((call) => {
    const called = call.type === T.NewExpression ? origins.valueOf(call.callee) : undefined;
    return called?.kind === 'class' && called.node === cls;
  });
  return new Set(made.map(ownerOf)).size > 1;
});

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
    case T.ArrayExpression:
      return `item ${node.range[0]}`;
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
  if (parent?.type === T.ConditionalExpression || parent?.type === T.AwaitExpression)
    return isOnlyReturned(origins, parent);
  if (parent?.type !== T.VariableDeclarator)
    return parent !== undefined && (parent.type === T.ReturnStatement || isFunction(parent));
  return (origins.bindings.variableOf(parent.id)?.references ?? []).every(
    ({ identifier: { parent: use } }) =>
      use.type === T.CallExpression
        ? !/^(set|add|push)$/.test(nameOf(use.callee) ?? '')
        : use.type !== T.AssignmentExpression,
  );
}
