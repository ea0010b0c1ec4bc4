import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';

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

/**
 * Moves declarations that a program does not export into a second module. Every statement keeps its line. Undefined if nothing can move.
 *
 * @param specifier - How the first module imports the second.
 */
export function split(
  source: TSESLint.SourceCode,
  types: readonly T[],
  specifier: string,
): { main: string; moved: string } | undefined {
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
        uses: references.map((use) => ({ from: topLevelOf(use.identifier), isWrite: use.isWrite() })),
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
  const names = variables
    .filter(({ statement, uses }) => moved.has(statement) && uses.some(({ from }) => !moved.has(from)))
    .map(({ name }) => name)
    .join(', ');
  if (names === '') return undefined;
  const only = (isKept: (statement: Statement) => boolean): string =>
    ast.body
      .map((statement, index) => {
        const part = text.slice(ast.body[index - 1]?.range[1] ?? 0, statement.range[1]);
        return isKept(statement) ? part : part.replace(/[^\n]/g, '');
      })
      .join('');
  return {
    main: `${only((statement) => !moved.has(statement))}\nimport { ${names} } from '${specifier}';\n`,
    moved: `${only((statement) => moved.has(statement) || IN_BOTH.includes(statement.type))}\nexport { ${names} };\n`,
  };
}
