/*
 * The resend must carry every record of the failed send, because the restart discards those that were
 * written. This retry gets no restart:
 *
 *   try { await producer.send({ messages }); } catch { messages.shift(); await producer.send({ messages }); }
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { calledMethod, memberName } from '../../support/syntax/static-name.ts';
import { isMutated } from '../../support/syntax/usage.ts';
import { globalPathOf, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { reachableFrom } from '../../support/work-list.ts';
import { functionOf, isPromiseCall, localCallee, reaches } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { isSameCode } from '../editing/statements.ts';
import { doesOnly, mayDo } from '../effects.ts';
import { followsBegin } from '../preconditions/own-transaction.ts';
import { aliasesOf, isAssigned, isInConstructor, referencesLike } from './references.ts';
import type { Retry } from './retry.ts';

/** The variables and the fields of `this` that some code reads. */
const inputsIn = (source: Source, code: readonly TSESTree.Node[]): TSESTree.Node[] =>
  code
    .flatMap((part) => nodesIn(source, part))
    .filter((node) =>
      node.type === T.MemberExpression ? node.object.type === T.ThisExpression : variableOf(source, node),
    );

function initialiserOf(source: Source, name: TSESTree.Node): TSESTree.Node[] {
  const declarator = variableOf(source, name)?.defs[0]?.node;
  return declarator?.type === T.VariableDeclarator && declarator.init ? [declarator.init] : [];
}

/** Whether a node copies a list. `[...messages]` is empty the second time if `messages` is an iterator. */
const mayDrainIterator = (source: Source, node: TSESTree.Node): boolean =>
  (node.type === T.SpreadElement && node.parent.type !== T.ObjectExpression) ||
  (node.type === T.CallExpression && globalPathOf(source, node.callee) === 'Array.from');

/** Whether a call makes an iterator, such as `map.values()`, that is not copied into an array at once. */
function keepsIterator(context: FixContext, call: TSESTree.Node): boolean {
  if (call.type !== T.CallExpression || mayDrainIterator(context.sourceCode, call.parent)) return false;
  const callee = functionOf(context, { source: context.sourceCode, node: call.callee })?.node;
  if (callee && isFunction(callee)) return callee.generator;
  return call.arguments.length === 0 && ['values', 'entries'].includes(calledMethod(call)?.name ?? '');
}

export function sendsSameRecords(context: FixContext, retry: Retry): boolean {
  const { sourceCode } = context;
  if (!hasSameArguments(sourceCode, retry)) return false;

  const evaluated = evaluatedByEachAttempt(context, retry);
  // `producer.send(queue.shift())` and `producer.send(nextRecord())` may give each attempt another record.
  const isRepeatable = (part: TSESTree.Node): boolean =>
    doesOnly(context, part, 'compute', 'log', 'record') &&
    !nodesIn(sourceCode, part).some((node) => mayDrainIterator(sourceCode, node));
  if (!evaluated.every(isRepeatable)) return false;

  const inputs = inputsIn(sourceCode, evaluated);
  // After `const record = { messages }`, a change of `messages` changes the record.
  const parts = reachableFrom(inputs, (input) =>
    inputsIn(sourceCode, initialiserOf(sourceCode, input)).filter((part) => enclosingFunction(part)),
  );
  // `const messages = pending.values()` is empty after the first send.
  const holdsIterator = [...parts]
    .flatMap((part) => initialiserOf(sourceCode, part))
    .some((init) => nodesIn(sourceCode, init).some((node) => keepsIterator(context, node)));
  if (holdsIterator) return false;

  // The variables of a helper that builds the record are new in each attempt.
  const isLocalToHelper = (node: TSESTree.Node): boolean => {
    // A field has no declaration. It counts as local only if the helper holds the send itself.
    const declaration = variableOf(sourceCode, node)?.identifiers[0] ?? retry.send;
    return evaluated.some((part) => isFunction(part) && contains(part, declaration));
  };
  const isDuringRetry = (node: TSESTree.Node): boolean =>
    !isLocalToHelper(node) && mayRunDuring(context, retry, node);

  // `record = fallback`, in the handler or in another function
  const references = inputs.flatMap((input) => referencesLike(sourceCode, input)).filter(isDuringRetry);
  if (references.some((node) => isAssigned(sourceCode, node))) return false;

  // `const { messages } = record; messages.pop();`
  const aliases = [...parts].flatMap((part) => aliasesOf(sourceCode, part)).filter(isDuringRetry);
  return !aliases.some((node) => isMutated(node) || mayBeChangedByCallee(context, retry, node));
}

