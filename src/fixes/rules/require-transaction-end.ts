import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { profileOf } from '../../clients/index.js';
import { contains, enclosingCatch, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.js';
import { exitsOf, type Exit } from '../../support/syntax/exits.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { variableOf } from '../../support/syntax/variables.js';
import { walk } from '../../support/syntax/walk.js';
import type { Candidate, FixContext } from '../candidate.js';
import { guardOf, hasAbortMethod } from '../editing/abort-guard.js';
import { inserted, replaced, type Change } from '../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, moved } from '../editing/layout.js';
import { namesIn, sharesVariables } from '../editing/names.js';
import {
  enclosingStatement,
  inBlock,
  isUsing,
  listOf,
  prepended,
  rangeWithComments,
  removedWithLine,
  statementsBefore,
} from '../editing/statements.js';
import { performs } from '../calls.js';

type MessageIds =
  'abortBefore' | 'wrap' | 'beginBefore' | 'beginBeforeThenCommit' | 'assign' | 'assignThenCommit';

/** Suggestions for a transaction that is left open. */
export function transactionEnd(context: FixContext): Candidate<MessageIds>[] {
  // Offer nothing while the function has a send that is not awaited: an abort would reject it, and that rejection would be
  // unhandled.
  const owner = enclosingFunction(context.finding.call) ?? context.sourceCode.ast;
  if (context.reported.some(({ kind, node }) => kind === 'floating' && contains(owner, node))) return [];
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
  if (
    !statement ||
    isUsing(statement) ||
    node.type !== T.CallExpression ||
    node.parent.type !== T.AwaitExpression
  )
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
  const pieces = moved(sourceCode, range, outer);
  return [
    {
      change: [
        inserted(attempt.range[0], ...pieces, `${newline}${outer}`),
        removedWithLine(sourceCode, range),
      ],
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
  const all = exitsOf(fn.body.body);
  // Do not abort before `continue` in a function that resends: the analysis could not tell whether the changed loop ever ends.
  const mayContinue = !context.analysis.findings.some(
    ({ kind, node }) => kind === 'resend' && contains(fn, node),
  );
  walk(fn.body, sourceCode.visitorKeys, (node) => {
    if (mayContinue && node.type === T.ContinueStatement && enclosingFunction(node) === fn) all.push(node);
  });
  const exits = all.filter(
    (exit) =>
      exit.range[0] > statement.range[1] &&
      (!scope || contains(scope, exit)) &&
      ![...statementsBefore(exit, statement.range[1]), exit].some((one) =>
        performs(context, one, 'abort', 'commit'),
      ),
  );
  const candidate = (chosen: readonly Exit[], isLastResort: boolean): Candidate<MessageIds> => ({
    change: chosen.flatMap((exit) => withAbort(context, exit, abort)),
    isLastResort,
    messageId: 'abortBefore',
  });
  const last = exits.filter((exit) => !leadsToAnother(exit, exits));
  return [
    ...(exits.length > MAX_EXITS ? [] : exits.map((exit) => candidate([exit], false))),
    ...(exits.length > 1 ? [candidate(last, true)] : []),
  ];
}

/** Whether an exit throws to a `catch` with another exit. An abort before both would run twice. */
function leadsToAnother(exit: Exit, exits: readonly Exit[]): boolean {
  let attempt = exit.type === T.ThrowStatement ? enclosingTry(exit) : undefined;
  while (attempt && !attempt.handler) attempt = enclosingTry(attempt);
  return exits.some((other) => attempt?.handler && contains(attempt.handler, other));
}

/** Inserts an abort before a statement. It must not replace the error being handled or about to be thrown, nor keep a handler from returning. */
function withAbort(context: FixContext, exit: TSESTree.Statement, abort: string): Change {
  const guard = enclosingCatch(exit) || exit.type === T.ThrowStatement ? guardOf(context, exit) : '';
  return guard === undefined ? [] : prepended(context.sourceCode, exit, `await ${abort}${guard}`);
}

/** Wraps the work of the transaction in a `try` whose `catch` aborts. */
function wrappedInTry(context: FixContext, { statement, abort }: Beginning): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const list = listOf(statement) ?? [];
  const index = list.indexOf(statement);
  const end = list.findIndex((other, at) => at > index && performs(context, other, 'commit'));
  const work = list.slice(index + 1, end);
  const [first] = work;
  const last = work.at(-1);
  if (end < 0 || !first || !last || enclosingFunction(statement)?.async !== true) return [];
  // In a new block, a `using` declaration would release its resource before the commit.
  if (work.some(isUsing) || sharesVariables(sourceCode, work, list.slice(end))) return [];

  if (work.some(({ type }) => type === T.TryStatement) || !isFirstOnLine(sourceCode, first.range[0]))
    return [];
  const { newline, indent, semicolon } = layoutOf(sourceCode);
  const [start] = rangeWithComments(sourceCode, first);
  const [, stop] = rangeWithComments(sourceCode, last);
  const own = indentAt(sourceCode, start);
  const guard = guardOf(context, first);
  if (guard === undefined) return [];
  const handler = [' catch (error) {', `await ${abort}${guard}${semicolon}`, `throw error${semicolon}`];
  const pieces = ['try ', ...inBlock(sourceCode, [start, stop]), handler.join(newline + own + indent)];
  return [{ change: [replaced([start, stop], ...pieces, `${newline}${own}}`)], messageId: 'wrap' }];
}
