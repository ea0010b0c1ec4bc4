/* Lowers short-circuit operators into branches. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { withoutWrappers } from '../../support/syntax/unwrapped.ts';
import type { Builder } from './builder.ts';
import type { Block, Operand, Register } from './instructions.ts';

/** Where a condition leads. Lowering continues in `next`, which is one of the two or a later block. */
export interface Targets {
  readonly yes: Block;
  readonly no: Block;
  readonly next: Block;
  readonly loopExit?: Block | undefined;
}

export function lowerCondition(b: Builder, expression: TSESTree.Node, targets: Targets): void {
  const node = withoutWrappers(expression);
  const { yes, no, next, loopExit } = targets;
  if (node.type === T.UnaryExpression && node.operator === '!') {
    lowerCondition(b, node.argument, { yes: no, no: yes, next, loopExit });
  } else if (node.type === T.LogicalExpression && node.operator !== '??') {
    const right = b.newBlock();
    lowerCondition(b, node.left, {
      ...targets,
      ...(node.operator === '&&' ? { yes: right } : { no: right }),
      next: right,
    });
    lowerCondition(b, node.right, targets);
  } else {
    const test = b.expression(node);
    b.end({ op: 'branch', test, yes, no, loopExit, at: b.at(node) }, next);
  }
}

/**
 * The value of `left && right`, `left || right` or `left ?? right`. The operator `default` is that of a
 * default value, as in `{ left = right }`, which replaces only `undefined`.
 */
export function lowerShortCircuit(
  b: Builder,
  operator: string,
  left: Operand,
  [node, rightNode]: readonly [TSESTree.Node, TSESTree.Node],
  right: () => Operand,
): Register {
  const at = b.at(node);
  const to = b.value({ op: 'move', from: left, at });
  const evaluate = b.newBlock();
  const done = b.newBlock();
  let test = to;
  if (operator === '??') test = b.prim('nullish', [to], node);
  if (operator === 'default') test = b.prim('absent', [to], node);
  const [yes, no] = operator === '||' ? [done, evaluate] : [evaluate, done];
  b.end({ op: 'branch', test, yes, no, at }, evaluate);
  const alternative = operator === '&&' ? undefined : { at: b.at(rightNode), isFallback: true };
  b.emit({ op: 'move', to, from: right(), alternative, at });
  b.enter(done);
  return to;
}

export function lowerConditional(b: Builder, node: TSESTree.ConditionalExpression): Register {
  const [yes, no, done] = [b.newBlock(), b.newBlock(), b.newBlock()];
  const to = b.temporary();
  const at = b.at(node);
  const lowerSide = (side: TSESTree.Node): void => {
    b.emit({
      op: 'move',
      to,
      from: b.expression(side),
      alternative: { at: b.at(side), isFallback: false },
      at,
    });
  };
  lowerCondition(b, node.test, { yes, no, next: yes });
  lowerSide(node.consequent);
  b.end({ op: 'jump', target: done }, no);
  lowerSide(node.alternate);
  b.enter(done);
  return to;
}
