/*
 * Cleans up after an edit, by applying rewrites until none applies. A rewrite that was already possible
 * before the edit is skipped, so unrelated code stays as its author wrote it.
 */
import { contains, enclosingFunction, topLevelOf } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import {
  TYPE_DECLARATIONS,
  hasType,
  isBoolean,
  isEmptyBlock,
  isFunction,
  isLoop,
} from '../../support/syntax/node-kinds.ts';
import { referencesTo } from '../../support/syntax/function-references.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { removed, spanOf, type Change } from '../editing/change.ts';
import { isTested } from '../editing/dead-branch.ts';
import { alwaysEnds } from '../editing/loops.ts';
import { deleted } from '../editing/removal.ts';
import { isSameCode } from '../editing/statements.ts';
import { withCommentsOnOwnLines } from '../editing/trailing-comments.ts';
import { doesOnly } from '../effects.ts';
import { isBackoff } from './backoff.ts';
import { changeOf, edited, originalNodeOf, enclosingOriginalOf, type Draft } from './draft.ts';
import { reversesTest } from './reversed-test.ts';
import type { Rewrite } from './rewrite.ts';
import { REWRITES } from './rewrites.ts';

const MAX_STEPS = 40;

/** The top-level statements that can be parsed without the rest of their file. */
const STANDALONE = [
  T.FunctionDeclaration,
  T.ClassDeclaration,
  T.VariableDeclaration,
  T.ExportNamedDeclaration,
  T.ExportDefaultDeclaration,
  T.ExpressionStatement,
  ...TYPE_DECLARATIONS,
];

/** The range of the top-level declaration that holds all of an edit, if the edit starts in a function. */
function declarationAround({ sourceCode }: FixContext, edit: Change): TSESTree.Range | undefined {
  const [from, to] = spanOf(edit);
  const fn = enclosingFunction(sourceCode.getNodeByRangeIndex(from) ?? sourceCode.ast);
  const top = fn && topLevelOf(fn);
  return top && hasType(top, STANDALONE) && to <= top.range[1] ? top.range : undefined;
}

/**
 * An edit together with the simplifications that it allows. Undefined if it leaves a constant condition, an
 * empty branch, a loop that runs once, or a test whose sense is reversed.
 *
 * @param between - The code that ran between two attempts, if the edit removes a retry.
 */
export function simplified(
  context: FixContext,
  edit: Change,
  between: readonly TSESTree.Node[] = [],
  rewrites: readonly Rewrite[] = REWRITES,
): Change | undefined {
  const { sourceCode } = context;
  const { text, ast } = sourceCode;
  // These ranges are in the linted text. To parse less, the draft omits all statements but the edited one.
  const [codeStart, codeEnd] = spanOf(ast.body.length > 0 ? ast.body : [ast]);
  const declaration = declarationAround(context, edit);
  const omitted = declaration
    ? [removed([codeStart, declaration[0]]), removed([declaration[1], codeEnd])]
    : [];
  // The text before the file's first statement and after its last, such as comments, stays in the draft.
  const [headLength, tailLength] = declaration ? [codeStart, text.length - codeEnd] : [0, 0];

  let draft = edited(context, { source: sourceCode }, [...omitted, ...edit]);
  for (let step = 0; draft && step < MAX_STEPS; step++) {
    const { source } = draft;
    const nodes = nodesIn(source, source.ast);
    const change = nextStep(context, draft, nodes, between, rewrites);
    if (change) {
      draft = edited(context, draft, withCommentsOnOwnLines(source, change));
      continue;
    }
    if (hasNewUselessCode(context, draft, nodes)) return undefined;
    if (between.length > 0 && reversesTest(context, draft)) return undefined;
    const rangeInDraft: TSESTree.Range = [headLength, source.text.length - tailLength];
    return changeOf(draft, rangeInDraft, declaration ?? [0, text.length]);
  }
  return undefined;
}

