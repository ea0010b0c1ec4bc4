/* Lowers calls, member accesses and optional chains. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { staticName } from '../../support/syntax/static-name.ts';
import { withoutWrappers } from '../../support/syntax/unwrapped.ts';
import { lowerKey } from './assignments.ts';
import { UNDEFINED, type Builder } from './builder.ts';
import { BASE_CLASS, type Block, type Call, type Item, type Operand } from './instructions.ts';
import { pathOf } from './names.ts';
import { typeArgumentsOf } from './type-expression.ts';

/** What surrounds a link of a chain. `skip` is where an optional link goes if its object is nullish. */
interface Chain {
  readonly skip?: Block | undefined;
  readonly isAwaited?: boolean;
}

export function lowerItems(
  b: Builder,
  nodes: readonly (TSESTree.Node | null)[],
  parent: TSESTree.Node,
): Item[] {
  return nodes.map((node) => ({
    value: node ? b.expression(node.type === T.SpreadElement ? node.argument : node) : UNDEFINED,
    isSpread: node?.type === T.SpreadElement,
    at: b.at(node ?? parent),
  }));
}

/** The specifier of `require('…')`. */
export function requiredSpecifier(node: TSESTree.Node): string | undefined {
  if (node.type !== T.CallExpression || node.callee.type !== T.Identifier || node.callee.name !== 'require') {
    return undefined;
  }
  const [argument] = node.arguments;
  return argument && staticName(argument, true); // read as a computed key, so a variable gives no name
}

function skipIfNullish(b: Builder, value: Operand, node: TSESTree.Node, { skip }: Chain): void {
  if (!skip) return;
  const no = b.newBlock();
  const test = b.prim('missing', [value], node);
  b.end({ op: 'branch', test, yes: skip, no, at: b.at(node) }, no);
}

function lowerObject(b: Builder, node: TSESTree.MemberExpression, chain: Chain): Operand {
  if (node.object.type === T.Super) {
    return b.load(b.read(BASE_CLASS, node), { constant: 'prototype' }, node.object);
  }
  const object = b.typed(
    lowerLink(b, node.object, { skip: chain.skip }),
    b.module.checkedTypeOf(node),
    node.object,
  );
  if (node.optional) skipIfNullish(b, object, node.object, chain);
  return object;
}

type CallNode = TSESTree.CallExpression | TSESTree.NewExpression | TSESTree.TaggedTemplateExpression;

/** The tag of a template gets its strings, as one unknown value, and then its expressions. */
function lowerArguments(b: Builder, node: CallNode): Item[] {
  if (node.type !== T.TaggedTemplateExpression) return lowerItems(b, node.arguments, node);
  const { quasi } = node;
  const strings = quasi.quasis.map(({ value }) => ({ constant: value.raw }));
  return [
    { value: b.prim('strings', strings, quasi), isSpread: false, at: b.at(quasi) },
    ...lowerItems(b, quasi.expressions, quasi),
  ];
}

function formOf(node: CallNode, target: TSESTree.Node): Call['form'] {
  if (node.type === T.NewExpression) return 'new';
  return target.type === T.Super ? 'super' : 'call';
}

/** Adds `commit()` to the names that the function uses, for `tx.commit()` and for `tx.commit.bind(tx)`. */
function mentionCall(b: Builder, node: CallNode, path: readonly string[]): void {
  const isBound = /^(?:bind|call|apply)$/.test(path.at(-1) ?? '');
  const hasNoArguments = node.type !== T.TaggedTemplateExpression && node.arguments.length === 0;
  if (isBound || hasNoArguments) b.mention(`${path.at(isBound ? -2 : -1) ?? ''}()`);
}

function lowerCallee(
  b: Builder,
  node: CallNode,
  written: TSESTree.Node,
  chain: Chain,
): Pick<Call, 'callee' | 'receiver' | 'isMethod'> {
  const target = withoutWrappers(written);
  if (target.type === T.Super) {
    return { callee: b.read(BASE_CLASS, node), receiver: b.read('this', node), isMethod: false };
  }
  if (target.type !== T.MemberExpression || node.type === T.NewExpression) {
    return { callee: lowerLink(b, written, { skip: chain.skip }), receiver: UNDEFINED, isMethod: false };
  }

  const object = lowerObject(b, target, chain);
  const key = lowerKey(b, target.property, target.computed);
  b.mention(key);
  if (target.object.type !== T.Super) return { callee: key, receiver: object, isMethod: true };
  // `super.send()` takes the method from the base class, and calls it on `this`.
  return { callee: b.load(object, key, target), receiver: b.read('this', node), isMethod: false };
}

function lowerCall(b: Builder, node: CallNode, chain: Chain): Operand {
  const specifier = requiredSpecifier(node);
  if (specifier !== undefined) return b.import({ specifier, name: undefined }, node);

  const written = node.type === T.TaggedTemplateExpression ? node.tag : node.callee;
  const target = withoutWrappers(written);
  const form = formOf(node, target);
  const path = pathOf(target);
  mentionCall(b, node, path);

  // In `restart().catch(…)` and `Promise.all([restart()])`, `restart()` does not count as an operand.
  const takesPromises = /^(?:then|catch|finally)$/.test(path.at(-1) ?? '') || path[0] === 'Promise';
  const addedDepth = takesPromises ? 0 : 1;
  b.operandDepth += addedDepth;
  const { callee, receiver, isMethod } = lowerCallee(b, node, written, chain);
  const args = lowerArguments(b, node);
  b.operandDepth -= addedDepth;

  const isAwaited = chain.isAwaited ?? false;
  const isOptional = node.type === T.CallExpression && node.optional;
  const result = b.call(callee, b.at(node), {
    form,
    isMethod,
    receiver,
    args,
    path,
    isAwaited,
    isOptional,
    isDiscarded: b.discarded === node,
    isThrown: b.thrown === node,
    isOperand: b.operandDepth > 0 && !isAwaited,
  });
  if (form === 'super') b.initialise?.(b); // a subclass initialises its fields right after `super()`
  const typeArguments = form === 'new' ? typeArgumentsOf(node) : undefined;
  return typeArguments ? b.typed(result, { is: 'name', path, args: typeArguments }, node) : result;
}

/** Lowers a call, a member access or a whole optional chain; any other expression as usual. */
export function lowerLink(b: Builder, node: TSESTree.Node, chain: Chain = {}): Operand {
  switch (node.type) {
    case T.CallExpression:
    case T.NewExpression:
    case T.TaggedTemplateExpression:
      return lowerCall(b, node, chain);
    case T.MemberExpression: {
      const object = lowerObject(b, node, chain);
      return b.load(object, lowerKey(b, node.property, node.computed), node);
    }
    case T.TSNonNullExpression:
      return lowerLink(b, node.expression, chain);
    case T.ChainExpression: {
      const at = b.at(node);
      const skip = b.newBlock();
      const to = b.value({ op: 'move', from: UNDEFINED, at });
      b.emit({ op: 'move', to, from: lowerLink(b, node.expression, { ...chain, skip }), at });
      b.enter(skip);
      return to;
    }
    default:
      return b.expression(node);
  }
}
