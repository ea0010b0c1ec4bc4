/* How often a retry loop runs: whether at least once, and whether at most a constant number of times. */
import { constantOf } from '../../support/syntax/constants.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isAbsentValue, type LoopNode } from '../../support/syntax/node-kinds.ts';
import { memberName } from '../../support/syntax/static-name.ts';
import { isMutated, isWritten } from '../../support/syntax/usage.ts';
import { isDeclaredAsExport, resolved, usesOf, variableOf } from '../../support/syntax/variables.ts';
import { ENTERS_LOOP, NEEDS_REVIEW, SAFE, weakest, type Applicability } from '../applicability.ts';
import { definitionOf } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { isKept, type Change } from '../editing/change.ts';
import { isRising, limitsIn, stepsIn } from '../editing/counters.ts';
import { classFieldOf } from '../editing/fields.ts';
import { conditionsOf, isLoopVariable } from '../editing/loops.ts';
import { statementListOf } from '../editing/statements.ts';
import type { RetryLoop } from './retry-loop.ts';

/** The length of an array literal that nothing changes, such as a list of delays. */
export function lengthOf(source: Source, expression: TSESTree.Node): number | undefined {
  const array = resolved(source, expression);
  if (array.type !== T.ArrayExpression || usesOf(source, expression).some(isMutated)) return undefined;
  // Another file can shorten `export const DELAYS = [100, 200]`.
  const variable = variableOf(source, expression);
  if (variable && isDeclaredAsExport(variable)) return undefined;
  return array.elements.some((element) => element?.type === T.SpreadElement)
    ? undefined
    : array.elements.length;
}

/** The value of an expression when a loop starts, if that is a constant. */
export function initialValueOf(
  context: FixContext,
  loop: LoopNode,
  expression: TSESTree.Node,
): number | boolean | undefined {
  const { sourceCode: source } = context;
  const valueOfName = (name: TSESTree.Node): number | boolean | undefined => {
    if (name.type === T.MemberExpression) {
      const field = classFieldOf(name);
      if (field?.type === T.PropertyDefinition && field.readonly && field.value?.type === T.Literal) {
        return constantOf(source, field.value);
      }
      return memberName(name) === 'length' ? lengthOf(source, name.object) : undefined;
    }
    if (!usesOf(source, name).some(isWritten)) {
      const definition = definitionOf(context, { source, node: name });
      return constantOf(definition.source, definition.node);
    }
    // A counter or flag of the loop still has the value of its declaration.
    const declarator = isLoopVariable(source, loop, name)
      ? variableOf(source, name)?.defs[0]?.node
      : undefined;
    if (declarator?.type !== T.VariableDeclarator || declarator.range[1] > name.range[0]) return undefined;
    const { init } = declarator;
    if (init && !isAbsentValue(init)) return constantOf(source, init, valueOfName);
    // In `let result; while (!result) …`, the variable starts as undefined, which `!` treats as false.
    return statementListOf(declarator.parent) && name.parent?.type === T.UnaryExpression ? false : undefined;
  };
  return constantOf(source, expression, valueOfName);
}

/** Judges a fix that runs the body of a loop without testing all its conditions first. */
export function safetyOfEntering(context: FixContext, loop: LoopNode, change: Change): Applicability {
  const { sourceCode: source } = context;
  if (loop.type === T.DoWhileStatement) return SAFE;
  // `for (const delay of [100, 200])` runs at least once.
  if ('right' in loop) return lengthOf(source, loop.right) ? SAFE : ENTERS_LOOP;
  const valueOf = (node: TSESTree.Node): number | boolean | undefined => initialValueOf(context, loop, node);
  const safetyOf = (test: TSESTree.Node): Applicability => {
    const value = valueOf(test);
    if (value) return SAFE; // the condition holds at the start
    // `let isDone = item.isDryRun; while (!isDone) …` skips the attempt on purpose.
    if (value !== undefined || !limitsIn(source, [test], stepsIn(source, loop)).has(test)) return ENTERS_LOOP;
    return NEEDS_REVIEW; // `attempt < maxAttempts` may not allow a first attempt
  };
  return weakest(
    ...conditionsOf(loop)
      .filter((test) => !isKept(test, change))
      .map(safetyOf),
  );
}

/**
 * Whether the counter in a test such as `attempt === 3` starts at a constant, and moves towards another
 * constant.
 */
function isConstantLimit(context: FixContext, { loop, steps }: RetryLoop, test: TSESTree.Node): boolean {
  const { sourceCode: source } = context;
  const valueOf = (node: TSESTree.Node): number => Number(initialValueOf(context, loop, node));
  const isComparison = test.type === T.BinaryExpression;
  // `while (retries--)` counts down to zero.
  const gap = isComparison ? valueOf(test.right) - valueOf(test.left) : -valueOf(test);
  // Whether the left side gains on the right one: it counts up, or the right side counts down.
  const rises = isComparison && (isRising(source, test.left, steps) ?? !isRising(source, test.right, steps));
  // `attempt > 1` is reached even if the counter starts at 1, but `attempt === 0` is a way to say "no limit".
  const isEquality = !isComparison || /^[=!]/.test(test.operator);
  return Number.isFinite(gap) && (!isEquality || (rises ? gap > 0 : gap < 0));
}

/** Whether the number of attempts is a finite constant. A limit from a setting may be `Infinity`. */
export const hasConstantAttempts = (context: FixContext, retry: RetryLoop): boolean =>
  retry.isBounded &&
  [...retry.headLimits, ...retry.failureLimits.keys()].every((test) => isConstantLimit(context, retry, test));
