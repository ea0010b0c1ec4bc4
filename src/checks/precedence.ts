/* One mistake, one report: where two findings describe the same mistake, the more specific one is reported. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { Finding, FindingKind } from '../analysis/result.js';

/** For each kind, the kinds that supersede it when both are about the same error. */
const SUPERSEDED_BY: Partial<Record<FindingKind, readonly FindingKind[]>> = {
  'abort-loop': ['abortable-test'],
  'futile-retry': ['resend', 'abort-loop', 'abortable-test'],
  'defunct-reuse': [
    'resend',
    'futile-retry',
    'swallowed',
    'abort-loop',
    'commit-after-failed-send',
    'replay',
    'missing-rewind',
  ],
  swallowed: ['resend', 'futile-retry', 'commit-after-failed-send', 'abort-loop', 'abortable-test', 'replay'],
  'commit-after-failed-send': ['resend'],
};

const isInside = (inner: TSESTree.Node, outer: TSESTree.Node): boolean =>
  inner.range[0] >= outer.range[0] && inner.range[1] <= outer.range[1];

/** Whether `other` is the more specific finding about the mistake of `finding`. */
export function supersedes(other: Finding, finding: Finding): boolean {
  if (
    finding.error !== undefined &&
    other.error === finding.error &&
    SUPERSEDED_BY[finding.kind]?.includes(other.kind)
  )
    return true;
  switch (finding.kind) {
    // One repetition can be wrong after several errors.
    case 'defunct-reuse':
      return other.node === finding.node && (other.kind === 'replay' || other.kind === 'futile-retry');
    case 'futile-retry':
      return other.node === finding.node && other.kind === 'replay';
    case 'unguarded-abort':
      return (
        (other.kind === 'abort-after-commit' && other.offender === finding.offender) ||
        (other.kind === 'floating' && other.call === finding.call)
      );
    case 'swallowed':
      return other.kind === 'floating' && other.detail !== 'unheard' && isInside(finding.node, other.node);
    case 'left-open':
      return (
        (other.kind === 'invalid-call' && other.detail !== 'arguments' && other.call === finding.call) ||
        (other.kind === 'floating' && other.call === finding.call)
      );
    case 'outside':
      return other.detail === 'discarded-handle' && other.call === finding.related;
    case 'floating':
      return other.kind === 'invalid-call' && other.call === finding.call;
    case 'parallel-sends':
      return other.kind === 'floating' && (other.call === finding.call || other.node === finding.node);
    case 'missing-rewind':
      return other.kind === 'swallowed' && other.node === finding.node;
    case 'abort-loop':
      return (
        other.kind === 'abort-after-commit' &&
        other.offender === finding.offender &&
        finding.offender !== finding.call
      );
    case 'invalid-order':
      return (other.kind === 'invalid-call' || other.kind === 'floating') && other.call === finding.call;
    case 'dead-test':
      return other.kind === 'abortable-test' && other.offender === finding.node;
    default:
      return false;
  }
}

/** Whether two findings of one kind are the same mistake. */
export function isSameMistake(a: Finding, b: Finding): boolean {
  if (a.kind !== b.kind) return false;
  if (a.producer !== undefined && a.producer === b.producer) return true;
  if (a.node === b.node) return a.kind !== 'invalid-producer' || a.detail === b.detail;
  return (
    (a.kind === 'resend' && a.error === b.error) ||
    (a.kind === 'defunct-reuse' && a.offender !== undefined && a.offender === b.offender)
  );
}

/** Of findings that are one mistake, these are reported: a commit in doubt is the likelier and the worse case. */
const isPreferred = ({ detail }: Finding): boolean =>
  detail === 'doubt' || detail === 'loop' || detail === 'stranded';

/** The findings that are reported. */
export function reportedAmong(findings: readonly Finding[]): Finding[] {
  // Findings that supersede each other share an error, a call or a node, except for a floating promise and a handler inside of it.
  const related = new Map<unknown, Finding[]>();
  const keysOf = ({ error, node, call, offender, producer, related: place, kind }: Finding): unknown[] =>
    [
      error,
      node,
      call,
      offender,
      producer,
      kind === 'floating' ? kind : kind === 'outside' ? place : undefined,
    ].filter((key) => key !== undefined);
  for (const finding of findings)
    for (const key of keysOf(finding)) if (!related.get(key)?.push(finding)) related.set(key, [finding]);
  const othersOf = (finding: Finding): Finding[] =>
    [...keysOf(finding), ...(finding.kind === 'swallowed' ? ['floating'] : [])].flatMap(
      (key) => related.get(key) ?? [],
    );
  const reported = new Set<Finding>();
  const nodes = new Map<TSESTree.Node, Finding[]>();
  for (const finding of [...findings.filter(isPreferred), ...findings.filter((one) => !isPreferred(one))]) {
    if (nodes.get(finding.node)?.some((other) => isSameMistake(other, finding))) continue;
    if (
      othersOf(finding).some(
        (other) => supersedes(other, finding) || (reported.has(other) && isSameMistake(other, finding)),
      )
    )
      continue;
    reported.add(finding);
    nodes.set(finding.node, [...(nodes.get(finding.node) ?? []), finding]);
  }
  return findings.filter((finding) => reported.has(finding));
}
