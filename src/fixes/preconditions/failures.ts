/*
 * Decides whether code can throw errors that do not come from the Kafka client. A handler that swallows those
 * may be deliberate, for example to skip a malformed record.
 */
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.js';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.js';
import { isAwaited, isCalled } from '../../support/syntax/usage.js';
import {
  globalPathOf,
  initialiserOf,
  isParameter,
  isReassigned,
  resolved,
  variableOf,
} from '../../support/syntax/variables.js';
import type { FixContext } from '../candidate.js';
import { isConsumerCallback } from './consumers.js';
import { directOperationsAt, isPromiseCall, reaches } from '../calls.js';
import { mayDo, onlyRecords } from '../effects.js';
import { hasType } from '../../support/syntax/node-kinds.js';
import { acceptsMissingArguments } from '../../support/built-ins.js';

/**
 * The fields that a consumer always passes to its callback. A record's key, value and headers can be null.
 */
const GIVEN = /^(batch|messages?|topic|partition|offset|lastOffset)$/;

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

/** Whether a value cannot be null or undefined, whatever the input. */
function isPresent(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode, finding } = context;
  const node = unwrapped(expression);
  const names =
    node.type === T.ObjectPattern ? node.properties.map((one) => ('key' in one ? one.key : one)) : [node];
  if (finding.isInConsumer && names.every((name) => GIVEN.test(lastNameOf(name) ?? ''))) return true;
  if (node.type === T.LogicalExpression) return node.operator !== '&&' && isPresent(context, node.right);
  if (node.type === T.CallExpression) {
    return (
      node === expression &&
      !['find', 'get', 'at'].includes(calledMethod(node)?.name ?? '') &&
      !mayDo(context, node, 'unknown')
    );
  }
  let base: TSESTree.Node = node;
  while (base.type === T.MemberExpression && !base.computed) base = unwrapped(base.object);
  if (base.type === T.ThisExpression) return true;
  if (base.type !== T.Identifier) return base === node && hasType(node, SELF_CONTAINED);
  const variable = variableOf(sourceCode, base);
  const [definition] = variable?.defs ?? [];
  if (!variable || !definition) return true;
  if (!enclosingFunction(definition.name) && !isReassigned(variable)) return true;
  const init = initialiserOf(variable);
  return (
    base === node &&
    (init
      ? init.range[1] <= node.range[0] && isPresent(context, init)
      : definition.node.type === T.CatchClause || isConsumerCallback(sourceCode, definition.name.parent))
  );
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

/** The operands that make a node throw if they are null or undefined, such as `a` in `a.b`. */
function requiredBy(context: FixContext, node: TSESTree.Node): readonly TSESTree.Node[] {
  if (node.type === T.MemberExpression) {
    return node.optional || isReceiver(context, node) ? [] : [node.object];
  }
  // The client refuses a record without a value.
  if (
    node.type === T.Property &&
    node.parent.type === T.ObjectExpression &&
    lastNameOf(node.key) === 'value'
  ) {
    return lastNameOf(resolved(context.sourceCode, node.value)) === 'value' ||
      isParameter(context.sourceCode, node.value)
      ? []
      : [node.value];
  }
  if (node.type === T.ForOfStatement) return [node.right];
  if (node.type === T.SpreadElement) return node.parent.type === T.ObjectExpression ? [] : [node.argument];
  if (node.type === T.ObjectPattern || node.type === T.ArrayPattern) {
    return [node.parent.type === T.VariableDeclarator ? (node.parent.init ?? node) : node];
  }
  if (node.type !== T.CallExpression && node.type !== T.NewExpression) return [];
  const global = globalPathOf(context.sourceCode, node.callee);
  return global === undefined || acceptsMissingArguments(global) ? [] : node.arguments;
}

/** Whether code throws, calls unknown code, or reads a value that may be missing. */
export const hasOtherFailures = (context: FixContext, code: TSESTree.Node): boolean =>
  mayDo(context, code, 'unknown') ||
  reaches(context, code, (node, tree) =>
    node.type === T.ThrowStatement
      ? !contains(tree, enclosingCatch(node) ?? context.sourceCode.ast)
      : !requiredBy(context, node).every((one) => isPresent(context, one)),
  );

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
