/* Recognises what test code does on purpose: mocked modules, and calls that are expected to fail. */
import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { lastNameOf } from '../syntax/static-name.js';

/** The methods by which Jest and Vitest replace a module. */
const MOCKING: ReadonlySet<string | undefined> = new Set(['mock', 'doMock', 'unstable_mockModule']);
/** The assertions of node:assert, Jest, Vitest, AVA and Chai that expect a rejection. */
const EXPECTING_FAILURE: ReadonlySet<string | undefined> = new Set(['rejects', 'throwsAsync', 'isRejected']);

export interface TestCode {
  /** The specifiers of the mocked modules. */
  readonly mocked: readonly string[];
  /** Whether a node is inside `assert.rejects(...)` or `expect(...).rejects`. */
  readonly isExpectedToFail: (node: TSESTree.Node) => boolean;
}

export function testCodeAmong(nodes: Iterable<TSESTree.Node>): TestCode {
  const mocked: string[] = [];
  const failing: TSESTree.Range[] = [];
  for (const node of nodes) {
    if (node.type !== T.CallExpression) continue;
    const { callee, arguments: args } = node;
    const [first] = args;
    const module = first?.type === T.ImportExpression ? first.source : first;
    if (callee.type === T.MemberExpression && MOCKING.has(lastNameOf(callee)) && module?.type === T.Literal)
      mocked.push(String(module.value));
    if (EXPECTING_FAILURE.has(lastNameOf(callee))) failing.push(node.range);
    for (let link = callee; link.type === T.MemberExpression; link = link.object)
      if (EXPECTING_FAILURE.has(lastNameOf(link))) failing.push(link.object.range);
  }
  return {
    mocked,
    isExpectedToFail: ({ range }) => failing.some(([start, end]) => start <= range[0] && range[1] <= end),
  };
}
