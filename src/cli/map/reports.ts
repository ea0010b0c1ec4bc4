import { KINDS, type FindingKind } from '../../analysis/checks/finding-kind.ts';
import type { Finding } from '../../analysis/result.ts';
import type { Rule } from '../../rules/create-rule.ts';
import { rules, type RuleName } from '../../rules/index.ts';
import type { HandlingMap, MapReport } from './handling-map.ts';
import { startOf } from './places.ts';

const RULES = new Map<FindingKind, Rule>(
  Object.values(rules).flatMap((rule) => rule.kinds.map((kind) => [kind, rule])),
);

/**
 * Whether a finding makes a cell wrong. The others are listed after the tables. A call in the wrong order
 * does if an error leads to it.
 */
export const isAboutHandling = (kind: FindingKind, followsError: boolean): boolean =>
  KINDS[kind].isAboutHandling || (kind === 'invalid-order' && followsError);

export function ruleOf(kind: FindingKind): Rule {
  const rule = RULES.get(kind);
  if (!rule) throw new Error(`No rule reports ${kind}`);
  return rule;
}

/** The report of the finding at an index of a list. */
export function mapReportOf(finding: Finding, index: number): MapReport {
  const rule = ruleOf(finding.kind);
  return {
    number: index + 1,
    rule: rule.name as RuleName,
    place: startOf(finding.node),
    message: rule.text(finding),
  };
}

/** Every report of a map, including those outside its tables. */
export const reportsOf = (map: HandlingMap): readonly MapReport[] => [
  ...map.tables.flatMap((table) => table.reports),
  ...map.others,
];
