/* Simplifies a `switch` that has lost a case. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import type { Source } from '../candidate.ts';
import { replaced, spanOf } from '../editing/change.ts';
import { withoutTest } from '../editing/dead-branch.ts';
import { indentAt, layoutOf, moved } from '../editing/layout.ts';
import { deleted } from '../editing/removal.ts';
import {
  branchBodyOf,
  isSameCode,
  statementListOf,
  rangeWithComments,
  type StatementList,
} from '../editing/statements.ts';
import type { Rewrite } from './rewrite.ts';

const isBreak = (node: TSESTree.Node | undefined): boolean => node?.type === T.BreakStatement && !node.label;

/** The statements that run for a case, without the final `break`. */
export function statementsOfCase(node: TSESTree.SwitchCase): StatementList {
  const { cases } = node.parent;
  const all = cases.slice(cases.indexOf(node)).flatMap(({ consequent }) => consequent.flatMap(branchBodyOf));
  const end = all.findIndex(alwaysLeaves);
  return end < 0 ? all : all.slice(0, isBreak(all[end]) ? end : end + 1);
}

export function statementsOfDefault({ cases }: TSESTree.SwitchStatement): StatementList {
  const fallback = cases.find(({ test }) => !test);
  return fallback ? statementsOfCase(fallback) : [];
}

/** The code of a `switch` whose labels all lead to the same statements, if it can stand alone. */
function onlyArmOf(node: TSESTree.SwitchStatement): StatementList | undefined {
  const last = node.cases.at(-1);
  if (
    !last ||
    !statementListOf(node) ||
    node.cases.some((other) => other !== last && other.consequent.length > 0)
  ) {
    return undefined;
  }
  const arm = statementsOfCase(last);
  return exitsOf(arm).some(isBreak) ? undefined : arm;
}

const extentOf = (source: Source, statements: StatementList): TSESTree.Range =>
  spanOf(statements.map((statement) => ({ range: rangeWithComments(source, statement) })));

/** Removes a case that does what the default does. */
export const removeCase: Rewrite = (source, node, { isPure }) =>
  node.type === T.SwitchCase &&
  node.test !== null &&
  isSameCode(source, statementsOfCase(node), statementsOfDefault(node.parent)) &&
  withoutTest(source, node.test, isPure)?.change;

/** Removes a `switch` that does the same for every value. */
export const removeSwitch: Rewrite = (source, node, { isPure }) => {
  if (node.type !== T.SwitchStatement || !isPure(node.discriminant)) return undefined;
  const arm = onlyArmOf(node);
  if (arm?.length === 0) return [deleted(source, node)];
  return (
    arm &&
    node.cases.some(({ test }) => !test) && [
      replaced(node.range, ...moved(source, extentOf(source, arm), indentAt(source, node.range[0]))),
    ]
  );
};

/** Operands that need no parentheses beside `===`. */
const OPERANDS = [
  T.Identifier,
  T.Literal,
  T.MemberExpression,
  T.CallExpression,
  T.ChainExpression,
  T.UnaryExpression,
];

/** Turns a `switch` with one case into an `if`. */
export const switchToIf: Rewrite = (source, node) => {
  if (node.type !== T.SwitchStatement || node.cases.length !== 1) return undefined;
  const [arm, test] = [onlyArmOf(node), node.cases[0]?.test];
  if (!arm?.length || !test || ![node.discriminant, test].every((operand) => hasType(operand, OPERANDS))) {
    return undefined;
  }
  const { newline, indent } = layoutOf(source);
  const outer = indentAt(source, node.range[0]);
  const head = ['if (', node.discriminant.range, ' === ', test.range, `) {${newline}${outer}${indent}`];
  return [
    replaced(
      node.range,
      ...head,
      ...moved(source, extentOf(source, arm), outer + indent),
      `${newline}${outer}}`,
    ),
  ];
};
