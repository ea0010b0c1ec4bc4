/*
 * Reduces a loop to one pass, which is written `do ... while (false)` until the simplifier has removed its
 * jumps.
 */
import { constantOf } from '../../support/syntax/constants.js';
import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.js';
import { isBoolean, type LoopNode } from '../../support/syntax/node-kinds.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { isWritten } from '../../support/syntax/usage.js';
import { resolved, usesOf, variableOf } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import type { Source } from '../candidate.js';
import { inserted, replaced, type Change } from './change.js';
import { indentAt, layoutOf } from './layout.js';
import { endOfLineComments, listOf, separatorBefore } from './statements.js';

const operandsOf = (test: TSESTree.Node | null): TSESTree.Node[] =>
  test?.type === T.LogicalExpression && test.operator === '&&'
    ? [test.left, test.right].flatMap(operandsOf)
    : test
      ? [test]
      : [];

export const conditionsOf = (loop: LoopNode): TSESTree.Node[] =>
  'test' in loop ? operandsOf(loop.test) : [];

/** The expressions in the head of a loop that a single pass no longer evaluates. */
export const headOf = (loop: LoopNode): TSESTree.Node[] =>
  'right' in loop
    ? [loop.right]
    : [loop.test, 'update' in loop ? loop.update : null].filter((one) => one !== null);

export const isSinglePass = (node: TSESTree.Node | undefined): boolean =>
  node?.type === T.DoWhileStatement && isBoolean(node.test) && !node.test.value;

/**
 * Whether a statement makes a test of a flag false: `sent = true` or `result = await send()`, for `!sent` or
 * `!result`.
 */
export function falsifies(source: Source, statement: TSESTree.Node, test: TSESTree.Node): boolean {
  if (statement.type !== T.ExpressionStatement || statement.expression.type !== T.AssignmentExpression) {
    return false;
  }
  const { left, right } = statement.expression;
  const isNegated = test.type === T.UnaryExpression && test.operator === '!';
  const isSend = right.type === T.AwaitExpression && calledMethod(right.argument)?.name === 'send';
  return (
    usesOf(source, left).includes(isNegated ? test.argument : test) &&
    (isSend || constantOf(source, right)) === isNegated
  );
}

/**
 * Whether the loop always ends after a statement of its body, because it exits or sets the flag that the loop
 * tests.
 */
export function alwaysEnds(source: Source, loop: LoopNode, code: TSESTree.Statement): boolean {
  const ends = (one: TSESTree.Statement): boolean => {
    if (one.type === T.TryStatement) return ends(one.block) && (!one.handler || ends(one.handler.body));
    if (one.type === T.BlockStatement) return one.body.some(ends);
    return alwaysLeaves(one) || conditionsOf(loop).some((test) => falsifies(source, one, test));
  };
  return ends(code) && !exitsOf([code]).some(({ type }) => type === T.ContinueStatement);
}

/**
 * Whether a variable controls a loop: it is declared in or beside the loop, and is assigned only inside it.
 */
export function isControl(source: Source, loop: LoopNode, name: TSESTree.Node): boolean {
  const { block } = variableOf(source, name)?.scope ?? {};
  const isBeside = block === loop || block === loop.parent || block === loop.parent.parent;
  return (
    isBeside &&
    usesOf(source, name)
      .filter(isWritten)
      .every((use) => contains(loop, use))
  );
}

/**
 * Turns a retry loop into `do … while (false)`. Undefined if other code controls it, as in
 * `while (!isStopping)`.
 */
export function singlePass(source: Source, loop: LoopNode): Change | undefined {
  const isOwn = (test: TSESTree.Node): boolean =>
    test.type === T.Literal ||
    nodesIn(source, test).some(
      (one) =>
        isControl(source, loop, one) &&
        (usesOf(source, one).some(isWritten) || constantOf(source, one) !== undefined),
    );
  const isOverDelays = 'right' in loop && resolved(source, loop.right).type === T.ArrayExpression;
  if (!listOf(loop) || !('right' in loop ? isOverDelays : conditionsOf(loop).every(isOwn))) return undefined;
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
  const hasBraces = loop.body.type === T.BlockStatement;
  return [
    replaced([loop.range[0], open], 'do ', hasBraces ? '' : '{'),
    inserted(hasBraces ? endOfLineComments(source, open + 1) : open, ...init, hasBraces ? '' : start),
    replaced([close, loop.range[1]], hasBraces ? '' : '}', ' while (false);'),
  ];
}
