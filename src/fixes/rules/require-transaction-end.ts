import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { profileOf } from '../../clients/index.js';
import { contains, enclosingCatch, enclosingFunction } from '../../syntax/enclosing.js';
import { exitsOf, type Exit } from '../../syntax/exits.js';
import { isFunction } from '../../syntax/node-kinds.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { variableOf } from '../../syntax/variables.js';
import { someNode } from '../../syntax/walk.js';
import type { Candidate, FixContext } from '../candidate.js';
import { abortGuard, hasAbortMethod } from '../editing/abort-guard.js';
import { inserted, replaced, type Edit } from '../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, lineStart, reindented } from '../editing/layout.js';
import { namesIn, variablesUsedIn } from '../editing/names.js';
import {
  enclosingStatement,
  listOf,
  rangeWithComments,
  removedWithLine,
  type StatementList,
} from '../editing/statements.js';
import { directOperationsAt } from '../preconditions/effects.js';

type Source = Readonly<TSESLint.SourceCode>;
type MessageIds =
  | 'abortBefore'
  | 'abortBeforeOnce'
  | 'wrap'
  | 'beginBefore'
  | 'beginBeforeThenCommit'
  | 'assign'
  | 'assignThenCommit';

/** Suggestions for a transaction that is left open. Only the author can say what an abort means there, so none is an autofix. */
export function transactionEnd(context: FixContext): Candidate<MessageIds>[] {
  const begin = beginningOf(context);
  if (!begin) return [];
  const declared = [assigned, beganBefore]
    .map((generate) => generate(context, begin))
    .find(({ length }) => length > 0);
  return declared ?? [...abortedBefore(context, begin), ...wrappedInTry(context, begin)];
}

/** Where a transaction begins, and the call that aborts it. */
interface Beginning {
  readonly statement: TSESTree.Statement;
  /** The variable of the transaction, if the client returns one. */
  readonly handle: TSESTree.Identifier | undefined;
  /** `transaction.abort()` */
  readonly abort: string;
}

function beginningOf({ finding, sourceCode }: FixContext): Beginning | undefined {
  const { node, client } = finding;
  const statement = enclosingStatement(node);
  if (!statement || node.type !== T.CallExpression || node.parent.type !== T.AwaitExpression)
    return undefined;
  const target = node.parent.parent;
  if (!hasAbortMethod(client)) return undefined;
  const handle =
    target.type === T.VariableDeclarator && target.id.type === T.Identifier ? target.id : undefined;
  if (handle) return { statement, handle, abort: `${handle.name}.abort()` };
  const callee = unwrapped(node.callee);
  const onProducer = profileOf(client).behaviour.operationsOn === 'producer';
  return onProducer && callee.type === T.MemberExpression
    ? { statement, handle: undefined, abort: `${sourceCode.getText(callee.object)}.abort()` }
    : undefined;
}

/** Removes the `const` that shadows the variable which the `catch` reads. */
function assigned(context: FixContext, { statement, handle }: Beginning): Candidate<MessageIds>[] {
  if (!handle || statement.type !== T.VariableDeclaration || statement.declarations.length !== 1) return [];
  if (statement.kind === 'var' || handle.typeAnnotation) return [];
  const own = variableOf(context.sourceCode, handle);
  for (let scope = own?.scope.upper; scope && scope !== own?.scope.variableScope.upper; scope = scope.upper) {
    const outer = scope.set.get(handle.name);
    const definition = outer?.defs[0]?.node;
    if (definition?.type !== T.VariableDeclarator || definition.init) continue;
    return [
      {
        change: [replaced([statement.range[0], handle.range[0]], '')],
        isSafe: false,
        rebinds: true,
        messageId: 'assign',
        data: { name: handle.name },
        followUps: { 'abort-after-commit': 'assignThenCommit' },
      },
    ];
  }
  return [];
}