/** Deletes a statement that only prepared the next attempt, or else applies the first rewrite that is new. */
function nextStep(
  context: FixContext,
  draft: Draft,
  nodes: readonly TSESTree.Node[],
  between: readonly TSESTree.Node[],
  rewrites: readonly Rewrite[],
): Change | undefined {
  for (const node of between.length > 0 ? nodes.filter(({ type }) => type === T.ExpressionStatement) : []) {
    const old = originalNodeOf(context, draft, node);
    if (old && between.some((code) => contains(code, old)) && isBackoff(context, node, old)) {
      return [deleted(draft.source, node)];
    }
  }

  // Code that the fix has written has no original, and counts as pure.
  const wasPure = (old: TSESTree.Node | undefined): boolean => !old || doesOnly(context, old, 'compute');
  const before = { target: context.target, isPure: wasPure, onlyArgumentOf: () => undefined };
  const now = {
    ...before,
    isPure: (node: TSESTree.Node) => wasPure(enclosingOriginalOf(context, draft, node)),
    onlyArgumentOf: (node: TSESTree.Node) => onlyArgumentOf(context, draft, node),
  };
  for (const rewrite of rewrites) {
    for (const node of nodes) {
      const change = rewrite(draft.source, node, now);
      if (!change) continue;
      const old = originalNodeOf(context, draft, node);
      const wasPossible = old && rewrite(context.sourceCode, old, before);
      if (!wasPossible) return change;
    }
  }
  return undefined;
}

/**
 * The argument, or default value, that a parameter gets in all remaining calls of its function. Undefined
 * unless the draft has lost a recursive call. Without `publish(attempt + 1)`, it is the `0` of `publish(0)`.
 */
function onlyArgumentOf(
  context: FixContext,
  draft: Draft,
  parameter: TSESTree.Node,
): TSESTree.Node | undefined {
  const { sourceCode } = context;
  if (!parameter.parent || !isFunction(parameter.parent)) return undefined;
  const old = originalNodeOf(context, draft, parameter);
  const fn = old?.parent;
  if (!fn || !isFunction(fn)) return undefined;
  const position = parametersOf(fn).findIndex((other) => other === old);
  if (position < 0) return undefined; // the node is the function's name or body
  const uses = referencesTo(sourceCode, fn) ?? [];
  // A use outside the function remains, although the draft may omit it.
  const remaining = uses.filter((use) => !contains(fn, use) || draft.origins.includes(use.range[0]));
  const [first, ...others] = remaining.map((use) => {
    const call = use.parent?.type === T.CallExpression && use.parent.callee === use ? use.parent : undefined;
    if (!call || call.arguments.some(({ type }) => type === T.SpreadElement)) return undefined;
    return call.arguments[position] ?? (old.type === T.AssignmentPattern ? old.right : undefined);
  });
  const isOnlyOne = first && others.every((other) => other && isSameCode(sourceCode, [first], [other]));
  const hasLostRecursion = remaining.length < uses.length;
  return isOnlyOne && hasLostRecursion ? first : undefined;
}

/** Whether a draft has gained an empty branch, a constant test or a loop that runs once. */
const hasNewUselessCode = (context: FixContext, draft: Draft, nodes: readonly TSESTree.Node[]): boolean =>
  nodes.some((node) => {
    if (node.type === T.IfStatement && isEmptyBlock(node.consequent)) {
      const oldBranch = originalNodeOf(context, draft, node.consequent);
      return !oldBranch || !isEmptyBlock(oldBranch);
    }
    if (isBoolean(node) && isTested(node)) return !originalNodeOf(context, draft, node);
    if (!isLoop(node) || !alwaysEnds(draft.source, node, node.body)) return false;
    const oldLoop = originalNodeOf(context, draft, node);
    const ranOnceBefore = oldLoop && isLoop(oldLoop) && alwaysEnds(context.sourceCode, oldLoop, oldLoop.body);
    return !ranOnceBefore;
  });
