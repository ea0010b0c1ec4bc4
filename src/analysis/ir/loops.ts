/* Lowers the five loops. Each has one header and one back edge. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { lowerBinding } from './assignments.ts';
import type { Builder } from './builder.ts';
import { lowerCondition } from './conditions.ts';
import type { Block } from './instructions.ts';
import { endOf } from './loop-ends.ts';
import { boundNames, lexicalNames } from './names.ts';

function lowerTest(b: Builder, test: TSESTree.Node | null, done: Block): void {
  const yes = b.newBlock();
  if (test) lowerCondition(b, test, { yes, no: done, next: yes, loopExit: done });
}

/**
 * Declares the variables that a loop's head assigns without a declaration, as in `for (city of cities)`. As a
 * global, `city` would have the same value in each iteration.
 */
function declareImplicit(b: Builder, target: TSESTree.Node): void {
  for (const name of boundNames(target)) if (!b.resolve(name)) b.declare(name);
}

function lowerNext(
  b: Builder,
  node: TSESTree.ForInStatement | TSESTree.ForOfStatement,
  iterator: number,
  done: Block,
): void {
  const at = b.at(node);
  const body = b.newBlock();
  const to = b.temporary();
  b.end({ op: 'next', iterator, to, body, done, at }, body);
  const item =
    node.type === T.ForOfStatement && node.await
      ? b.value({ op: 'await', from: to, isOfLoop: true, at })
      : to;
  for (const name of lexicalNames(node.left)) b.declare(name);
  declareImplicit(b, node.left);
  lowerBinding(b, node.left.type === T.VariableDeclaration ? node.left.declarations[0].id : node.left, item);
}

function lowerInit(b: Builder, { init }: TSESTree.ForStatement): void {
  if (init?.type === T.AssignmentExpression) declareImplicit(b, init.left);
  if (init?.type === T.VariableDeclaration) b.module.lowerStatements(b, [init]);
  else if (init) b.expression(init);
}

const isEndless = (node: LoopNode): boolean =>
  'test' in node && (!node.test || (node.test.type === T.Literal && Boolean(node.test.value)));

/** The header starts each iteration. The latch, to which `continue` leads, ends it with the back edge. */
export function lowerLoop(b: Builder, node: LoopNode, labels: readonly string[]): void {
  const [header, latch, done] = [b.newBlock(), b.newBlock(), b.newBlock()];
  const at = b.at(node);
  header.isLoopHeader = true;
  if (node.type === T.ForInStatement || node.type === T.ForOfStatement) {
    const source = b.expression(node.right);
    const iterator = b.value({
      op: 'iterate',
      from: node.type === T.ForInStatement ? b.prim('keys', [source], node) : source,
      at,
    });
    b.enter(header);
    lowerNext(b, node, iterator, done);
  } else {
    if (node.type === T.ForStatement) lowerInit(b, node);
    b.enter(header);
    if (node.type !== T.DoWhileStatement) lowerTest(b, node.test, done);
  }

  b.enclosures.push({ kind: 'target', labels, isImplicit: true, breakTo: done, continueTo: latch });
  // The first block of the body has been entered already.
  b.block.isInLoop = true;
  b.module.lowerStatements(b, [node.body]);
  b.enclosures.pop();

  b.enter(latch);
  if (node.type === T.ForStatement && node.update) b.expression(node.update);
  if (node.type === T.DoWhileStatement) lowerTest(b, node.test, done);
  b.end({ op: 'repeat', target: header, at, isEndless: isEndless(node), endsBy: endOf(node) }, done);
}
