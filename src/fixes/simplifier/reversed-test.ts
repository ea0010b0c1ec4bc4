/*
 * A test before a retry selects the mild errors. If a fix puts a failure in the place of the retry, that test
 * can end up treating them as worse than the fatal ones, which the handler still swallows:
 *
 *   catch (error) { if (error.retriable) await tx.abort(); }   // before
 *   catch (error) { if (error.retriable) throw error; }        // reversed
 */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, hasThrow } from '../../support/syntax/exits.ts';
import { isHandler } from '../../support/syntax/node-kinds.ts';
import { isRejection } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { doesOnly, mayDo, PASSIVE } from '../effects.ts';
import { isResponse } from '../preconditions/after-abort.ts';
import { caughtNameOf } from '../preconditions/handlers.ts';
import { originalNodeOf, enclosingOriginalOf, type Draft } from './draft.ts';
import { statementsOfCase } from './switches.ts';

/** The statements or expressions that run on one side of a test. */
type Side = readonly TSESTree.Node[];

function sidesOf(node: TSESTree.Node): Side[] | undefined {
  switch (node.type) {
    case T.IfStatement:
    case T.ConditionalExpression:
      return [[node.consequent], node.alternate ? [node.alternate] : []];
    case T.LogicalExpression:
      return [[node.right], []];
    case T.SwitchStatement: {
      const sides = node.cases.map(statementsOfCase);
      return node.cases.some(({ test }) => !test) ? sides : [...sides, []];
    }
    default:
      return undefined;
  }
}

/** For each side of a test in the linted text, whether it can lead to the retry. */
function leadToRetry(sides: readonly Side[], retry: TSESTree.Node): boolean[] {
  const holdRetry = sides.map(
    (side) =>
      side.some((node) => contains(node, retry)) ||
      exitsOf(side).some(({ type }) => type === T.ContinueStatement),
  );
  // If no side holds the retry, it follows the test, and each side that does not leave reaches it.
  return holdRetry.includes(true) ? holdRetry : sides.map((side) => !side.some(alwaysLeaves));
}

/**
 * Whether every path through some code reaches a statement or expression that passes a test.
 *
 * @param sidesAt - The sides to follow where the code branches.
 * @param isReachedLater - The answer for the code that follows. The statements are visited from the last.
 */
function alwaysReaches(
  code: Side,
  test: (node: TSESTree.Node) => boolean,
  sidesAt: typeof sidesOf,
  isReachedLater = false,
): boolean {
  return code.reduceRight((isReached, node) => {
    const follow = (side: Side): boolean => alwaysReaches(side, test, sidesAt, isReached);
    if (node.type === T.BlockStatement) return follow(node.body);
    if (node.type === T.ExpressionStatement) return follow([node.expression]);
    if (node.type === T.AwaitExpression) return follow([node.argument]);
    if (node.type === T.ReturnStatement) {
      return !!node.argument && alwaysReaches([node.argument], test, sidesAt);
    }
    return sidesAt(node)?.every(follow) ?? (test(node) || (isReached && !alwaysLeaves(node)));
  }, isReachedLater);
}

/** Whether, in a draft without the retry, the handler escalates the retried errors but not all others. */
export function reversesTest(context: FixContext, draft: Draft): boolean {
  const { finding, analysis } = context;
  const { source } = draft;
  const handler = nodesIn(source, source.ast)
    .filter(isHandler)
    .find(
      ({ body }) => finding.handler && enclosingOriginalOf(context, draft, body)?.parent === finding.handler,
    );
  // If even a fenced producer is retried, the test does not select the mild errors, so it cannot be reversed.
  const retriesFatalErrors =
    finding.rows.size > 0 &&
    analysis.retriedErrorsOf(finding.call).some(({ row }) => row === 'ProducerFencedException');
  if (!handler || retriesFatalErrors) return false;
  const error = caughtNameOf(handler);

  // In an error-first callback, the other side of `if (error)` is the success.
  const failureSides: typeof sidesOf = (node) => {
    const test = node.type === T.IfStatement ? source.getText(node.test) : undefined;
    return sidesOf(node)?.filter((_, index) => test !== (index === 0 ? `!${error}` : error));
  };
  // The sides that have led to the retry in the linted text.
  const retrySides: typeof sidesOf = (node) => {
    const sides = sidesOf(node);
    const old = sides && originalNodeOf(context, draft, node);
    const oldSides = old && sidesOf(old);
    if (!sides || oldSides?.length !== sides.length) return failureSides(node);
    const leads = leadToRetry(oldSides, finding.node);
    return leads.includes(true) ? sides.filter((_, index) => leads[index]) : sides;
  };

  // In a handler that could already throw, an abort is a deliberate reaction, so it counts as escalating.
  const hadThrow = isHandler(finding.handler) && hasThrow([finding.handler.body]);
  const escalates = (node: TSESTree.Node): boolean => {
    if (node.type === T.ThrowStatement || isRejection(source, node) || isResponse(source, node, error)) {
      return true;
    }
    const old = originalNodeOf(context, draft, node);
    if (!old) return false;
    return mayDo(context, old, 'exit') || (hadThrow && mayDo(context, old, 'abort'));
  };
  // A weaker sign than `escalates`: the code does anything more than log, wait or set a local variable.
  const reacts = (node: TSESTree.Node): boolean => {
    const old = originalNodeOf(context, draft, node);
    return escalates(node) || (old !== undefined && !doesOnly(context, old, ...PASSIVE, 'assign'));
  };
  return [escalates, reacts].some(
    (test) =>
      alwaysReaches([handler.body], test, retrySides) && !alwaysReaches([handler.body], test, failureSides),
  );
}
