import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import { someNode } from '../model/bindings.js';
import { isSamePlace, memberName, unwrapped } from '../model/syntax.js';
import { type Value, varyingWith } from '../model/value.js';
import type { Interpreter } from './interpreter.js';

/** What a declaration gets. Of a buffer that is emptied right behind it, that is other records at each turn: `const batch = buffer; buffer = []`. */
export const declared = (it: Interpreter, node: TSESTree.VariableDeclaration, value: Value): Value =>
  value.plain && takesAll(node, it) ? it.rounds.reduce(varyingWith, value) : value;

/** How many statements behind a declaration the buffer is emptied at the latest. */
const NEAR = 3;

const takesAll = oncePer((node: TSESTree.VariableDeclaration, it: Interpreter): boolean => {
  if (node.parent.type !== T.BlockStatement) return false;
  const { body } = node.parent;
  const next = body.indexOf(node) + 1;
  const reads = (code: TSESTree.Node, is: (part: TSESTree.Node) => boolean): boolean =>
    someNode(code, it.sourceCode.visitorKeys, is);
  const isTaken = (part: TSESTree.Node): boolean =>
    it.origins.bindings.variableOf(part)?.defs[0]?.parent === node;
  return body.slice(next, next + NEAR).some((statement) => {
    const buffer = statement.type === T.ExpressionStatement ? emptiedBy(statement.expression) : undefined;
    if (!buffer || !reads(node, (part) => isSamePlace(part, buffer))) return false;
    // What is put back comes again.
    return !it.origins.index.assignments.some(
      ({ left, right }) => isSamePlace(left, buffer) && reads(right, isTaken),
    );
  });
});

/** The collection that an expression empties: `buffer = []`, `buffer = new Map()`, `buffer.length = 0`, `buffer.clear()`. */
function emptiedBy(node: TSESTree.Expression): TSESTree.Node | undefined {
  const ownerOf = (member: TSESTree.Node, name: string): TSESTree.Node | undefined =>
    member.type === T.MemberExpression && memberName(member) === name ? member.object : undefined;
  if (node.type === T.CallExpression) return ownerOf(node.callee, 'clear');
  if (node.type !== T.AssignmentExpression || node.operator !== '=') return undefined;
  const given = unwrapped(node.right);
  if (given.type === T.Literal && given.value === 0) return ownerOf(node.left, 'length');
  const isEmpty =
    (given.type === T.ArrayExpression && given.elements.length === 0) ||
    (given.type === T.ObjectExpression && given.properties.length === 0) ||
    (given.type === T.NewExpression && given.arguments.length === 0);
  return isEmpty ? node.left : undefined;
}
