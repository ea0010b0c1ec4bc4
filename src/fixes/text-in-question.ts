import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import type { Analysis } from '../flow/analysis.js';
import { isAddedTo } from '../model/bindings.js';
import { ChangedText, replaced, type Change } from './change.js';

type Statement = TSESTree.ProgramStatement;

/**
 * The changed text of a file without the statements of its top level that have no say in what the change does: those that neither work
 * on a transaction, by themselves or through functions of the file, nor are used, through however many others, by one that does. A text
 * with less in it is read and analysed the sooner.
 *
 * @param analysis - The analysis of the file as it is.
 * @param change - The change, of which all places stay.
 * @returns The text, which knows where the file has each of its parts.
 */
export function textInQuestion(analysis: Analysis, change: Change): ChangedText {
  const { text, ast } = analysis.origins.sourceCode;
  const kept = statementsInQuestion(analysis, change);
  const omitted = kept ? ast.body.filter((statement) => !kept.has(statement)) : [];
  // A line break keeps the neighbours apart where they have no semicolons.
  return new ChangedText(text, [...change, ...omitted.map(({ range }) => replaced(range, '\n'))]);
}

const DISPENSABLE: ReadonlySet<string> = new Set([
  T.FunctionDeclaration,
  T.ClassDeclaration,
  T.VariableDeclaration,
  T.TSInterfaceDeclaration,
  T.TSTypeAliasDeclaration,
]);

/** What is left out where it is not used: what binds the file to others stays. */
const isDispensable = (statement: Statement): boolean =>
  DISPENSABLE.has(statement.type) ||
  (statement.type === T.ExpressionStatement && statement.directive === undefined) ||
  (statement.type === T.ExportNamedDeclaration &&
    statement.declaration !== null &&
    DISPENSABLE.has(statement.declaration.type));

/** The statements that stay; undefined where all do. */
function statementsInQuestion({ origins, interpreter }: Analysis, change: Change): Statements | undefined {
  const { sourceCode, settings, bindings } = origins;
  const { body } = sourceCode.ast;
  // A wrapper's members have names of their own, and what was not executed to its end has not shown what it does.
  if (settings.modules.length > 0 || interpreter.exhausted) return undefined;
  /** The statement that stands at an offset, found by halves. */
  const at = (offset: number): Statement | undefined => {
    let low = 0;
    let high = body.length - 1;
    while (low <= high) {
      const middle = (low + high) >> 1;
      const statement = body[middle] as Statement;
      if (statement.range[0] > offset) high = middle - 1;
      else if (statement.range[1] <= offset) low = middle + 1;
      else return statement;
    }
    return undefined;
  };

  const working: (Statement | undefined)[] = [];
  for (const { node } of interpreter.seen.calls) working.push(at(node.range[0]));
  for (const node of interpreter.operations) working.push(at(node.range[0]));
  const kept: (Statement | undefined)[] = body.filter((statement) => !isDispensable(statement));
  const written = new Set<string>();
  for (const { range, pieces } of change) {
    for (const statement of body)
      if (statement.range[0] <= range[1] && range[0] <= statement.range[1]) working.push(statement);
    for (const piece of pieces) {
      const text = typeof piece === 'string' ? piece : sourceCode.text.slice(...piece);
      for (const name of text.match(/[\p{ID_Start}$_][\p{ID_Continue}$]*/gu) ?? []) written.add(name);
    }
  }
  for (const variable of bindings.declared)
    if (written.has(variable.name) && !bindings.isLocal(variable))
      kept.push(at(variable.identifiers[0]?.range[0] ?? 0));

  const uses = new Links();
  const users = new Links();
  for (const scope of sourceCode.scopeManager?.scopes ?? []) {
    for (const reference of scope.references) {
      const declaration = reference.resolved?.defs[0]?.name;
      const from = declaration && at(reference.identifier.range[0]);
      const to = declaration && at(declaration.range[0]);
      if (!from || !to || from === to) continue;
      users.add(to, from);
      // What a file hands out is used by others; what a function that it hands out uses, is used here.
      if (!isExport(from) || scope.block.type !== T.Program) uses.add(from, to);
      // Who changes a variable, or what it holds, has a say in it.
      if (reference.isWrite() || isAddedTo(reference.identifier)) uses.add(to, from);
    }
  }
  const all = uses.reachedFrom([...kept, ...users.reachedFrom(working)]);
  return all.size < body.length ? all : undefined;
}

type Statements = ReadonlySet<Statement>;

/** Which statements lead to which. */
class Links {
  readonly #next = new Map<Statement, Set<Statement>>();

  add(from: Statement, to: Statement): void {
    const known = this.#next.get(from);
    if (known) known.add(to);
    else this.#next.set(from, new Set([to]));
  }

  /** Some statements, and all to which they lead. */
  reachedFrom(start: readonly (Statement | undefined)[] | Statements): Set<Statement> {
    const reached = new Set<Statement>();
    for (const statement of start) if (statement) reached.add(statement);
    // A set is gone through to its end, with what is added meanwhile.
    for (const statement of reached) this.#next.get(statement)?.forEach((next) => reached.add(next));
    return reached;
  }
}

/** `module.exports = ...`, `exports.x = ...`. */
const isExport = (statement: Statement): boolean =>
  statement.type === T.ExpressionStatement &&
  statement.expression.type === T.AssignmentExpression &&
  statement.expression.left.type === T.MemberExpression &&
  /^(module\.)?exports\b/.test(spelled(statement.expression.left));

const spelled = (node: TSESTree.Node): string => {
  if (node.type === T.Identifier) return node.name;
  if (node.type !== T.MemberExpression) return '';
  const property = node.property.type === T.Identifier ? node.property.name : '';
  return `${spelled(node.object)}.${property}`;
};
