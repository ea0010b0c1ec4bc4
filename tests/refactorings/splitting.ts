import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { NAMED, type Link } from './links.js';

type Statement = TSESTree.ProgramStatement;

/** Which top-level declarations a split moves. What they use moves with them. */
export const SPLITS = {
  'move-variables': [T.VariableDeclaration],
  'move-helpers': [T.VariableDeclaration, T.FunctionDeclaration, T.ClassDeclaration],
} as const;

const IN_BOTH: readonly T[] = [T.ImportDeclaration, T.TSInterfaceDeclaration, T.TSTypeAliasDeclaration];

function topLevelOf(node: TSESTree.Node): Statement {
  return node.parent?.parent ? topLevelOf(node.parent) : (node as Statement);
}

/** Moves declarations that a program does not export into a second module. Every statement keeps its line. Undefined if nothing can move. */
export function split(
  source: TSESLint.SourceCode,
  types: readonly T[],
  link: Link,
): Record<'main' | 'moved' | 'barrel', string> | undefined {
  const { ast, text } = source;
  const variables = ast.body.flatMap((statement) =>
    (source.scopeManager?.scopes ?? [])
      .filter(({ block }) => block === ast)
      .flatMap((scope) => scope.variables)
      .filter(
        ({ identifiers: [id] }) => id && topLevelOf(id) === statement && !IN_BOTH.includes(statement.type),
      )
      .map(({ name, references }) => ({
        name,
        statement,
        uses: references.map((use) => ({
          from: topLevelOf(use.identifier),
          isWrite: use.isWrite(),
          isType: !use.isValueReference,
        })),
      })),
  );
  const moved = new Set(ast.body.filter(({ type }) => types.includes(type)));
  for (let size = -1; size !== moved.size;) {
    size = moved.size;
    for (const { statement, uses } of variables)
      for (const { from, isWrite } of uses) {
        if (moved.has(from) && !moved.has(statement)) moved.delete(from);
        // An import cannot be assigned.
        if (isWrite && !moved.has(from)) moved.delete(statement);
      }
  }
  const shared = variables.filter(
    ({ statement, uses }) => moved.has(statement) && uses.some(({ from }) => !moved.has(from)),
  );
  // Only an ES import follows later assignments, and gives a type too.
  const needsBinding = shared.some(({ statement, uses }) =>
    uses.some(({ from, isWrite, isType }) => isType || (isWrite && from !== statement)),
  );
  if (shared.length === 0 || (needsBinding && link !== NAMED)) return undefined;
  const { imports, exports, barrel = '' } = link(shared.map(({ name }) => name));
  const only = (isKept: (statement: Statement) => boolean): string =>
    ast.body
      .map((statement, index) => {
        const part = text.slice(ast.body[index - 1]?.range[1] ?? 0, statement.range[1]);
        return isKept(statement) ? part : part.replace(/[^\n]/g, '');
      })
      .join('');
  return {
    main: imports + only((statement) => !moved.has(statement)).replace(/^#!/, '//'),
    moved: `${only((statement) => moved.has(statement) || IN_BOTH.includes(statement.type))}\n${exports}\n`,
    barrel,
  };
}
