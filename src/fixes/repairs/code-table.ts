/*
 * Corrects the name of a client's table of error codes, as in `ErrorCode.ERR__FENCED` for
 * `ErrorCodes.ERR__FENCED`.
 */
import { membersOf, type ClientId } from '../../clients/index.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { variableOf } from '../../support/syntax/variables.ts';
import type { FixContext, Source, Unnamed } from '../candidate.ts';
import { replaced, type Edit } from '../editing/change.ts';

export function withRealTable({ finding, sourceCode }: FixContext): Unnamed[] {
  const constant = finding.quoted?.['spelling']?.split('.').at(-1);
  const operands =
    finding.node.type === T.BinaryExpression ? [finding.node.left, finding.node.right] : [finding.node];
  const node = operands.find((operand) => lastNameOf(operand) === constant);
  if (node?.type !== T.MemberExpression) return [];
  const access = node.object;
  const wrong = lastNameOf(access);
  const right = wrong === undefined ? undefined : similarTable(finding.client, wrong);
  if (right === undefined) return [];
  const edit = renamed(sourceCode, access, right);
  return edit ? [{ change: [edit], data: { name: right }, removesCrash: true }] : [];
}

/** Makes a member expression, or the declaration of an imported name, read another property. */
function renamed(source: Source, access: TSESTree.Node, name: string): Edit | undefined {
  if (access.type === T.MemberExpression) {
    return access.computed ? undefined : replaced(access.property.range, name);
  }
  const declaration = variableOf(source, access)?.defs[0]?.name.parent;
  if (declaration?.type === T.Property) {
    return replaced(declaration.range, `${name}: `, declaration.value.range);
  }
  return declaration?.type === T.ImportSpecifier
    ? replaced(declaration.range, `${name} as `, declaration.local.range)
    : undefined;
}

/**
 * The client's table of error codes with a similar name, such as `ErrorCodes` for `ErrorCode`. Undefined
 * unless there is exactly one.
 */
export function similarTable(client: ClientId, wrong: string): string | undefined {
  const names = new Set(membersOf(client).flatMap(({ name, member }) => (member.is === 'codes' ? name : [])));
  const similar = [...names].filter((name) => name.startsWith(wrong) || wrong.startsWith(name));
  return similar.length === 1 ? similar[0] : undefined;
}
