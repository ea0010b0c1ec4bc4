import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { profiles, type ClientId } from '../clients/index.js';
import { oncePer } from '../memo.js';
import { someNode } from './bindings.js';
import type { Origins } from './origins.js';
import { expectsFailure } from './sinks.js';
import { memberName, unwrapped } from './syntax.js';

/** Hooks by which the test runners (node:test, Mocha, Jest, Vitest, tap) run something when a test has ended, however it did. */
const HOOKS: ReadonlySet<string> = new Set([
  'after',
  'afterEach',
  'afterAll',
  'onTestFinished',
  'suiteTeardown',
  'teardown',
]);

/** Whether the file has a test hook that closes something by a name that a client has for closing a producer. */
export const closesInTestHook = oncePer((origins: Origins): boolean => {
  const seen = new Set<TSESTree.Node>();
  const closes = (expression: TSESTree.Node): boolean => {
    const value = origins.valueOf(expression);
    if (value.kind !== 'function' || seen.has(value.node)) return false;
    seen.add(value.node);
    return someNode(value.node, origins.sourceCode.visitorKeys, (node) =>
      node.type === T.MemberExpression
        ? closing().has(memberName(node) ?? '')
        : node.type === T.CallExpression && closes(node.callee),
    );
  };
  return origins.index.calls.some(
    (call) => HOOKS.has(calledName(call.callee) ?? '') && call.arguments.some(closes),
  );
});

/** The clients in whose place a test has put mocks of its own, of which the profiles say nothing: `jest.mock('kafkajs')`. */
export const mockedClients = ({ index, lookup }: Origins): readonly ClientId[] =>
  MOCKING.flatMap((name) => index.names.get(name) ?? []).flatMap(({ parent }) => {
    const [module] = parent?.parent?.type === T.CallExpression ? parent.parent.arguments : [];
    return (module?.type === T.Literal ? lookup(String(module.value))?.client : undefined) ?? [];
  });

/** The methods by which Jest and Vitest replace a module. */
const MOCKING = ['mock', 'doMock', 'unstable_mockModule'];

/** Whether a node stands in what a test expects to fail, and so does wrong on purpose: `assert.rejects(...)`, `expect(...).rejects`. */
export function isExpectedToFail(node: TSESTree.Node): boolean {
  for (let at = node.parent; at; at = at.parent)
    if (
      at.type === T.CallExpression &&
      [at.callee, at.parent].some((named) => expectsFailure(calledName(named) ?? ''))
    )
      return true;
  return false;
}

function calledName(node: TSESTree.Node): string | undefined {
  const callee = unwrapped(node);
  if (callee.type === T.Identifier) return callee.name;
  return callee.type === T.MemberExpression ? memberName(callee) : undefined;
}

let names: ReadonlySet<string> | undefined;

const closing = (): ReadonlySet<string> =>
  (names ??= new Set(
    profiles.flatMap(({ types }) =>
      Object.values(types).flatMap(({ members }) =>
        Object.entries(members).flatMap(([name, member]) =>
          member.is === 'method' && member.operation === 'close' ? [name] : [],
        ),
      ),
    ),
  ));
