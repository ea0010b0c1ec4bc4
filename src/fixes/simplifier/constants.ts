/* Replaces the counters and flags of a removed retry with their values. */
import { constantOf } from '../../support/syntax/constants.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType, isBoolean, isFunction, isLoop } from '../../support/syntax/node-kinds.ts';
import { discardOf } from '../../support/syntax/promise-chain.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import type { Source } from '../candidate.ts';
import { replaced, type Edit } from '../editing/change.ts';
import { isTested } from '../editing/dead-branch.ts';
import { substituted } from '../editing/names.ts';
import { enclosingStatement, statementListOf, siblingsAfter } from '../editing/statements.ts';
import type { Rewrite } from './rewrite.ts';

/** The target and the value of the statement `let flag = value` or `flag = value`. */
function assignmentOf(node: TSESTree.Node): readonly [TSESTree.Node, TSESTree.Node | null] | undefined {
  if (node.type === T.VariableDeclarator) return [node.id, node.init];
  const isAssignment = node.type === T.AssignmentExpression && node.operator === '=' && discardOf(node);
  return isAssignment ? [node.left, node.right] : undefined;
}

/** `canRetry = error.retriable && false; if (!canRetry) …` tests a constant. */
export const foldFlag: Rewrite = (source, node, { isPure }) => {
  const [flag, value] = assignmentOf(node) ?? [];
  if (!value || !node.parent || !statementListOf(node.parent)) return undefined;

  // First `error.retriable && false` becomes `false`.
  if (value.type === T.LogicalExpression && value.operator !== '??') {
    const { left, right, operator } = value;
    const deciding = [left, right].filter(isBoolean).find((operand) => operand.value === (operator === '||'));
    if (!deciding) return undefined;
    return (left === deciding || isPure(left)) && [replaced(value.range, deciding.range)];
  }

  // A later step puts that constant into the tests of the flag.
  if (!isBoolean(value)) return undefined;
  const uses = usesOf(source, flag);
  const [next] = siblingsAfter(node.parent);
  const isConstant = !uses.some(isWritten);
  const isInNextTest = (use: TSESTree.Node): boolean =>
    next?.type === T.IfStatement &&
    enclosingStatement(use) === next &&
    contains(next.test, use) &&
    isPure(next.test);
  const tests = uses.filter((use) => isTested(use) && (isConstant || isInNextTest(use)));
  return tests.length > 0 && tests.map(({ range }) => replaced(range, String(value.value)));
};

/** How much `n++` or `n -= 1` adds. NaN for any other assignment. */
function incrementOf(source: Source, step: TSESTree.Node): number {
  if (step.type === T.UpdateExpression) return step.operator === '++' ? 1 : -1;
  const isStep = step.type === T.AssignmentExpression && /^[+-]=$/.test(step.operator);
  return isStep ? Number(constantOf(source, step.right)) * (step.operator === '+=' ? 1 : -1) : NaN;
}

/** What a counter's assignment has added when a read is reached. NaN if that depends on the path. */
function addedBefore(
  source: Source,
  counter: TSESTree.Node,
  write: TSESTree.Node,
  read: TSESTree.Node,
): number {
  const { parent: step = write } = write;
  const mayRepeat = [step, read]
    .flatMap((node) => source.getAncestors(node))
    .some((outer) => (isLoop(outer) || isFunction(outer)) && !contains(outer, counter));
  const statement = discardOf(step);
  // In a loop or a callback the step may run any number of times. In `log(++attempt)` its value is used.
  if (mayRepeat || !statement) return NaN;
  if (read.range[1] <= step.range[0]) return 0;
  return siblingsAfter(statement).some((next) => contains(next, read)) ? incrementOf(source, step) : NaN;
}

/**
 * Whether an expression only formats its operands or passes them on. Elsewhere a literal may not compile
 * where a variable does, as in `0 === MAX_RETRIES` or `DELAYS[3]`.
 */
const formatsOperands = (node: TSESTree.Node): boolean =>
  hasType(node, [T.TemplateLiteral, T.CallExpression, T.NewExpression, T.Property, T.ReturnStatement]) ||
  (node.type === T.BinaryExpression && node.operator === '+');

/** Writes a number in the place of a read. `try ${attempt + 1}` becomes `try 1`, which prints the same. */
function withNumber(source: Source, read: TSESTree.Node, value: number): Edit | undefined {
  const { parent } = read;
  if (!parent || !Number.isInteger(value) || value < 0) return undefined;
  const sum =
    parent.type === T.BinaryExpression &&
    constantOf(source, parent, (name) => (name === read ? value : undefined));
  if (typeof sum === 'number') return withNumber(source, parent, sum);
  if (!formatsOperands(parent)) return undefined;
  const [start, end] = read.range;
  const isPlaceholder =
    parent.type === T.TemplateLiteral &&
    parent.parent.type !== T.TaggedTemplateExpression &&
    source.text.slice(start - 2, end + 1) === `\${${source.getText(read)}}`;
  return isPlaceholder ? replaced([start - 2, end + 1], String(value)) : substituted(read, String(value));
}

/** Replaces the reads of a counter that no longer counts. Its declaration is then unused, and goes too. */
export const inlineCounter: Rewrite = (source, node, { onlyArgumentOf }) => {
  // A counter is a variable with its initial value, or a parameter with its only argument.
  const isVariable =
    node.type === T.VariableDeclarator && statementListOf(node.parent) && node.parent.kind !== 'const';
  const [counter, start] = isVariable
    ? [node.id, node.init]
    : [node.type === T.AssignmentPattern ? node.left : node, onlyArgumentOf(node)];
  if (start?.type !== T.Literal || typeof start.value !== 'number') return undefined;
  const initial = start.value;
  const uses = usesOf(source, counter);
  const writes = uses.filter(isWritten);
  const valueAt = (read: TSESTree.Node): number =>
    writes.reduce((sum, write) => sum + addedBefore(source, counter, write, read), initial);
  const edits = uses.filter((use) => !isWritten(use)).map((read) => withNumber(source, read, valueAt(read)));
  return edits.length > 0 && edits.every((edit) => edit !== undefined) && edits;
};
