import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { someNode, walk } from '../../syntax/walk.js';
import { inserted, type Change } from './change.js';

type Source = Readonly<TSESLint.SourceCode>;

/** The names of all identifiers in a node. */
export function namesIn(source: Source, node: TSESTree.Node): Set<string> {
  const names = new Set<string>();
  walk(node, source.visitorKeys, (at) => {
    if (at.type === T.Identifier) names.add(at.name);
  });
  return names;
}

/** A name for a caught error that a node does not use. Prefers the one that the file's other handlers use. */
export function freeErrorName(source: Source, node: TSESTree.Node): string {
  const taken = namesIn(source, node);
  const used = new Map<string, number>();
  walk(source.ast, source.visitorKeys, (at) => {
    if (at.type === T.CatchClause && at.param?.type === T.Identifier)
      used.set(at.param.name, (used.get(at.param.name) ?? 0) + 1);
  });
  const usual = [...used].sort((a, b) => b[1] - a[1]).map(([name]) => name);
  const names = [...usual.slice(0, 1), 'error', 'err', 'cause', 'failure'];
  return names.find((name) => !taken.has(name)) ?? unusedNumber('error', taken);
}

function unusedNumber(stem: string, taken: ReadonlySet<string>): string {
  let number = 2;
  while (taken.has(`${stem}${number}`)) number += 1;
  return `${stem}${number}`;
}

/** The variables that some statements declare and others use. */
export function variablesUsedIn(
  source: Source,
  declared: readonly TSESTree.Node[],
  users: readonly TSESTree.Node[],
): readonly TSESLint.Scope.Variable[] {
  const within = ({ range }: TSESTree.Node, nodes: readonly TSESTree.Node[]): boolean =>
    nodes.some((node) => node.range[0] <= range[0] && range[1] <= node.range[1]);
  const parent = declared[0]?.parent;
  const scopes = new Set<TSESLint.Scope.Scope>(parent ? [source.getScope(parent).variableScope] : []);
  // A set's iterator also visits what is added meanwhile.
  for (const { childScopes } of scopes) for (const child of childScopes) scopes.add(child);
  return [...scopes]
    .flatMap(({ variables }) => variables)
    .filter(
      ({ identifiers, references }) =>
        identifiers.some((name) => within(name, declared)) &&
        references.some(({ identifier }) => within(identifier, users)),
    );
}

/** The name of a caught error, and the edit that adds one where the clause has none. Undefined if it is destructured or reassigned. */
export function errorNameOf(
  source: Source,
  handler: TSESTree.CatchClause,
): { readonly name: string; readonly binding: Change } | undefined {
  const { param, body } = handler;
  if (!param) {
    const name = freeErrorName(source, handler);
    const keyword = source.getFirstToken(handler);
    return keyword ? { name, binding: [inserted(keyword.range[1], ` (${name})`)] } : undefined;
  }
  if (param.type !== T.Identifier) return undefined;
  const { name } = param;
  const isChanged = someNode(
    body,
    source.visitorKeys,
    (node) =>
      (node.type === T.AssignmentExpression && node.left.type === T.Identifier && node.left.name === name) ||
      (node.type === T.VariableDeclarator && node.id.type === T.Identifier && node.id.name === name),
  );
  return isChanged ? undefined : { name, binding: [] };
}