/** Moves the begin before the `try` whose `catch` uses the transaction. */
function beganBefore({ sourceCode }: FixContext, { statement, handle }: Beginning): Candidate<MessageIds>[] {
  const attempt = statement.parent.parent;
  if (!handle || attempt?.type !== T.TryStatement || attempt.block.body[0] !== statement || !listOf(attempt))
    return [];
  if (!attempt.handler || !namesIn(sourceCode, attempt.handler).has(handle.name)) return [];
  if (!isFirstOnLine(sourceCode, statement.range[0]) || !isFirstOnLine(sourceCode, attempt.range[0]))
    return [];
  const { newline } = layoutOf(sourceCode);
  const range = rangeWithComments(sourceCode, statement);
  const outer = indentAt(sourceCode, attempt.range[0]);
  const pieces = reindented(sourceCode, range, indentAt(sourceCode, range[0]), outer);
  return [
    {
      change: [
        inserted(attempt.range[0], ...pieces, `${newline}${outer}`),
        removedWithLine(sourceCode, range),
      ],
      isSafe: false,
      rebinds: true,
      messageId: 'beginBefore',
      followUps: { 'abort-after-commit': 'beginBeforeThenCommit' },
    },
  ];
}

/** With more exits than this, there is no suggestion for each single one. */
const MAX_EXITS = 5;

/** Inserts an abort before an exit. */
function abortedBefore(context: FixContext, begin: Beginning): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const { statement, handle, abort } = begin;
  const fn = enclosingFunction(statement);
  if (!fn?.async || fn.body.type !== T.BlockStatement) return [];
  const scope = handle && variableOf(sourceCode, handle)?.scope.block;
  const all = [...exitsOf(fn.body.body), ...innerJumps(fn.body)];
  const exits = all.filter(
    (exit) =>
      exit.range[0] > statement.range[1] &&
      (!scope || (scope.range[0] <= exit.range[0] && exit.range[1] <= scope.range[1])) &&
      !isEndedBefore(context, exit, statement),
  );
  const candidate = (chosen: readonly Exit[], isLastResort: boolean): Candidate<MessageIds> => ({
    change: chosen.map((exit) => withAbort(context, exit, abort)),
    isSafe: false,
    isLastResort,
    messageId: 'abortBefore',
    // The exit may be inside a `try` whose `catch` also aborts.
    followUps: { 'abort-loop': 'abortBeforeOnce' },
  });
  const last = exits.filter((exit) => !leadsToAnother(exit, exits));
  return [
    ...(exits.length > MAX_EXITS ? [] : exits.map((exit) => candidate([exit], false))),
    ...(exits.length > 1 ? [candidate(last, true)] : []),
  ];
}

/** Whether an exit throws to a `catch` with another exit. An abort before both would run twice. */
function leadsToAnother(exit: Exit, exits: readonly Exit[]): boolean {
  if (exit.type !== T.ThrowStatement) return false;
  for (let at: TSESTree.Node = exit; at.parent && !isFunction(at); at = at.parent) {
    const handler = at.parent.type === T.TryStatement && at.parent.block === at ? at.parent.handler : null;
    if (handler) return exits.some((other) => contains(handler, other));
  }
  return false;
}

/** The `continue` statements of the loops in a block. */
function innerJumps(body: TSESTree.BlockStatement): Exit[] {
  const jumps: Exit[] = [];
  const visit = (statements: StatementList): void => {
    for (const statement of statements) {
      if (
        statement.type === T.ForOfStatement ||
        statement.type === T.ForStatement ||
        statement.type === T.WhileStatement
      ) {
        const inner = statement.body.type === T.BlockStatement ? statement.body.body : [statement.body];
        jumps.push(...exitsOf(inner).filter((exit) => exit.type === T.ContinueStatement));
        visit(inner);
      } else if (statement.type === T.LabeledStatement) visit([statement.body]);
      else if (statement.type === T.TryStatement) visit(statement.block.body);
    }
  };
  visit(body.body);
  return jumps;
}

/** Whether the transaction is committed or aborted on the path to an exit, or in it. */
function isEndedBefore(context: FixContext, exit: TSESTree.Statement, begin: TSESTree.Statement): boolean {
  const ends = (node: TSESTree.Node): boolean =>
    someNode(node, context.sourceCode.visitorKeys, (at) => {
      const operations = directOperationsAt(context, at);
      return operations.has('abort') || operations.has('commit');
    });
  for (let at: TSESTree.Node = exit; at.range[0] > begin.range[0] && at.parent; at = at.parent) {
    const list = listOf(at);
    const index = list?.indexOf(at as TSESTree.Statement) ?? -1;
    const before = list?.slice(0, index).filter((other) => other.range[0] > begin.range[0]) ?? [];
    if ((at === exit && ends(at)) || before.some(ends)) return true;
  }
  return false;
}

