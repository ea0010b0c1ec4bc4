/* Compares the findings before and after a change. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Analysis, Finding } from '../../analysis/result.ts';
import { oncePer } from '../../support/memoize.ts';
import type { FindingKind } from '../../analysis/checks/finding-kind.ts';
import type { ChangedText, ToOld } from '../editing/change.ts';

interface Comparison {
  /** The findings that the change is for are gone. */
  readonly isResolved: boolean;
  /**
   * The findings were present in the analysis without types. One that only type information reveals cannot be
   * verified.
   */
  readonly wasSeen: boolean;
  /** A finding is new, or holds for more errors. */
  readonly isWorse: boolean;
  readonly newKinds: ReadonlySet<FindingKind>;
}

export function compareFindings(
  resolved: readonly Finding[],
  before: Analysis,
  after: Analysis,
  changed: ChangedText,
): Comparison {
  const toOld: ToOld = (offset) => changed.oldPosition(offset);
  const old = originalFindings(before);
  const now = findingsByKey(after, toOld);
  for (const key of revealedMistakes(resolved, after, toOld)) now.delete(key);

  const isNew = (key: string): boolean => (old.get(key)?.nodes.size ?? 0) < (now.get(key)?.nodes.size ?? 0);
  // 'swallowed' is exempt: an outer handler that already swallows may get the errors that a fix rethrows.
  const hasMoreErrors = (key: string, { kind, rows }: Group): boolean =>
    kind !== 'swallowed' && [...rows].some((row) => !old.get(key)?.rows.has(row));
  // Removing a resend must not lead to a commit after the failed send, even if the last attempt did so too.
  const commitsAfterFailure = ({ kind, call, deadTest }: Finding): boolean =>
    kind === 'resend' &&
    !deadTest &&
    after.allFindings.some(
      (other) => other.kind === 'commit-after-failed-send' && toOld(other.call.range[0]) === call.range[0],
    );

  const targets = resolved.map((finding) => kindAndPlaceOf(finding, (offset) => offset));
  const added = after.findings.filter((finding) => isNew(kindAndPlaceOf(finding, toOld)));
  return {
    isResolved: !targets.some((key) => now.has(key)) && !resolved.some(commitsAfterFailure),
    wasSeen: targets.every((key) => old.has(key)),
    isWorse: [...now].some(([key, group]) => isNew(key) || hasMoreErrors(key, group)),
    newKinds: new Set(added.map(({ kind }) => kind)),
  };
}

/** The keys of the findings that may look new after a change, although their mistakes were there before. */
function revealedMistakes(resolved: readonly Finding[], after: Analysis, toOld: ToOld): string[] {
  // Once a dead test is corrected, its recovery runs, and the analysis sees that unknown errors skip it.
  // Any other fix, such as an added rethrow, can reveal that a broken producer was reused all along. If the
  // fix itself keeps that producer, `safetyOfBreakages` detects it.
  const correctsTest = resolved.some(({ kind }) => kind === 'dead-test');
  const isRevealed = ({ kind, detail }: Finding): boolean =>
    correctsTest ? kind === 'swallowed' && detail === 'skipped' : kind === 'defunct-reuse';
  const keys = after.allFindings.filter(isRevealed).map((finding) => kindAndPlaceOf(finding, toOld));

  // After a second abort is removed, the first one is reported as unguarded in its place.
  for (const { kind, call, node, offender } of resolved) {
    if (kind === 'abort-loop' && node === offender) keys.push(`unguarded-abort ${call.range[0]}`);
  }
  return keys;
}

/** The findings of one kind at one position of the old text. */
interface Group {
  readonly kind: FindingKind;
  readonly nodes: Set<TSESTree.Node>;
  readonly rows: Set<string>;
}

/**
 * Groups all findings, including those that a more specific one hides. A fix that only reveals such a finding
 * adds no mistake.
 */
function findingsByKey({ allFindings }: Analysis, toOld: ToOld): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const finding of allFindings) {
    const key = kindAndPlaceOf(finding, toOld);
    const group = groups.getOrInsert(key, { kind: finding.kind, nodes: new Set(), rows: new Set() });
    group.nodes.add(finding.node);
    for (const row of finding.rows) group.rows.add(row);
  }
  return groups;
}

const originalFindings = oncePer((analysis: Analysis): ReadonlyMap<string, Group> =>
  findingsByKey(analysis, (offset) => offset),
);

const kindAndPlaceOf = ({ kind, node }: Finding, toOld: ToOld): string =>
  `${kind} ${toOld(node.range[0]) ?? 'new'}`;
