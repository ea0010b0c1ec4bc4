import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { lastNameOf } from './static-name.ts';

/** The values that a test compares with: those of a chain of comparisons, of a list or of a `switch`. */
function valuesIn(test: TSESTree.Node | null): readonly TSESTree.Node[] {
  if (!test) return [];
  switch (test.type) {
    case T.LogicalExpression:
    case T.BinaryExpression:
      return [test.left, test.right].flatMap(valuesIn);
    case T.ArrayExpression:
      return test.elements.flatMap(valuesIn);
    case T.SwitchStatement:
      return test.cases.flatMap((clause) => valuesIn(clause.test));
    default:
      return [test];
  }
}

const PARTS_OF_TESTS: ReadonlySet<string | undefined> = new Set([
  T.BinaryExpression,
  T.LogicalExpression,
  T.ArrayExpression,
  T.SwitchCase,
  T.SwitchStatement,
]);

/**
 * Whether the list, `switch` or chain of comparisons around a node also tests for `value`, as a literal or as
 * the name of a constant. In `code === 7 || code === 47`, 47 is an alternative to the node `7`.
 */
export function isAlternative(node: TSESTree.Node, value: string | number): boolean {
  let test = node;
  while (test.parent && test.type !== T.SwitchStatement && PARTS_OF_TESTS.has(test.parent.type)) {
    test = test.parent;
  }
  return valuesIn(test).some((part) => (part.type === T.Literal ? part.value : lastNameOf(part)) === value);
}
