/*
 * Turns repairs into candidate fixes. A repair is the smallest edit that removes a mistake, such as a `throw`
 * in place of a second send. It often leaves useless code behind, as in `catch (error) { throw error; }`,
 * which the simplifier removes here.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { SAFE, safeIf, weakest } from '../applicability.ts';
import { meetsConditions } from '../autofixes.ts';
import { isSafeDeletion } from '../deletion-gate.ts';
import type { FixContext, Source, Unnamed } from '../candidate.ts';
import { nodesTouchedBy, statementsDeletedBy } from '../editing/affected.ts';
import { ChangedText, isKept, type Change } from '../editing/change.ts';
import { inlineCounter } from '../simplifier/constants.ts';
import { DELETIONS, REWRITES } from '../simplifier/rewrites.ts';
import { simplified } from '../simplifier/simplified.ts';
import { leavesGiveUpTest } from './give-up-test.ts';
import { outdatesProse, safetyOfRemovedLoops } from './repair-safety.ts';

/** An edit that follows from the path of a finding, before it is simplified. */
export interface Repair extends Unnamed {
  /** The code that ran between two attempts, which may be none. Absent if the repair removes no retry. */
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
  const isCountOff = losesCount(context.sourceCode, change);
  const full = simplified(
    context,
    change,
    between,
    REWRITES.filter((rewrite) => !isCountOff || rewrite !== inlineCounter),
  );
  if (!full || !autofix) return full;
  // It is an autofix as it is, or cannot become one.
  if (isSafeDeletion(context, full, deadCode) || !meetsConditions(context, autofix)) return full;

  const onlyDeleting = simplified(context, change, between, DELETIONS);
  return onlyDeleting && isSafeDeletion(context, onlyDeleting, deadCode) ? onlyDeleting : full;
}

/**
 * The candidates for some repairs, each simplified and judged. A repair is dropped if its simplified
 * form is wrong, or has the same text as an earlier one.
 */
export function finished(context: FixContext, repairs: readonly Repair[]): Unnamed[] {
  const { sourceCode } = context;
  const byText = new Map<string, Unnamed>();
  for (const { between, mayDrop, ...repair } of repairs) {
    const edits = simplifiedRepair(context, repair, between);
    if (!edits?.length) continue;
    if (mayDrop && !statementsDeletedBy(sourceCode, edits).every(mayDrop)) continue;
    if (losesCount(sourceCode, repair.change, edits)) continue;
    if (between && leavesGiveUpTest(context, edits, between)) continue;

    const { text } = new ChangedText(sourceCode.text, edits);
    const prose = safeIf(!outdatesProse(context, edits, between !== undefined));
    const applicability = weakest(repair.applicability ?? SAFE, prose, safetyOfRemovedLoops(context, edits));
    if (!byText.has(text)) byText.set(text, { ...repair, change: edits, applicability, isRepair: true });
  }
  return [...byText.values()];
}

/**
 * Whether an edit replaces a test such as `++attempts > 3`, although a use of that counter survives
 * `simplifiedEdit`. Without that argument, every use survives.
 */
const losesCount = (source: Source, edit: Change, simplifiedEdit: Change = []): boolean =>
  nodesTouchedBy(source, edit).some(
    (node) =>
      node.type === T.UpdateExpression &&
      node.parent.type === T.BinaryExpression &&
      !isKept(node, edit) &&
      usesOf(source, node.argument).some((use) => isKept(use, simplifiedEdit)),
  );
