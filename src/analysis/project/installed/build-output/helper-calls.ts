/*
 * Replaces the calls of the compilers' helpers for fields, spreads and imports with the syntax that they
 * stand for.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import { calledMethod, memberName } from '../../../../support/syntax/static-name.ts';
import { requiredSpecifier } from '../../../ir/calls.ts';
import { asAsyncFunction } from './async-functions.ts';
import { helperOf } from './helper-names.ts';
import {
  argumentsOf,
  assignment,
  identifier,
  isVoid,
  propertyOf,
  member,
  identifierOf,
  nodeAt,
  returnedBy,
  stringOf,
  type AstNode,
  type NodeRewrite,
} from './nodes.ts';

/** A private field is compiled to a WeakMap, whose name now serves as the field's. */
function privateField(at: AstNode, first: AstNode, second: AstNode): AstNode {
  // Babel and Oxc pass the map first. Its name starts with `_`, as in `_count`, but `_this` is an object.
  const isMapFirst =
    /^_(?!this)/.test(identifierOf(first) ?? '') && /^(?!_)|^_this/.test(identifierOf(second) ?? '');
  const [object, map] = isMapFirst ? [second, first] : [first, second];
  return member(at, object, nodeAt(map, T.PrivateIdentifier, { name: identifierOf(map) }));
}

const initialisation = (at: AstNode, object: AstNode, map: AstNode, value: AstNode | undefined): AstNode =>
  value && !isVoid(value) ? assignment(at, privateField(at, object, map), value) : object;

const accessorCall = (at: AstNode, accessor: AstNode, args: readonly (AstNode | undefined)[]): AstNode =>
  nodeAt(at, T.CallExpression, {
    callee: member(at, accessor, nodeAt(at, T.Literal, { value: 'call' })),
    arguments: args,
  });

/** tsc keeps a static private field in the `value` of an object. */
const staticField = (at: AstNode, holder: AstNode): AstNode =>
  member(at, holder, nodeAt(at, T.Literal, { value: 'value' }));

const spread = (at: AstNode, parts: readonly AstNode[]): AstNode =>
  nodeAt(at, T.ObjectExpression, {
    properties: parts.flatMap((argument) =>
      argument.type === T.ObjectExpression
        ? argument.properties
        : nodeAt(argument, T.SpreadElement, { argument }),
    ),
  });

/** `__rest(object, ['a'])` becomes `(({ ...rest }) => rest)(object)`. */
function restOf(at: AstNode, object: AstNode): AstNode {
  const argument = identifier(at, 'rest');
  const pattern = nodeAt(at, T.ObjectPattern, { properties: [nodeAt(at, T.RestElement, { argument })] });
  const callee = nodeAt(at, T.ArrowFunctionExpression, {
    params: [pattern],
    body: argument,
    async: false,
    generator: false,
  });
  return nodeAt(at, T.CallExpression, { callee, arguments: [object] });
}

type Call = TSESTree.CallExpression;

/** `import('x')` in CommonJS is `Promise.resolve().then(() => require('x'))`. */
function restoreDynamicImport(call: Call, callback: AstNode): AstNode | undefined {
  const loaded = helperOf(calledMethod(call)?.receiver) === 'resolve' ? returnedBy(callback) : undefined;
  return loaded && requiredSpecifier(loaded) !== undefined ? loaded : undefined;
}

/** `Object.assign({}, a, b)` becomes `{ ...a, ...b }`. */
function restoreObjectAssign(call: Call, target: AstNode): AstNode | undefined {
  const isSpread =
    identifierOf(calledMethod(call)?.receiver) === 'Object' &&
    target.type === T.ObjectExpression &&
    call.arguments.every(({ type }) => type !== T.SpreadElement);
  return isSpread ? spread(call, call.arguments) : undefined;
}

const publicField = (at: AstNode, object: AstNode, key: AstNode, value: AstNode | undefined): AstNode =>
  value && !isVoid(value) ? assignment(at, member(at, object, key), value) : object;

