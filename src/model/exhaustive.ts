import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { walk } from './bindings.js';
import type { Origins } from './origins.js';
import { memberName, staticName, unwrapped, isSamePlace } from './syntax.js';

/** Whether the cases of a switch, or of the chain that ends with an `if`, are just the members of an enum or of a union that the file declares: no value passes them all. */
export const isExhaustive = oncePer(
  (node: TSESTree.SwitchStatement | TSESTree.IfStatement, origins: Origins): boolean => {
    const { subject, tests } = casesOf(node);
    const cases = new Set(tests.map(caseName));
    const tag =
      subject.type === T.MemberExpression
        ? memberName(subject)
        : subject.type === T.Identifier
          ? subject.name
          : undefined;
    return (
      cases.size > 1 &&
      !cases.has(undefined) &&
      choicesIn(origins).some((type) => {
        const members = new Set(membersOf(origins, type, tag, 5));
        return members.size === cases.size && [...members].every((member) => cases.has(member));
      })
    );
  },
);

/** The unions and enums of a file. */
const choicesIn = oncePer((origins: Origins): readonly TSESTree.Node[] => {
  const found: TSESTree.Node[] = [];
  walk(origins.sourceCode.ast, origins.sourceCode.visitorKeys, (node) => {
    if (node.type === T.TSUnionType || node.type === T.TSEnumDeclaration) found.push(node);
  });
  return found;
});

/** What a switch or a chain of `else if` compares, and with what. */
function casesOf(node: TSESTree.SwitchStatement | TSESTree.IfStatement): {
  subject: TSESTree.Node;
  tests: TSESTree.Node[];
} {
  if (node.type === T.SwitchStatement)
    return { subject: unwrapped(node.discriminant), tests: node.cases.flatMap(({ test }) => test ?? []) };
  const { test, parent } = node;
  if (test.type !== T.BinaryExpression || test.operator !== '===') return { subject: test, tests: [] };
  const before = parent.type === T.IfStatement && parent.alternate === node ? casesOf(parent) : undefined;
  return {
    subject: test.left,
    tests: [...(before && isSamePlace(before.subject, test.left) ? before.tests : []), test.right],
  };
}

const caseName = (test: TSESTree.Node): string | undefined =>
  test.type === T.MemberExpression ? memberName(test) : staticName(test, true);

/** The constants that a type allows, by itself or in the field that tags its objects; undefined stands for anything else. */
function membersOf(
  origins: Origins,
  type: TSESTree.Node | undefined,
  tag: string | undefined,
  depth: number,
): (string | undefined)[] {
  const of = (inner: TSESTree.Node | undefined): (string | undefined)[] =>
    depth > 0 ? membersOf(origins, inner, tag, depth - 1) : [undefined];
  const tagged = (fields: readonly TSESTree.TypeElement[]): (string | undefined)[] => {
    const field = fields.find(
      (one) => one.type === T.TSPropertySignature && staticName(one.key, one.computed) === tag,
    );
    return of(field?.type === T.TSPropertySignature ? field.typeAnnotation?.typeAnnotation : undefined);
  };
  switch (type?.type) {
    case T.TSEnumDeclaration:
      return type.body.members.map(({ id }) => staticName(id, false));
    case T.TSUnionType:
      return type.types.flatMap(of);
    case T.TSLiteralType:
      return [staticName(type.literal, true)];
    case T.TSTypeReference:
      return of(origins.bindings.variableOf(type.typeName)?.defs[0]?.node);
    case T.TSTypeAliasDeclaration:
      return of(type.typeAnnotation);
    case T.TSTypeLiteral:
      return tagged(type.members);
    case T.TSInterfaceDeclaration:
      return tagged(type.body.body);
    default:
      return [undefined];
  }
}
