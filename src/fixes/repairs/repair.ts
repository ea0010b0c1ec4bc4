import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { exitsOf } from '../../syntax/exits.js';
import type { Handler } from '../../syntax/node-kinds.js';
import { isAwaited } from '../../syntax/usage.js';
import { OTHER_WORK, SAFE, STOPS, type Applicability } from '../applicability.js';
import type { FixContext, Unnamed } from '../candidate.js';
import { ChangedText, isConsistent, removed, type Change } from '../editing/change.js';
import { enclosingStatement, rangeWithComments } from '../editing/statements.js';
import { droppedBy, isUnknownCall, reaches } from '../preconditions/effects.js';
import { announcesRetry } from '../preconditions/prose.js';
import { simplified } from '../simplifier/simplified.js';
import { fatesIn } from '../verification/recovery.js';

/** An edit that follows from the path of a finding, before it is simplified. */
export interface Repair extends Unnamed {
  /** The code that ran between two attempts. */
  readonly between?: readonly TSESTree.Node[];
  /** Whether it may delete a statement. By default it may delete any. */
  readonly mayDrop?: (statement: TSESTree.Node) => boolean;
}

/** Simplifies repairs. Of those that then give the same text, the first remains. */
export function finished(context: FixContext, repairs: readonly Repair[]): Unnamed[] {
  const { sourceCode } = context;
  const byText = new Map<string, Unnamed>();
  for (const { between, mayDrop, ...repair } of repairs) {
    const edits = simplified(context, repair.change, between);
    if (!edits?.length || (mayDrop && !droppedBy(context, edits).every(mayDrop))) continue;
    const change = between ? [...edits, ...withoutRetryComment(context, edits)] : edits;
    const { text } = new ChangedText(sourceCode.text, change);
    if (!byText.has(text)) byText.set(text, { ...repair, change, isRepair: true });
  }
  return [...byText.values()];
}

/** Removes the comments about a retry that stand above its loop, its `try` or its call. */
function withoutRetryComment({ sourceCode, finding: { node, handler } }: FixContext, change: Change): Change {
  const statements = new Set([node, handler?.parent ?? node].flatMap((one) => enclosingStatement(one) ?? []));
  return [...statements].flatMap((statement) => {
    const range: TSESTree.Range = [rangeWithComments(sourceCode, statement)[0], statement.range[0]];
    return announcesRetry(sourceCode.text.slice(...range)) && isConsistent([...change, removed(range)])
      ? removed(range)
      : [];
  });
}

/** The code must not be retried for another reason than the finding's operation. */
export const safetyOfSingleAttempt = (context: FixContext, attempt: TSESTree.Node): Applicability =>
  reaches(
    context,
    attempt,
    (node, root) =>
      isAwaited(node) && isUnknownCall(context, node, root) && context.analysis.operationsAt(node).size === 0,
  )
    ? fatesIn(context.analysis, context.finding.call).includes('exits')
      ? STOPS
      : OTHER_WORK
    : SAFE;

/** Where errors newly leave a retry whose handler has never given up. */
export const newExitOf = (
  { body, parent }: Handler,
  place: TSESTree.Node = parent,
): TSESTree.Node | undefined =>
  exitsOf([body]).some(({ type }) => type === T.ThrowStatement) ? undefined : place;
