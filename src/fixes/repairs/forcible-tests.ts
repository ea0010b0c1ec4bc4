/* Decides whether a repair may replace a test, such as `++attempts > 3`, with `true` or `false`. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import { childrenOf } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { doesOnly } from '../effects.ts';

/**
 * Whether a condition can be replaced by a constant. It may count the attempts, but must do nothing else.
 * An unknown `shouldRetry(error)` may also record a metric, whatever its name.
 */
export function canForce(context: FixContext, test: TSESTree.Node): boolean {
  const { sourceCode } = context;
  if (doesOnly(context, test, 'assign', 'compute')) return true;
  if (test.type === T.UpdateExpression) return isLocal(sourceCode, test.argument);
  const combines =
    hasType(test, [T.LogicalExpression, T.BinaryExpression]) ||
    ('operator' in test && test.operator === '!') ||
    calledMethod(test)?.name === 'includes';
  return combines && childrenOf(test, sourceCode.visitorKeys).every((operand) => canForce(context, operand));
}

/** Whether a variable belongs to a function or a block, and not to the module. */
export const isLocal = (source: Source, name: TSESTree.Node): boolean =>
  (variableOf(source, name)?.scope.block ?? source.ast) !== source.ast;
