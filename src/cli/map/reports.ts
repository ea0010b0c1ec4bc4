import { KINDS, type FindingKind } from '../../analysis/checks/finding-kind.js';
import type { Finding } from '../../analysis/result.js';
import type { Rule } from '../../rules/create-rule.js';
import { rules, type RuleName } from '../../rules/index.js';
import type { HandlingMap, MapReport } from './handling-map.js';
import { placeOf } from './places.js';

const RULES = new Map<FindingKind, Rule>(
  Object.values(rules).flatMap((rule) => rule.kinds.map((kind) => [kind, rule])),
);

/** Whether findings of a kind make a cell wrong. The others are listed after the tables. */
export const isAboutHandling = (kind: FindingKind): boolean => KINDS[kind].isAboutHandling;

export function ruleOf(kind: FindingKind): Rule {
  const rule = RULES.get(kind);
  if (!rule) throw new Error(`No rule reports ${kind}`);
  return rule;
}

/** The report of the finding at an index of a list. */
export function reportOf(finding: Finding, index: number): MapReport {
  const rule = ruleOf(finding.kind);
  return {
    number: index + 1,
    rule: rule.name as RuleName,
    place: placeOf(finding.node),
    message: rule.text(finding),
  };
}

/** Every report of a map, including those outside its tables. */
export const reportsOf = (map: HandlingMap): readonly MapReport[] => [
  ...map.tables.flatMap((table) => table.reports),
  ...map.others,
];
