/*
 * A restart adds `producer.abortTransaction()` and `producer.beginTransaction()`. The producer must have
 * both, with the Java client's meaning, and `producer` must still name it where they are added.
 */
import {
  BOUNDARIES,
  isRenamedAbort,
  JAVA_ABORT,
  JAVA_BEGIN,
  JAVA_METHODS,
} from '../../clients/java-methods.ts';
import { enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { calledMethod, lastNameOf, memberName, staticName } from '../../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { isReassigned, variableNamed, variableOf } from '../../support/syntax/variables.ts';
import { definitionOf } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { typeAllowsAbort } from './declared-type.ts';
import { jsDocAllowsAbort } from './jsdoc-type.ts';
import {
  allNodesOf,
  isAssigned,
  isInConstructor,
  isSameReference,
  referencesLike,
  baseOf,
} from './references.ts';
import { receiverOf, type Retry } from './retry.ts';
import { mayWrapOtherClient } from './wrapped-clients.ts';

/** The Java client's methods that the profile leaves out, because they are no operations. */
const OTHER_METHODS = ['flush', 'partitionsFor', 'metrics'];
const METHODS = [...Object.values(JAVA_METHODS).flat(), ...OTHER_METHODS];

export function hasJavaApi(context: FixContext, retry: Retry): boolean {
  const { sourceCode } = context;
  const { begin, resend, producer } = retry;
  const calls = allNodesOf(sourceCode)
    .filter((node) => node.type === T.CallExpression)
    .filter((call) => calledMethod(call) && isSameReference(sourceCode, receiverOf(call), producer));
  if (!calls.every(isJavaCall)) return false;
  // The begin and the resend must be on the same producer as the send.
  if (!calls.includes(begin) || !calls.includes(resend)) return false;

  return (
    !suppressesTypeError(sourceCode, begin) &&
    !callsRenamedAbort(sourceCode, producer) &&
    isStable(context, producer) &&
    isVisibleAtRestart(sourceCode, retry) &&
    hasAbort(context, retry, calls) &&
    !mayWrapOtherClient(context)
  );
}

/** Whether a call fits the Java API, unlike `release()`, `p?.send(…)` or `commitTransaction(5000)`. */
export function isJavaCall(call: TSESTree.CallExpression): boolean {
  const name = calledMethod(call)?.name ?? '';
  if (!METHODS.includes(name) || isRenamedAbort(name)) return false;
  if (wrapped(call).type === T.ChainExpression) return false;
  return !BOUNDARIES.includes(name) || call.arguments.length === 0;
}

/** Whether the file has `producer.rollback()`. That may be this producer, without Java's abort. */
const callsRenamedAbort = (source: Source, producer: TSESTree.Node): boolean =>
  allNodesOf(source).some(
    (call) =>
      isRenamedAbort(calledMethod(call)?.name ?? '') && lastNameOf(receiverOf(call)) === lastNameOf(producer),
  );

/** Whether one of the producer's calls is `abortTransaction()`, or its type allows that call. */
function hasAbort(
  context: FixContext,
  { producer, resend }: Retry,
  calls: readonly TSESTree.Node[],
): boolean {
  // In another class, `this.producer` is another field.
  const isAbort = (call: TSESTree.Node): boolean =>
    calledMethod(call)?.name === JAVA_ABORT && enclosingClass(call) === enclosingClass(producer);
  if (calls.some(isAbort)) return true;

  const allowsAbort = context.target.isTyped ? typeAllowsAbort : jsDocAllowsAbort;
  return allowsAbort(context, calledMethod(resend)?.receiver ?? producer);
}

/** Whether the begin has a `@ts-expect-error`. The added calls would have the same error, and not compile. */
const suppressesTypeError = (source: Source, begin: TSESTree.CallExpression): boolean =>
  source.getCommentsBefore(begin.parent).some(({ value }) => /@ts-(?:expect-error|ignore)/.test(value));

/** Whether a name or a field still holds the same producer after the send. */
function isStable(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const node = unwrapped(expression);
  if (node.type === T.ThisExpression) return true;

  const assignments = referencesLike(sourceCode, node).filter((use) => isAssigned(sourceCode, use));
  if (node.type === T.MemberExpression) {
    // A field may get its one value in the constructor.
    return (
      assignments.every(isInConstructor) && !isGetter(sourceCode, node) && isStable(context, node.object)
    );
  }
  if (assignments.length > 0) return false;

  // `export let producer` in another file.
  const definition = definitionOf(context, { source: sourceCode, node });
  const declared =
    definition.source === sourceCode ? undefined : variableOf(definition.source, definition.node);
  return node.type === T.Identifier && !(declared && isReassigned(declared));
}

const isGetter = (source: Source, field: TSESTree.MemberExpression): boolean =>
  allNodesOf(source).some(
    (node) =>
      'key' in node &&
      'kind' in node &&
      node.kind === 'get' &&
      staticName(node.key, node.computed) === memberName(field),
  );

/** Whether the producer's name means the same at the restart. A `function` callback has another `this`. */
function isVisibleAtRestart(source: Source, { producer, handler, points }: Retry): boolean {
  const base = baseOf(producer);
  if (base.type !== T.Identifier) return !isFunction(handler) || handler.type === T.ArrowFunctionExpression;
  return points.every((point) => variableNamed(source, base.name, point) === variableOf(source, base));
}

/**
 * Whether a file defines `beginTransaction`, or has that name as a string, as in a list of methods to wrap.
 * Such a wrapper has the Java client's names, but its abort may be missing, take an argument or disconnect.
 */
export const implementsBegin = (source: Source): boolean =>
  allNodesOf(source).some((node) => {
    const { parent } = node;
    if (!parent || staticName(node, false) !== JAVA_BEGIN) return false;
    if (parent.type === T.MemberExpression) return isWritten(parent);
    // The members of a type or of a `declare class` only describe a producer.
    const isDeclared = source
      .getAncestors(node)
      .some((ancestor) => 'declare' in ancestor && ancestor.declare);
    return !isDeclared && !parent.type.startsWith('TS') && parent.parent?.type !== T.ObjectPattern;
  });
