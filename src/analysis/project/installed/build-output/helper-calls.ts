/*
 * Replaces the calls of the compilers' helpers for fields, spreads and imports with the syntax that they
 * stand for.
 */
import { AST_NODE_TYPES as T } from '../../../../support/syntax/estree.js';
import { calledMethod, memberName } from '../../../../support/syntax/static-name.js';
import { requiredSpecifier } from '../../../ir/calls.js';
import { asAsyncFunction } from './async-functions.js';
import { helperOf } from './helper-names.js';
import {
  argumentsOf,
  assignment,
  identifier,
  isVoid,
  propertyOf,
  member,
  nameOf,
  nodeAt,
  resultOf,
  stringOf,
  type Node,
  type Rewrite,
} from './nodes.js';

/** A private field is compiled to a WeakMap, whose name now serves as the field's. */
function privateField(at: Node, first: Node, second: Node): Node {
  // Babel and Oxc pass the map first.
  const isMapFirst = /^_(?!this)/.test(nameOf(first) ?? '') && /^(?!_)|^_this/.test(nameOf(second) ?? '');
  const [object, map] = isMapFirst ? [second, first] : [first, second];
  return member(at, object, nodeAt(map, T.PrivateIdentifier, { name: nameOf(map) }));
}

const initialisation = (at: Node, object: Node, map: Node, value: Node | undefined): Node =>
  value && !isVoid(value) ? assignment(at, privateField(at, object, map), value) : object;

const accessorCall = (at: Node, accessor: Node, args: readonly (Node | undefined)[]): Node =>
  nodeAt(at, T.CallExpression, {
    callee: member(at, accessor, nodeAt(at, T.Literal, { value: 'call' })),
    arguments: args,
  });

/** tsc keeps a static private field in the `value` of an object. */
const staticField = (at: Node, holder: Node): Node =>
  member(at, holder, nodeAt(at, T.Literal, { value: 'value' }));

const spread = (at: Node, parts: readonly Node[]): Node =>
  nodeAt(at, T.ObjectExpression, {
    properties: parts.flatMap((argument) =>
      argument.type === T.ObjectExpression
        ? argument.properties
        : nodeAt(argument, T.SpreadElement, { argument }),
    ),
  });

/** `__rest(object, ['a'])` becomes `(({ ...rest }) => rest)(object)`. */
function restOf(at: Node, object: Node): Node {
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

export const restoreHelperCall: Rewrite = (node) => {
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
  if (node.type !== T.CallExpression || !node.arguments[0]) return undefined;
  const [first, second = first, third, fourth, fifth] = node.arguments;
  switch (helperOf(node)) {
    case '__name':
    case '__importStar':
    case '__importDefault':
    case '__toESM':
      return first;
    case 'then': {
      // `import('x')` in CommonJS is `Promise.resolve().then(() => require('x'))`.
      const loaded = helperOf(calledMethod(node)?.receiver) === 'resolve' ? resultOf(first) : undefined;
      return loaded && requiredSpecifier(loaded) !== undefined ? loaded : undefined;
    }
    case 'assign':
      return nameOf(calledMethod(node)?.receiver) === 'Object' &&
        first.type === T.ObjectExpression &&
        node.arguments.every(({ type }) => type !== T.SpreadElement)
        ? spread(node, node.arguments)
        : undefined;
    case '__asyncToGenerator':
      return asAsyncFunction(first);
    case '__spreadValues':
    case '__spreadProps':
      return spread(node, node.arguments);
    case '__rest':
    case '__objRest':
      return restOf(node, first);
    case '__superGet':
      return third && member(node, nodeAt(node, T.Super, {}), third);
    case '__publicField':
      return third && !isVoid(third) ? assignment(node, member(node, first, second), third) : first;
    case 'defineProperty': {
      // With `useDefineForClassFields`, tsc defines each field in the constructor.
      const value = first.type === T.ThisExpression ? propertyOf(third, 'value') : undefined;
      return value && (isVoid(value) ? first : assignment(node, member(node, first, second), value));
    }
    case '__privateAdd':
      return initialisation(node, first, second, third);
    // SWC passes a descriptor.
    case '__privateInit':
      return propertyOf(third, 'value') && initialisation(node, first, second, propertyOf(third, 'value'));
    case '__privateMethod':
      return third;
    case '__privateGet':
      return third ? accessorCall(node, third, [first]) : privateField(node, first, second);
    case '__privateSet':
      return fourth
        ? accessorCall(node, fourth, [first, third])
        : assignment(node, privateField(node, first, second), third);
    // tsc names the kind of the member: "f" for a field, "m" for a method and "a" for an accessor.
    case '__classPrivateFieldGet':
      if (!fourth) return privateField(node, first, second);
      if (stringOf(third) === 'm') return fourth;
      return stringOf(third) === 'a' ? accessorCall(node, fourth, [first]) : staticField(node, fourth);
    case '__classPrivateFieldSet':
      if (fifth && stringOf(fourth) === 'a') return accessorCall(node, fifth, [first, third]);
      return assignment(node, fifth ? staticField(node, fifth) : privateField(node, first, second), third);
    case 'set':
    case 'add': {
      // tsc initialises `#count` of `Queue` with `_Queue_count.set(this, 0)`.
      const map = calledMethod(node)?.receiver;
      if (!map || first.type !== T.ThisExpression || !/^_[A-Z][\w$]*_[\w$]+$/.test(nameOf(map) ?? '')) {
        return undefined;
      }
      return second === first || isVoid(second)
        ? first
        : assignment(node, privateField(node, first, map), second);
    }
    default:
      return undefined;
  }
};
