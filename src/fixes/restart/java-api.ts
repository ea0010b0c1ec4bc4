/*
 * A restart calls two methods of the producer, so the producer must have them, with the Java client's
 * meaning.
 */
import { BOUNDARIES, isRenamedAbort, JAVA_ABORT, JAVA_METHODS } from '../../clients/java-methods.js';
import { enclosingClass } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isFunction } from '../../support/syntax/node-kinds.js';
import { calledMethod, memberName, staticName } from '../../support/syntax/static-name.js';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.js';
import { isReassigned, variableNamed, variableOf } from '../../support/syntax/variables.js';
import { definitionOf } from '../calls.js';
import type { FixContext, Source } from '../candidate.js';
import { typeAllowsAbort } from './declared-type.js';
import { jsDocAllowsAbort } from './jsdoc-type.js';
import {
  allNodesOf,
  isAssigned,
  isInConstructor,
  isSameReference,
  referencesLike,
  baseOf,
} from './references.js';
import { receiverOf, type Retry } from './retry.js';
import { mayWrapOtherClient } from './wrapped-clients.js';

/** The Java client's methods that the profile leaves out, because they are no operations. */
const OTHER_METHODS = ['flush', 'partitionsFor', 'metrics'];
const METHODS = [...Object.values(JAVA_METHODS).flat(), ...OTHER_METHODS];

export function hasJavaApi(context: FixContext, retry: Retry): boolean {
  const { sourceCode, target } = context;
  const { begin, resend, producer } = retry;
  const calls = allNodesOf(sourceCode).flatMap((node) => {
    const name = calledMethod(node)?.name;
    const isOwn = name !== undefined && isSameReference(sourceCode, receiverOf(node), producer);
    return isOwn && node.type === T.CallExpression ? { name, node } : [];
  });
  const fitsApi = calls.every(
    ({ name, node }) =>
      METHODS.includes(name) &&
      !isRenamedAbort(name) &&
      wrapped(node).type !== T.ChainExpression &&
      (!BOUNDARIES.includes(name) || node.arguments.length === 0),
  );
  const callsAbort = calls.some(
    ({ name, node }) => name === JAVA_ABORT && enclosingClass(node) === enclosingClass(producer),
  );
  const allowsAbort = target.isTyped ? typeAllowsAbort : jsDocAllowsAbort;
  return (
    fitsApi &&
    [begin, resend].every((call) => calls.some(({ node }) => node === call)) &&
    !suppressesTypeError(sourceCode, begin) &&
    isStable(context, producer) &&
    isVisibleAtRestart(sourceCode, retry) &&
    (callsAbort || allowsAbort(context, calledMethod(resend)?.receiver ?? producer)) &&
    !mayWrapOtherClient(context)
  );
}

/** The added calls would have the same type error as the begin, without its `@ts-expect-error`. */
const suppressesTypeError = (source: Source, begin: TSESTree.CallExpression): boolean =>
  source.getCommentsBefore(begin.parent).some(({ value }) => /@ts-(?:expect-error|ignore)/.test(value));

/** Whether a name or a field still holds the same producer after the send. */
function isStable(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const node = unwrapped(expression);
  if (node.type === T.ThisExpression) return true;
  const isReplaced = referencesLike(sourceCode, node).some(
    (reference) =>
      isAssigned(sourceCode, reference) && !(node.type === T.MemberExpression && isInConstructor(reference)),
  );
  if (isReplaced) return false;
  if (node.type === T.MemberExpression) return !isGetter(sourceCode, node) && isStable(context, node.object);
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

/** A handler may shadow the producer's name, and a `function` callback has another `this`. */
function isVisibleAtRestart(source: Source, { producer, handler, points }: Retry): boolean {
  const base = baseOf(producer);
  if (base.type !== T.Identifier) return !isFunction(handler) || handler.type === T.ArrowFunctionExpression;
  return points.every((point) => variableNamed(source, base.name, point) === variableOf(source, base));
}