/** Inserts an abort before a statement. */
function withAbort(context: FixContext, exit: TSESTree.Statement, abort: string): Edit {
  const source = context.sourceCode;
  const { newline, indent, semicolon } = layoutOf(source);
  const own = indentAt(source, exit.range[0]);
  const isInList = listOf(exit) !== undefined;
  const guarded = abort + (guardAt(context, exit, isInList ? own : own + indent) ?? '');
  const text = `await ${guarded}${semicolon}`;
  if (isInList) {
    return isFirstOnLine(source, exit.range[0])
      ? inserted(exit.range[0], `${text}${newline}${own}`)
      : inserted(exit.range[0], `await ${guarded}; `);
  }
  return replaced(
    exit.range,
    `{${newline}${own}${indent}${text}${newline}${own}${indent}`,
    exit.range,
    `${newline}${own}}`,
  );
}

/** An abort must not replace the error being handled or about to be thrown. */
function guardAt(context: FixContext, exit: TSESTree.Statement, indentation: string): string | undefined {
  const source = context.sourceCode;
  const handler = enclosingCatch(exit);
  if (handler?.param?.type === T.Identifier)
    return abortGuard(context, handler, handler.param.name, indentation);
  const thrown = exit.type === T.ThrowStatement ? exit.argument : undefined;
  return thrown && canBeRepeated(source, thrown)
    ? abortGuard(context, exit, source.getText(thrown), indentation)
    : undefined;
}

/** Whether the expression of an error can be evaluated twice. */
const canBeRepeated = (source: Source, thrown: TSESTree.Expression): boolean =>
  thrown.type === T.Identifier ||
  (thrown.type === T.NewExpression &&
    thrown.loc.start.line === thrown.loc.end.line &&
    !thrown.arguments.some((argument) => someNode(argument, source.visitorKeys, hasEffect)));

const hasEffect = ({ type }: TSESTree.Node): boolean =>
  type === T.CallExpression ||
  type === T.AwaitExpression ||
  type === T.AssignmentExpression ||
  type === T.UpdateExpression;

/** Wraps the work of the transaction in a `try` whose `catch` aborts. */
function wrappedInTry(context: FixContext, { statement, abort }: Beginning): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const list = listOf(statement) ?? [];
  const index = list.indexOf(statement);
  const end = list.findIndex(
    (other, at) =>
      at > index &&
      someNode(other, sourceCode.visitorKeys, (node) => directOperationsAt(context, node).has('commit')),
  );
  const work = list.slice(index + 1, end);
  const [first] = work;
  const last = work.at(-1);
  if (end < 0 || !first || !last || enclosingFunction(statement)?.async !== true) return [];
  if (variablesUsedIn(sourceCode, work, list.slice(end)).length > 0) return [];

  if (work.some(({ type }) => type === T.TryStatement) || !isFirstOnLine(sourceCode, first.range[0]))
    return [];
  const { newline, indent, semicolon } = layoutOf(sourceCode);
  const [start] = rangeWithComments(sourceCode, first);
  const [, stop] = rangeWithComments(sourceCode, last);
  const own = indentAt(sourceCode, start);
  const guard = abortGuard(context, statement, 'error', own + indent);
  if (guard === undefined) return [];
  const line = (text: string, depth: number): string => `${newline}${own}${indent.repeat(depth)}${text}`;
  return [
    {
      change: [
        replaced(
          [lineStart(sourceCode, start), stop],
          `${own}try {${newline}${own}${indent}`,
          ...reindented(sourceCode, [start, stop], own, own + indent),
          line('} catch (error) {', 0),
          line(`await ${abort}${guard}${semicolon}`, 1),
          line(`throw error${semicolon}`, 1),
          line('}', 0),
        ),
      ],
      isSafe: false,
      messageId: 'wrap',
    },
  ];
}
