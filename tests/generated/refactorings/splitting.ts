import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { lastNameOf } from '../../../src/support/syntax/static-name.ts';
import { NAMED, type Link } from './links.ts';

type Statement = TSESTree.ProgramStatement;

type Selection = (statement: Statement) => boolean;

const ofTypes =
  (...types: T[]): Selection =>
  ({ type }) =>
    types.includes(type);

/** Whether an expression is a literal, or a table or a set of them. */
function isData(node: TSESTree.Node | null): boolean {
  if (node?.type === T.TSAsExpression) return isData(node.expression);
  if (node?.type === T.NewExpression) return /^(?:Set|Map)$/.test(lastNameOf(node.callee) ?? '');
  return [T.Literal, T.TemplateLiteral, T.ArrayExpression, T.ObjectExpression].some(
    (type) => type === node?.type,
  );
}

/** Which top-level declarations a split moves. One that uses a declaration which stays, stays too. */
export const SPLITS = {
  'move-constants': (statement) =>
    statement.type === T.TSEnumDeclaration ||
    (statement.type === T.VariableDeclaration &&
      statement.kind === 'const' &&
      statement.declarations.every(({ init }) => isData(init))),
  'move-classes': ofTypes(T.ClassDeclaration),
  'move-variables': ofTypes(T.VariableDeclaration),
  'move-helpers': ofTypes(T.VariableDeclaration, T.FunctionDeclaration, T.ClassDeclaration),
} satisfies Record<string, Selection>;

const IN_BOTH: readonly T[] = [T.ImportDeclaration, T.TSInterfaceDeclaration, T.TSTypeAliasDeclaration];

function topLevelOf(node: TSESTree.Node): Statement {
  return node.parent?.parent ? topLevelOf(node.parent) : (node as Statement);
}

/**
 * Moves declarations that a program does not export into a second module. Every statement keeps its line.
 * Undefined if nothing can move.
 */
export function split(
  source: TSESLint.SourceCode,
  isMoved: Selection,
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
  const moved = new Set(ast.body.filter(isMoved));
  for (let size = -1; size !== moved.size;) {
    size = moved.size;
    for (const { statement, uses } of variables) {
      for (const { from, isWrite } of uses) {
        if (moved.has(from) && !moved.has(statement)) moved.delete(from);
        // An import cannot be assigned.
        if (isWrite && !moved.has(from)) moved.delete(statement);
      }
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
