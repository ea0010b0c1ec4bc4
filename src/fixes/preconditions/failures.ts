/*
 * Decides whether code can throw errors that do not come from the Kafka client. A handler that swallows those
 * may be deliberate, for example to skip a malformed record.
 */
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.ts';
import { isAwaited, isCalled } from '../../support/syntax/usage.ts';
import {
  globalPathOf,
  initialiserOf,
  isParameter,
  isReassigned,
  resolved,
  variableOf,
} from '../../support/syntax/variables.ts';
import type { FixContext } from '../candidate.ts';
import { isConsumerCallback } from './consumers.ts';
import { directOperationsAt, isPromiseCall, reaches } from '../calls.ts';
import { mayDo, onlyRecords } from '../effects.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { acceptsMissingArguments } from '../../support/built-ins.ts';

/** The fields that a consumer always passes to its callback. A key, a value and headers can be null. */
const CONSUMER_FIELDS = /^(batch|messages?|topic|partition|offset|lastOffset)$/;

/** Expressions whose value does not come from the input. */
const SELF_CONTAINED = [
  T.Literal,
  T.TemplateLiteral,
  T.ArrayExpression,
  T.ObjectExpression,
  T.NewExpression,
  T.BinaryExpression,
  T.FunctionExpression,
  T.ArrowFunctionExpression,
];

/** Methods that return undefined if there is no such element. */
const LOOK_UP_METHODS = ['find', 'get', 'at'];

/** Whether a name, or each key of a pattern such as `{ topic, message }`, is one that a consumer passes. */
function hasConsumerFieldName(node: TSESTree.Node): boolean {
  const names =
    node.type === T.ObjectPattern ? node.properties.map((part) => ('key' in part ? part.key : part)) : [node];
  return names.every((name) => CONSUMER_FIELDS.test(lastNameOf(name) ?? ''));
}

/** Whether a value cannot be null or undefined, whatever the input. */
function isNeverMissing(context: FixContext, expression: TSESTree.Node): boolean {
  const node = unwrapped(expression);
  if (context.finding.isInConsumer && hasConsumerFieldName(node)) return true;
  // `value ?? fallback` and `value || fallback` are present if the fallback is.
  if (node.type === T.LogicalExpression) return node.operator !== '&&' && isNeverMissing(context, node.right);
  if (node.type === T.CallExpression) {
    // `order?.total()` may give undefined, and `total()!` suggests that it can.
    if (node !== expression) return false;
    return !LOOK_UP_METHODS.includes(calledMethod(node)?.name ?? '') && !mayDo(context, node, 'unknown');
  }

  let base: TSESTree.Node = node;
  while (base.type === T.MemberExpression && !base.computed) base = unwrapped(base.object);
  if (base.type === T.ThisExpression) return true;
  if (base.type === T.Identifier) return isPresentInVariable(context, node, base);
  return base === node && hasType(node, SELF_CONTAINED);
}

/** @param node - The variable `base` itself, or one of its fields, as in `base.a.b`. */
function isPresentInVariable(context: FixContext, node: TSESTree.Node, base: TSESTree.Identifier): boolean {
  const variable = variableOf(context.sourceCode, base);
  const [definition] = variable?.defs ?? [];
  // Globals and the constants of the module do not depend on the input.
  if (!variable || !definition) return true;
  if (!enclosingFunction(definition.name) && !isReassigned(variable)) return true;
  // Any field of another variable may be missing, as in `order.customer`.
  if (base !== node) return false;

  const init = initialiserOf(variable);
  if (init) return init.range[1] <= node.range[0] && isNeverMissing(context, init); // assigned earlier
  const isCaughtError = definition.node.type === T.CatchClause;
  return isCaughtError || isConsumerCallback(context.sourceCode, definition.name.parent);
}

/**
 * Whether a member expression is part of the callee of a client call or a log call, as `this.producer` is in
 * `this.producer.send()`.
 */
function isReceiver(context: FixContext, node: TSESTree.Node): boolean {
  const { parent } = wrapped(node);
  if (parent?.type === T.MemberExpression) return isReceiver(context, parent);
  if (parent?.type !== T.CallExpression || !isCalled(wrapped(node))) return false;
  return (
    context.analysis.operationsAt(parent).size > 0 ||
    onlyRecords(context, parent) ||
    isPromiseCall(context.sourceCode, parent)
  );
}

/** The `text` of `{ value: text }`. kafkajs refuses a record whose value is undefined, though not null. */
function requiredAsRecordValue({ sourceCode }: FixContext, property: TSESTree.Property): TSESTree.Node[] {
  const { parent, key, value } = property;
  if (parent.type !== T.ObjectExpression || lastNameOf(key) !== 'value') return [];

  // A value that is only passed on, as in `{ value: message.value }`, does not count.
  const isPassedOn = lastNameOf(resolved(sourceCode, value)) === 'value' || isParameter(sourceCode, value);
  return isPassedOn ? [] : [value];
}

/** The operands that make a node throw if they are null or undefined, such as `a` in `a.b`. */
function requiredBy(context: FixContext, node: TSESTree.Node): readonly TSESTree.Node[] {
  switch (node.type) {
    case T.MemberExpression:
      return node.optional || isReceiver(context, node) ? [] : [node.object];
    case T.Property:
      return requiredAsRecordValue(context, node);
    case T.ForOfStatement:
      return [node.right];
    case T.SpreadElement:
      // `[...undefined]` throws, but `{ ...undefined }` does not.
      return node.parent.type === T.ObjectExpression ? [] : [node.argument];
    case T.ObjectPattern:
    case T.ArrayPattern:
      return [node.parent.type === T.VariableDeclarator ? (node.parent.init ?? node) : node];
    case T.CallExpression:
    case T.NewExpression: {
      const global = globalPathOf(context.sourceCode, node.callee);
      return global === undefined || acceptsMissingArguments(global) ? [] : node.arguments;
    }
    default:
      return [];
  }
}

/** Whether code throws, calls unknown code, or reads a value that may be missing. */
export const hasOtherFailures = (context: FixContext, code: TSESTree.Node): boolean =>
  mayDo(context, code, 'unknown') ||
  reaches(context, code, (node, tree) => {
    // A `throw` in a `catch` of this code only passes on a failure that is judged where it arises.
    if (node.type === T.ThrowStatement) {
      return !contains(tree, enclosingCatch(node) ?? context.sourceCode.ast);
    }
    return requiredBy(context, node).some((operand) => !isNeverMissing(context, operand));
  });

/** Whether code awaits a call that the analysis does not follow, such as a callback or a database query. */
export const awaitsUnknownCode = (context: FixContext, code: TSESTree.Node): boolean =>
  reaches(
    context,
    code,
    (node) =>
      isAwaited(node) && context.analysis.operationsAt(node).size === 0 && mayDo(context, node, 'unknown'),
  );

/**
 * Whether only the client's calls can throw into a handler. Any other call can, even one that is known to
 * compute or to log.
 */
export const onlyClientCallsCanThrow = (context: FixContext, code: TSESTree.Node): boolean =>
  !hasOtherFailures(context, code) &&
  !reaches(
    context,
    code,
    (node) =>
      node.type === T.CallExpression &&
      directOperationsAt(context, node).size === 0 &&
      !isPromiseCall(context.sourceCode, node),
  );
