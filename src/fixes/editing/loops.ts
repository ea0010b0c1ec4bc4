/*
 * Reduces a loop to one pass, which is written `do ... while (false)` until the simplifier has removed its
 * jumps.
 */
import { constantOf } from '../../support/syntax/constants.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import { isBoolean, type LoopNode } from '../../support/syntax/node-kinds.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { resolved, usesOf, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { inserted, replaced, type Change } from './change.ts';
import { flagFalsifying } from './flags.ts';
import { indentAt, layoutOf } from './layout.ts';
import {
  endOfLineComments,
  statementListOf,
  separatorBefore,
  statementsAfter,
  withParentheses,
} from './statements.ts';

/** Splits a condition at each `&&`. */
function operandsOf(test: TSESTree.Node | null): TSESTree.Node[] {
  if (!test) return [];
  const isConjunction = test.type === T.LogicalExpression && test.operator === '&&';
  return isConjunction ? [test.left, test.right].flatMap(operandsOf) : [test];
}

export const conditionsOf = (loop: LoopNode): TSESTree.Node[] =>
  'test' in loop ? operandsOf(loop.test) : [];

/** The expressions in the head of a loop that a single pass no longer evaluates. */
export const loopHeadOf = (loop: LoopNode): TSESTree.Node[] =>
  'right' in loop
    ? [loop.right]
    : [loop.test, 'update' in loop ? loop.update : null].filter((part) => part !== null);

export const isSinglePass = (node: TSESTree.Node | undefined): boolean =>
  node?.type === T.DoWhileStatement && isBoolean(node.test) && !node.test.value;

/**
 * Whether the loop always ends after a statement of its body, because it exits or sets the flag that the loop
 * tests.
 *
 * @param handlers - Error handlers that are assumed not to run.
 */
export function alwaysEnds(
  source: Source,
  loop: LoopNode,
  code: TSESTree.Statement,
  handlers: readonly TSESTree.Node[] = [],
): boolean {
  const runs = (node: TSESTree.Node): boolean => !handlers.some((handler) => contains(handler, node));
  const setsFlag = (statement: TSESTree.Node, test: TSESTree.Node): boolean => {
    const succeeds = handlers.some((handler) => contains(statement, handler)); // its `.catch()` is skipped
    const flag = flagFalsifying(source, statement, test, succeeds);
    const later = statementsAfter(statement).filter((next) => contains(code, next));
    const overwrites = (use: TSESTree.Node): boolean =>
      isWritten(use) && runs(use) && later.some((next) => contains(next, use));
    return flag !== undefined && !usesOf(source, flag).some(overwrites);
  };
  const ends = (node: TSESTree.Statement): boolean => {
    if (node.type === T.TryStatement) {
      return ends(node.block) && (!node.handler || !runs(node.handler) || ends(node.handler.body));
    }
    if (node.type === T.BlockStatement) return node.body.some(ends);
    return alwaysLeaves(node) || conditionsOf(loop).some((test) => setsFlag(node, test));
  };
  return ends(code) && !exitsOf([code]).some((exit) => exit.type === T.ContinueStatement && runs(exit));
}

/** Whether a variable is declared in or beside a loop, and assigned only inside it, as a counter is. */
export function isLoopVariable(source: Source, loop: LoopNode, name: TSESTree.Node): boolean {
  const { block } = variableOf(source, name)?.scope ?? {};
  const isBeside = block === loop || block === loop.parent || block === loop.parent.parent;
  return (
    isBeside &&
    usesOf(source, name)
      .filter(isWritten)
      .every((use) => contains(loop, use))
  );
}

/** The conditions that other code controls, and that may skip the first pass: `while (tx.isActive())`. */
export function entryConditionsOf(source: Source, loop: LoopNode): TSESTree.Node[] {
  const isControlledByLoop = (test: TSESTree.Node): boolean =>
    test.type === T.Literal ||
    nodesIn(source, test).some(
      (node) =>
        isLoopVariable(source, loop, node) &&
        (usesOf(source, node).some(isWritten) || constantOf(source, node) !== undefined),
    );
  return loop.type === T.DoWhileStatement
    ? []
    : conditionsOf(loop).filter((test) => !isControlledByLoop(test));
}

/** Turns a retry loop into `do … while (false)`, under an `if` with its entry conditions. */
export function singlePass(source: Source, loop: LoopNode): Change | undefined {
  const isOverUnknownList = 'right' in loop && resolved(source, loop.right).type !== T.ArrayExpression;
  // Not for a loop that is the body of `if (…)` or of a label, or for `for (const item of unknownList)`.
  if (!statementListOf(loop) || isOverUnknownList) return undefined;

  const guard = entryConditionsOf(source, loop).flatMap((test, index) => [
    index === 0 ? 'if (' : ' && ',
    test.parent === loop ? test.range : withParentheses(source, test),
  ]);
  const { newline, semicolon } = layoutOf(source);
  const start = newline + indentAt(source, loop.range[0]);
  // The counter is declared inside the block, so that it cannot clash with another variable of the same name.
  const init =
    loop.type === T.ForStatement && loop.init
      ? [
          start,
          layoutOf(source).indent,
          loop.init.range,
          semicolon || separatorBefore(source, loop.init, source.getFirstToken(loop.body, { skip: 1 })),
        ]
      : [];

  const [open, close] = loop.body.range;
  // Whether the body can stand between `do` and `while` without new braces.
  const isDelimited =
    loop.body.type === T.BlockStatement ||
    (init.length === 0 && loop.body.type === T.ExpressionStatement && semicolon !== '');
  // Three edits: the head becomes `do`, the counter moves into the body, and `while (false)` follows it.
  return [
    replaced([loop.range[0], open], ...guard, guard.length > 0 ? ') do ' : 'do ', isDelimited ? '' : '{'),
    inserted(
      loop.body.type === T.BlockStatement ? endOfLineComments(source, open + 1) : open,
      ...init,
      isDelimited ? '' : start,
    ),
    replaced([close, loop.range[1]], isDelimited ? '' : '}', ' while (false);'),
  ];
}
