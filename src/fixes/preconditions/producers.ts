/* Recognises the code that manages a producer by what the analysis has resolved, never by its names. */
import { typeOf } from '../../clients/index.ts';
import { oncePer } from '../../support/memoize.ts';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { resolved, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { directOperationsAt, operationsIn } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { isSameCode } from '../editing/statements.ts';

/**
 * The expressions on which a producer's method is called, and those that they are copied from: `old` and
 * `this.client` in `const old = this.client; await old.disconnect()`.
 */
const producersIn = oncePer(({ analysis, sourceCode }: FixContext): TSESTree.Node[] =>
  nodesIn(sourceCode, sourceCode.ast)
    .filter((call) =>
      analysis
        .calleesAt(call)
        .some((callee) => callee.kind === 'client' && typeOf(callee.client, callee.type).kind === 'producer'),
    )
    .flatMap((call) => calledMethod(call)?.receiver ?? [])
    .flatMap((receiver) => [unwrapped(receiver), resolved(sourceCode, receiver)])
    .map((value) => (value.type === T.AwaitExpression ? unwrapped(value.argument) : value)),
);

/** Whether a variable or a field holds a producer, or the promise of one. */
export function holdsProducer(context: FixContext, target: TSESTree.Node): boolean {
  const { sourceCode } = context;
  return producersIn(context).some(
    (producer) =>
      isSameCode(sourceCode, [producer], [target]) &&
      variableOf(sourceCode, producer) === variableOf(sourceCode, target),
  );
}

/** Whether a node creates a producer, assigns one, or calls one of its other methods, such as `on()`. */
export function managesProducer(context: FixContext, node: TSESTree.Node): boolean {
  const { analysis } = context;
  if (node.type === T.AssignmentExpression) return holdsProducer(context, node.left);
  return (
    analysis.operationsAt(node).size === 0 &&
    analysis.calleesAt(node).some((callee) => callee.kind === 'client' && !/consumer/i.test(callee.type))
  );
}

/** Whether the function around a call creates its receiver, as in `const producer = new KafkaProducer(…)`. */
function createsReceiver(context: FixContext, call: TSESTree.Node): boolean {
  const fn = enclosingFunction(call);
  const value = resolved(context.sourceCode, calledMethod(call)?.receiver ?? call);
  const isCreation = value.type === T.NewExpression || directOperationsAt(context, value).has('create');
  return fn !== undefined && isCreation && contains(fn, value);
}

/**
 * Whether the producer may refuse a call in some code because another call is using it. A handler of that
 * code must not close the producer: the other call's transaction would fail.
 */
export const mayBeRefusedAsBusy = (context: FixContext, code: TSESTree.Node): boolean =>
  operationsIn(context, code).some((operation) => operation === 'begin' || operation === 'init') &&
  !createsReceiver(context, context.finding.call);
