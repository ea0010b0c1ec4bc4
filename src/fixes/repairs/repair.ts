import { enclosingTry } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { exitsOf } from '../../support/syntax/exits.js';
import { hasType, isLoop, type Handler } from '../../support/syntax/node-kinds.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { usesOf, variableOf } from '../../support/syntax/variables.js';
import { childrenOf } from '../../support/syntax/walk.js';
import {
  KEEPS_COMMENT,
  MENTIONS_RETRY,
  OTHER_WORK,
  SAFE,
  STOPS,
  weakest,
  type Applicability,
} from '../applicability.js';
import { meetsConditions } from '../autofixes.js';
import { isSafeDeletion } from '../deletion-gate.js';
import type { FixContext, Source, Unnamed } from '../candidate.js';
import { nodesTouchedBy, statementsDeletedBy } from '../editing/affected.js';
import { ChangedText, isKept, type Change } from '../editing/change.js';
import { enclosingStatement, siblingsAfter } from '../editing/statements.js';
import { doesOnly } from '../effects.js';
import { orphansComment } from '../preconditions/comments.js';
import { announcesRetry, isProse } from '../preconditions/prose.js';
import { inlineCounter } from '../simplifier/constants.js';
import { DELETIONS, REWRITES } from '../simplifier/rewrites.js';
import { simplified } from '../simplifier/simplified.js';
import { fatesIn } from '../verification/recovery.js';
import { safetyOfEntering } from './attempt-count.js';
import { awaitsUnknownCode } from '../preconditions/failures.js';
import { leavesGiveUpTest } from './give-up-test.js';

/** An edit that follows from the path of a finding, before it is simplified. */
export interface Repair extends Unnamed {
  /** The code that ran between two attempts. */
  readonly between?: readonly TSESTree.Node[];
  /** Whether it may delete a statement. By default it may delete any. */
  readonly mayDrop?: (statement: TSESTree.Node) => boolean;
}

/** Simplifies a repair fully, unless that would add text to what is otherwise an autofix. */
function simplifiedRepair(
  context: FixContext,
  { change, autofix }: Unnamed,
  between: Repair['between'],
): Change | undefined {
  const deadCode = autofix?.is === 'remove-branch' ? autofix.deadCode : [];
  // A counter that has lost its `++attempts > 3` would be replaced with the wrong number.
  const isCountOff = losesCount(context.sourceCode, change, []);
  const full = simplified(
    context,
    change,
    between,
    REWRITES.filter((rewrite) => !isCountOff || rewrite !== inlineCounter),
  );
  if (!full || !autofix || isSafeDeletion(context, full, deadCode) || !meetsConditions(context, autofix)) {
    return full;
  }
  const plain = simplified(context, change, between, DELETIONS);
  return plain && isSafeDeletion(context, plain, deadCode) ? plain : full;
}

/** Simplifies each repair, and drops those that give the same text as an earlier one. */
export function finished(context: FixContext, repairs: readonly Repair[]): Unnamed[] {
  const { sourceCode } = context;
  const byText = new Map<string, Unnamed>();
  for (const { between, mayDrop, ...repair } of repairs) {
    const edits = simplifiedRepair(context, repair, between);
    if (!edits?.length || (mayDrop && !statementsDeletedBy(sourceCode, edits).every(mayDrop))) continue;
    if (losesCount(sourceCode, repair.change, edits)) continue;
    if (between && leavesGiveUpTest(context, edits, between)) continue;
    const { text } = new ChangedText(sourceCode.text, edits);
    const prose =
      between && leavesRetryProse(context, edits)
        ? MENTIONS_RETRY
        : orphansComment(sourceCode, edits)
          ? KEEPS_COMMENT
          : SAFE;
    const applicability = weakest(repair.applicability ?? SAFE, prose, safetyOfRemovedLoops(context, edits));
    if (!byText.has(text)) byText.set(text, { ...repair, change: edits, applicability, isRepair: true });
  }
  return [...byText.values()];
}

/**
 * A loop may have run zero times. If a change removes the loop but keeps its body, that body now always runs.
 */
function safetyOfRemovedLoops(context: FixContext, change: Change): Applicability {
  const { sourceCode } = context;
  const loops = nodesTouchedBy(sourceCode, change)
    .filter(isLoop)
    .filter(
      (loop) => !isKept(loop, change) && sourceCode.getTokens(loop.body).some((one) => isKept(one, change)),
    );
  return weakest(...loops.map((loop) => safetyOfEntering(context, loop, change)));
}

/**
 * Whether an edit replaces a test such as `++attempts > 3`, although the finished change still reads that
 * counter.
 */
const losesCount = (source: Source, edit: Change, finished: Change): boolean =>
  nodesTouchedBy(source, edit).some(
    (node) =>
      node.type === T.UpdateExpression &&
      node.parent.type === T.BinaryExpression &&
      !isKept(node, edit) &&
      usesOf(source, node.argument).some((use) => isKept(use, finished)),
  );

/**
 * Whether a string or a comment in or beside a removed retry, or in the handler around it, still speaks of
 * it. No change rewords the user's text.
 */
function leavesRetryProse({ sourceCode, finding: { node, handler } }: FixContext, change: Change): boolean {
  const statements = [node, handler?.parent ?? node].flatMap((one) => enclosingStatement(one) ?? []);
  const outer = statements.flatMap((one) => enclosingTry(one)?.handler ?? []);
  const endings = isLoop(node)
    ? siblingsAfter(node)
        .slice(0, 1)
        .filter((one) => exitsOf([one]).length > 0)
    : [];
  return [...statements, ...endings, ...outer]
    .flatMap((one) => [
      ...sourceCode.getCommentsBefore(one),
      ...sourceCode.getTokens(one, { includeComments: true }),
    ])
    .some((token) => isProse(token) && isKept(token, change) && announcesRetry(token.value));
}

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

/**
 * Lowers the tier if the attempt also awaits other work, such as a database call, which would lose its retry
 * too.
 */
export function safetyOfSingleAttempt(context: FixContext, attempt: TSESTree.Node): Applicability {
  const { analysis, finding } = context;
  if (!awaitsUnknownCode(context, attempt)) {
    return SAFE;
  }
  return fatesIn(analysis, finding.call).includes('exits') ? STOPS : OTHER_WORK;
}

/**
 * For a retry whose handler never throws, the place from which errors will now propagate. Undefined if it can
 * throw already.
 */
export const newExitOf = (
  { body, parent }: Handler,
  place: TSESTree.Node = parent,
): TSESTree.Node | undefined =>
  exitsOf([body]).some(({ type }) => type === T.ThrowStatement) ? undefined : place;
