import type { Analysis } from '../../analysis/result.js';
import { oncePer } from '../../support/memoize.js';
import { topLevelOf } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isFunction } from '../../support/syntax/node-kinds.js';
import { isMutated } from '../../support/syntax/usage.js';
import { reachableFrom } from '../../support/work-list.js';
import type { Source } from '../candidate.js';
import { ChangedText, namesWrittenBy, replaced, type Change } from '../editing/change.js';

type Statement = TSESTree.ProgramStatement;

/**
 * The changed text without the top-level statements that cannot affect the result, so that verification parses less. A statement stays if
 * it is changed, performs an operation, uses one that does, or is used by one that stays.
 *
 * @param idle - The offsets of functions that will not run. Their definitions stay only if they are used.
 */
export function relevantText(
  source: Source,
  analysis: Analysis,
  change: Change,
  idle: ReadonlySet<number> = new Set(),
): ChangedText {
  const kept = analysis.complete ? relevantStatements(source, analysis, change, idle) : undefined;
  const omitted = kept ? source.ast.body.filter((statement) => !kept.has(statement)) : [];
  // A line break separates neighbours that have no semicolons.
  return new ChangedText(source.text, [...change, ...omitted.map((one) => replaced(extentOf(one), '\n'))]);
}

/** The range of a statement with the decorators that stand before its `export`, which the parser leaves out of it. */
function extentOf(statement: Statement): TSESTree.Range {
  const declaration = statement.type === T.ExportNamedDeclaration ? statement.declaration : statement;
  // Only typescript-eslint's parser always gives the list.
  const decorators =
    declaration?.type === T.ClassDeclaration
      ? (declaration.decorators as TSESTree.Decorator[] | undefined)
      : undefined;
  return [Math.min(statement.range[0], decorators?.[0]?.range[0] ?? Infinity), statement.range[1]];
}

const REMOVABLE: ReadonlySet<string> = new Set([
  T.FunctionDeclaration,
  T.ClassDeclaration,
  T.VariableDeclaration,
  T.TSInterfaceDeclaration,
  T.TSTypeAliasDeclaration,
]);

/** Imports, re-exports and directives always stay. */
const isRemovable = (statement: Statement): boolean =>
  REMOVABLE.has(statement.type) ||
  (statement.type === T.ExpressionStatement && statement.directive === undefined) ||
  (statement.type === T.ExportNamedDeclaration &&
    statement.declaration !== null &&
    REMOVABLE.has(statement.declaration.type));

function relevantStatements(
  source: Source,
  analysis: Analysis,
  change: Change,
  idle: ReadonlySet<number>,
): ReadonlySet<Statement> {
  const { body } = source.ast;
  const seeds = [...statementsWithOperations(analysis)];
  for (const { range } of change)
    seeds.push(
      ...body.filter((statement) => statement.range[0] <= range[1] && range[0] <= statement.range[1]),
    );

  const { uses, users } = dependenciesIn(source);
  const kept = body.filter((statement) => !isRemovable(statement));
  // New text may mention a top-level name, whose declaration must then stay for the binding check.
  const mentioned = namesWrittenBy(change);
  for (const scope of source.scopeManager?.scopes ?? [])
    if (scope.block.type === T.Program)
      for (const name of mentioned) kept.push(...(scope.set.get(name)?.identifiers.map(topLevelOf) ?? []));
  const involved = [...users.reachableFrom(seeds)].filter(
    (statement) => !idle.has(definitionIn(statement)?.range[0] ?? -1),
  );
  return uses.reachableFrom([...kept, ...involved]);
}

const statementsWithOperations = oncePer(
  ({ sources, allFindings }: Analysis): ReadonlySet<Statement> =>
    new Set([...sources, ...allFindings].map(({ node }) => topLevelOf(node))),
);

/** For each top-level statement, those that it needs and those that refer to it. */
const dependenciesIn = oncePer((source: Source): { uses: Graph; users: Graph } => {
  const uses = new Graph();
  const users = new Graph();
  for (const scope of source.scopeManager?.scopes ?? []) {
    for (const reference of scope.references) {
      const declaration = reference.resolved?.defs[0]?.name;
      if (!declaration) continue;
      const from = topLevelOf(reference.identifier);
      const to = topLevelOf(declaration);
      if (from === to) continue;
      users.add(to, from);
      // `module.exports = { a, b }` does not count as a use of `b`. Otherwise no exported function could be left out.
      if (scope.block.type !== T.Program || !isCommonJsExport(source, from)) uses.add(from, to);
      const { identifier } = reference;
      if (reference.isWrite() || isMutated(identifier) || isConnected(identifier)) uses.add(to, from);
    }
  }
  return { uses, users };
});

/**
 * Whether a name is the `producer` in `producer.connect()`. The statement must stay, because later operations need a connected
 * producer.
 */
const isConnected = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.MemberExpression &&
  parent.property.type === T.Identifier &&
  parent.property.name === 'connect';

/** The function that a statement defines, if it does nothing else. */
function definitionIn(statement: Statement): TSESTree.Node | undefined {
  const declaration = statement.type === T.ExportNamedDeclaration ? statement.declaration : statement;
  const value =
    declaration?.type === T.VariableDeclaration && declaration.declarations.length === 1
      ? declaration.declarations[0].init
      : declaration;
  return value && isFunction(value) ? value : undefined;
}

/** A directed graph of statements. */
class Graph {
  readonly #edges = new Map<Statement, Set<Statement>>();

  add(from: Statement, to: Statement): void {
    this.#edges.set(from, (this.#edges.get(from) ?? new Set<Statement>()).add(to));
  }

  reachableFrom(start: readonly Statement[]): Set<Statement> {
    return reachableFrom(start, (statement) => this.#edges.get(statement) ?? []);
  }
}

/** `module.exports = ...` or `exports.x = ...`. */
export const isCommonJsExport = (source: Source, statement: Statement): boolean =>
  statement.type === T.ExpressionStatement &&
  statement.expression.type === T.AssignmentExpression &&
  ['module', 'exports'].includes(source.getFirstToken(statement)?.value ?? '');
