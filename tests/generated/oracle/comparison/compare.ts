/* Compares the findings of the analysis with the violations that the runs of a program show. */
import type { Analysis, Finding } from '../../../../src/analysis/result.ts';
import { INVARIANTS, type Reporters, type Violation } from '../../../harness/oracle/invariants.ts';
import type { Exploration } from './explore.ts';

/**
 * - `confirmed`: a run shows what the finding says, for every row that it names.
 * - `masked`: no run gets that far, because the client refuses an earlier call. The analysis assumes that a
 *   call may succeed. Or a failed abort ends in an exit, so that no run shows which error was handled.
 * - `false`: neither.
 */
export type Verdict = 'confirmed' | 'masked' | 'false';

const covers = ({ loc }: Finding['node'], line: number | undefined): boolean =>
  line !== undefined && loc.start.line <= line && line <= loc.end.line;

const coversAny = (node: Finding['node'], lines: Iterable<number | undefined>): boolean =>
  [...lines].some((line) => covers(node, line));

/** Whether a finding says that the violation happens. */
function predicts(finding: Finding, { invariant, event, error }: Violation): boolean {
  const { kinds }: Reporters = INVARIANTS[invariant];
  if (!kinds.includes(finding.kind)) return false;
  if (invariant === 'sent-others' && finding.detail !== 'unproven') return false;
  if (['unguarded-abort', 'left-open', 'floating'].includes(finding.kind)) {
    return covers(finding.call, event?.line);
  }
  return finding.error === undefined || !error?.fault || covers(finding.call, error.line);
}

/** Whether a finding is about the mistake that leads to the violation. */
function explains({ kind, call, offender = call }: Finding, { invariant, event, error }: Violation): boolean {
  const { causes }: Reporters = INVARIANTS[invariant];
  return (
    causes.includes(kind) && [call, offender].some((node) => coversAny(node, [event?.line, error?.line]))
  );
}

/** Whether an invariant corresponds to the finding's kind. Runs say nothing about the others. */
export const isCheckable = ({ kind }: Finding): boolean =>
  Object.values<Reporters>(INVARIANTS).some(({ kinds }) => kinds.includes(kind));

/** The rows that a finding names and no run shows; undefined if no run shows the finding at all. */
function unshownRows(finding: Finding, { shown, rowsOf }: Exploration): string[] | undefined {
  const showing = shown.filter((violation) => predicts(finding, violation));
  if (showing.length === 0) return undefined;
  // Combinations of failures are not tried for every row, and the client's own refusals have none.
  if (
    finding.error === undefined ||
    showing.some(({ error, isCompound }) => isCompound || (error && !error.fault))
  ) {
    return [];
  }
  const rows = new Set(
    showing.flatMap(({ error }) => (error?.fault ? [...rowsOf(error.fault.variant)] : [])),
  );
  return [...finding.rows].filter((row) => !rows.has(row));
}

/** Judges a finding by the runs of its program. */
export function verdictOn(finding: Finding, exploration: Exploration): Verdict {
  if (unshownRows(finding, exploration)?.length === 0) return 'confirmed';
  const { accepted, failedBeforeRefusal, failedBeforeExit, hasRefusal } = exploration;
  if (finding.kind === 'unguarded-abort' && coversAny(finding.call, failedBeforeExit)) return 'masked';
  const isMasked = coversAny(finding.call, accepted)
    ? finding.error !== undefined && coversAny(finding.call, failedBeforeRefusal)
    : hasRefusal;
  return isMasked ? 'masked' : 'false';
}

/** A finding that is not confirmed, in words. */
export function describeFinding(finding: Finding, exploration: Exploration): string {
  const { kind, detail, node, operation, call } = finding;
  const rows = unshownRows(finding, exploration)?.slice(0, 3).join(', ');
  return `${kind}${detail ? `/${detail}` : ''} on line ${node.loc.start.line} about ${operation} on line ${call.loc.start.line}${rows ? ` for ${rows}` : ''}`;
}

/**
 * How many violations the runs show, minor ones aside, and how many of them are found. Each pair of lines
 * counts once.
 */
export function recallOf(
  { allFindings }: Analysis,
  { shown }: Exploration,
): { violations: number; reported: number } {
  const distinct = new Map(
    shown
      .filter(({ isMinor }) => !isMinor)
      .map((one) => [[one.invariant, one.event?.line, one.error?.line].join(), one]),
  );
  const reported = [...distinct.values()].filter((violation) =>
    allFindings.some((finding) => predicts(finding, violation) || explains(finding, violation)),
  );
  return { violations: distinct.size, reported: reported.length };
}