/** Whether the arguments of both sends are the same code, and their names refer to the same variables. */
function hasSameArguments(source: Source, { send, resend }: Retry): boolean {
  if (!isSameCode(source, send.arguments, resend.arguments)) return false;

  const resent = inputsIn(source, resend.arguments);
  return inputsIn(source, send.arguments).every(
    (input, index) => variableOf(source, input) === variableOf(source, resent[index] ?? send),
  );
}

/** The arguments of the send, with the initialisers inside the retry and the helpers that they use. */
function evaluatedByEachAttempt(context: FixContext, { send, code }: Retry): TSESTree.Node[] {
  const { sourceCode } = context;
  const usedBy = (part: TSESTree.Node): TSESTree.Node[] => {
    const initialisers = inputsIn(sourceCode, [part]).flatMap((input) => initialiserOf(sourceCode, input));
    const calls = nodesIn(sourceCode, part).filter((node) => node.type === T.CallExpression);
    const helpers = calls.flatMap((call) => localCallee(context, call) ?? []);
    return [...initialisers.filter((init) => contains(code, init)), ...helpers];
  };
  return [...reachableFrom<TSESTree.Node>(send.arguments, usedBy)];
}

/** Whether a reference is part of the retry, or of code that can run while the retry waits. */
function mayRunDuring(context: FixContext, { send, code }: Retry, reference: TSESTree.Node): boolean {
  if (contains(code, reference)) return true;
  const fn = enclosingFunction(reference);
  if (!fn) return false; // top-level code is taken to have finished
  if (fn !== enclosingFunction(send)) return !isInConstructor(reference);
  // An overlapping call runs `this.current = record` before its begin is refused.
  const declaration = variableOf(context.sourceCode, reference)?.identifiers[0];
  const isShared = !declaration || !contains(fn, declaration);
  return isShared && !followsBegin(context, reference);
}

/** Whether a use only reads a primitive, as `record.topic` and `${record.key}` do. */
function isScalarRead(value: TSESTree.Node): boolean {
  const { parent } = value;
  if (parent?.type === T.TemplateLiteral) return parent.parent.type !== T.TaggedTemplateExpression;
  if (parent?.type !== T.MemberExpression || parent.object !== value) return false;
  return ['topic', 'partition', 'id', 'length'].includes(memberName(parent) ?? '') || isScalarRead(parent);
}

/** Whether the retry gives a value to code that may change it, as in `dropAcknowledged(messages)`. */
function mayBeChangedByCallee(
  context: FixContext,
  { send, resend, code }: Retry,
  value: TSESTree.Node,
): boolean {
  const { sourceCode } = context;
  if (!contains(code, value) || contains(send, value) || contains(resend, value)) return false;
  if (isScalarRead(value)) return false;
  return sourceCode.getAncestors(value).some((call) => {
    if (call.type !== T.CallExpression || !contains(code, call) || isPromiseCall(sourceCode, call)) {
      return false;
    }
    const operands = [...call.arguments, calledMethod(call)?.receiver ?? []].flat();
    return (
      context.analysis.operationsAt(call).size === 0 &&
      operands.some((operand) => contains(operand, value)) &&
      (mayDo(context, call, 'unknown', 'write') || reaches(context, call, isMutated))
    );
  });
}