/** With `useDefineForClassFields`, tsc defines each field in the constructor. */
function restoreDefinedField(
  call: Call,
  object: AstNode,
  key: AstNode,
  descriptor: AstNode | undefined,
): AstNode | undefined {
  const value = object.type === T.ThisExpression ? propertyOf(descriptor, 'value') : undefined;
  return value && publicField(call, object, key, value);
}

/** tsc names the kind of a private member: "f" for a field, "m" for a method and "a" for an accessor. */
function restoreTscPrivateRead(call: Call, object: AstNode, map: AstNode): AstNode {
  const [, , kind, holder] = call.arguments;
  if (!holder) return privateField(call, object, map);
  if (stringOf(kind) === 'm') return holder;
  return stringOf(kind) === 'a' ? accessorCall(call, holder, [object]) : staticField(call, holder);
}

function restoreTscPrivateWrite(call: Call, object: AstNode, map: AstNode): AstNode {
  const [, , value, kind, holder] = call.arguments;
  if (holder && stringOf(kind) === 'a') return accessorCall(call, holder, [object, value]);
  return assignment(call, holder ? staticField(call, holder) : privateField(call, object, map), value);
}

/** tsc initialises `#count` of `Queue` with `_Queue_count.set(this, 0)`. */
function restoreTscPrivateInitialisation(call: Call, object: AstNode): AstNode | undefined {
  const map = calledMethod(call)?.receiver;
  if (!map || object.type !== T.ThisExpression || !/^_[A-Z][\w$]*_[\w$]+$/.test(identifierOf(map) ?? '')) {
    return undefined;
  }
  return initialisation(call, object, map, call.arguments[1]);
}

function restoreCall(call: Call): AstNode | undefined {
  if (!call.arguments[0]) return undefined;
  const [first, second = first, third, fourth] = call.arguments;
  switch (helperOf(call)) {
    case '__name':
    case '__importStar':
    case '__importDefault':
    case '__toESM':
      return first;
    case 'then':
      return restoreDynamicImport(call, first);
    case 'assign':
      return restoreObjectAssign(call, first);
    case '__asyncToGenerator':
      return asAsyncFunction(first);
    case '__spreadValues':
    case '__spreadProps':
      return spread(call, call.arguments);
    case '__rest':
    case '__objRest':
      return restOf(call, first);
    case '__superGet':
      return third && member(call, nodeAt(call, T.Super, {}), third);
    case '__publicField':
      return publicField(call, first, second, third);
    case 'defineProperty':
      return restoreDefinedField(call, first, second, third);
    case '__privateAdd':
      return initialisation(call, first, second, third);
    // SWC passes a descriptor.
    case '__privateInit':
      return propertyOf(third, 'value') && initialisation(call, first, second, propertyOf(third, 'value'));
    case '__privateMethod':
      return third;
    case '__privateGet':
      return third ? accessorCall(call, third, [first]) : privateField(call, first, second);
    case '__privateSet':
      return fourth
        ? accessorCall(call, fourth, [first, third])
        : assignment(call, privateField(call, first, second), third);
    case '__classPrivateFieldGet':
      return restoreTscPrivateRead(call, first, second);
    case '__classPrivateFieldSet':
      return restoreTscPrivateWrite(call, first, second);
    case 'set':
    case 'add':
      return restoreTscPrivateInitialisation(call, first);
    default:
      return undefined;
  }
}

export const restoreHelperCall: NodeRewrite = (node) => {
  // `(0, module_1.name)()` calls an import without a receiver.
  if (node.type === T.SequenceExpression) {
    return node.expressions.length === 2 && node.expressions[0]?.type === T.Literal
      ? node.expressions[1]
      : undefined;
  }
  if (node.type === T.MemberExpression && memberName(node) === '_') {
    const [object, map] = argumentsOf(node.object, '__privateWrapper');
    return object && map && privateField(node, object, map);
  }
  return node.type === T.CallExpression ? restoreCall(node) : undefined;
};
