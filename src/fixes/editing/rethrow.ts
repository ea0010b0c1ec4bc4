import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { isInLoop } from '../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf, isJump } from '../../syntax/exits.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../syntax/promise-chain.js';
import { memberName } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import type { Candidate, FixContext } from '../candidate.js';
import {
  directOperationsAt,
  ENDS,
  hasOtherFailures,
  isInert,
  skipsCleanup,
} from '../preconditions/effects.js';
import { recoversByItself } from '../preconditions/handlers.js';
import { isRejectionHandled, isThrowHandled } from '../preconditions/rejection.js';
import { abortGuard } from './abort-guard.js';
import { inserted, replaced, type Change, type Edit } from './change.js';
import { indentAt, layoutOf } from './layout.js';
import { errorNameOf, freeErrorName } from './names.js';
import {
  appended,
  enclosingStatement,
  hasComment,
  hasCommentOutside,
  listOf,
  statementsAfter,
} from './statements.js';
import { unwrappedTry, withoutCatch } from './unwrapped-try.js';

type Source = Readonly<TSESLint.SourceCode>;
type MessageIds = 'rethrow' | 'removeCatch';

/**
 * Propagates the error that a `catch` clause or a rejection handler swallows.
 *
 * @param isSend - The error is that of a send, so the statements that the throw skips belong to a transaction that is aborted.
 */
export function rethrown(
  context: FixContext,
  handler: TSESTree.Node,
  isSend = false,
): Candidate<MessageIds>[] {
  if (handler.type === T.CatchClause)
    return recoversByItself(context, handler, handler.parent.block)
      ? []
      : fromCatch(context, handler, isSend);
  const call = handler.parent;
  const isChained = call?.type === T.CallExpression && rejectionHandlerOf(call) === handler;
  return isChained &&
    isFunction(handler) &&
    !discardOf(chainEnd(call)) &&
    !recoversByItself(context, handler, call.callee)
    ? fromRejectionHandler(context, handler, call, isSend)
    : [];
}

function fromCatch(
  context: FixContext,
  handler: TSESTree.CatchClause,
  isSend: boolean,
): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const attempt = handler.parent;
  const { body } = handler;
  const mayThrow =
    isThrowHandled(context, handler) &&
    !skipsCleanup(context, attempt) &&
    !hasOtherFailures(context, attempt.block);
  const isSafe = isInert(context, body) && mayThrow;
  // A throw skips the rest of the function and of any loop.
  const skipsNothing = isSafe && (isSend || (!isInLoop(handler) && isInertAfter(context, attempt)));
  if (body.body.length === 0) {
    const change = attempt.finalizer
      ? withoutCatch(sourceCode, attempt, handler)
      : unwrappedTry(sourceCode, attempt);
    if (change) return [{ change, isSafe: skipsNothing, messageId: 'removeCatch' }];
  }
  const named = errorNameOf(sourceCode, handler);
  if (!named) return [];
  const { name, binding } = named;
  // Now that errors leave the handler, that of an abort must not replace the one being handled.
  const guards = isSend ? [] : guardsIn(context, handler, name);
  const candidate = (edits: Change, safe: boolean): Candidate<MessageIds> => ({
    change: [...binding, ...guards, ...edits],
    isSafe: safe,
    messageId: 'rethrow',
    data: { name },
  });
  const returns = exitsOf(body.body).filter(
    (exit) => exit.type === T.ReturnStatement && exit.argument === null,
  );
  const edits = returns.map((exit) => thrownAt(exit, name));
  const candidates = returns.map((exit, index) =>
    candidate(edits.slice(index, index + 1), isPathInert(context, exit, body) && mayThrow),
  );
  if (!alwaysLeaves(body))
    return [...candidates, candidate([appended(sourceCode, body, `throw ${name}`)], skipsNothing)];
  if (edits.length > 1) candidates.push(candidate(edits, false));
  const last = body.body.at(-1);
  if (last && isJump(last)) candidates.push(candidate([thrownAt(last, name)], isSend && isSafe));
  return candidates;
}

/** A guard for each abort that a handler awaits. */
function guardsIn(context: FixContext, { body }: TSESTree.CatchClause, name: string): Change {
  const { sourceCode } = context;
  return body.body.flatMap((statement) => {
    if (statement.type !== T.ExpressionStatement || statement.expression.type !== T.AwaitExpression)
      return [];
    const call = statement.expression.argument;
    if (call.type !== T.CallExpression || !directOperationsAt(context, call).has('abort')) return [];
    const guard = abortGuard(context, body, name, indentAt(sourceCode, statement.range[0]));
    return guard === undefined ? [] : [inserted(call.range[1], guard)];
  });
}

/** Whether everything in a handler on the path to a statement is inert. */
function isPathInert(context: FixContext, statement: TSESTree.Statement, body: TSESTree.Node): boolean {
  for (let at: TSESTree.Node = statement; at !== body && at.parent; at = at.parent) {
    const list = listOf(at) ?? [];
    const before = list.slice(0, list.indexOf(at as TSESTree.Statement));
    if (!before.every((other) => isInert(context, other))) return false;
  }
  return true;
}

const KEYWORDS: Readonly<Partial<Record<string, string>>> = {
  [T.ReturnStatement]: 'return',
  [T.ContinueStatement]: 'continue',
  [T.BreakStatement]: 'break',
};

/** Replaces a `return`, `break` or `continue` with a throw. */
function thrownAt(exit: TSESTree.Statement, name: string): Edit {
  const [start] = exit.range;
  const label =
    (exit.type === T.ContinueStatement || exit.type === T.BreakStatement) && exit.label
      ? exit.label.range[1]
      : 0;
  const end = Math.max(label, start + (KEYWORDS[exit.type]?.length ?? 0));
  return replaced([start, end], `throw ${name}`);
}

/** Whether everything after a statement, up to the end of its function, is inert. */
const isInertAfter = (context: FixContext, statement: TSESTree.Node): boolean =>
  // Skipping a commit or an abort is allowed here: verification finds a transaction that stays open.
  statementsAfter(statement).every((other) => isInert(context, other, ENDS));

/** Rethrows in `.catch((error) => log(error))`. */
function fromRejectionHandler(
  context: FixContext,
  fn: FunctionNode,
  call: TSESTree.CallExpression,
  isSend: boolean,
): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const isAwaited = call.parent.type === T.AwaitExpression;
  const statement = enclosingStatement(call);
  const isSafe =
    isRejectionHandled(context, call) &&
    !skipsCleanup(context, call) &&
    isInert(context, fn.body) &&
    !hasOtherFailures(context, call.callee) &&
    (isSend ||
      (!isInLoop(call) &&
        (!isAwaited || (statement?.type === T.ExpressionStatement && isInertAfter(context, statement)))));
  const { callee } = call;
  // An empty handler can be removed.
  if (
    isEmpty(fn) &&
    callee.type === T.MemberExpression &&
    memberName(callee) === 'catch' &&
    call.arguments.length === 1
  ) {
    const { object } = callee;
    const range: TSESTree.Range = [object.range[1], call.range[1]];
    if (hasComment(sourceCode, range)) return [];
    return [{ change: [replaced(range)], isSafe, messageId: 'removeCatch' }];
  }
  const change = withThrow(sourceCode, fn);
  return change ? [{ change: change.change, isSafe, messageId: 'rethrow', data: { name: change.name } }] : [];
}

/** `() => {}`, `() => undefined`, `() => null` */
const isEmpty = (fn: { readonly body: TSESTree.Node }): boolean => {
  const { body } = fn;
  if (body.type === T.BlockStatement) return body.body.length === 0;
  return (
    (body.type === T.Identifier && body.name === 'undefined') ||
    (body.type === T.Literal && body.value === null) ||
    (body.type === T.UnaryExpression && body.operator === 'void' && body.argument.type === T.Literal)
  );
};

/** Appends a throw of its first parameter to a function. Undefined if its result is needed or a comment would be lost. */
function withThrow(
  source: Source,
  fn: FunctionNode,
): { readonly change: Change; readonly name: string } | undefined {
  const [param] = parametersOf(fn);
  if (param && param.type !== T.Identifier) return undefined;
  const name = param?.name ?? freeErrorName(source, fn);
  const binding = param ? [] : parameterAdded(source, fn, name);
  if (!binding) return undefined;
  const { body } = fn;
  if (body.type === T.BlockStatement) {
    const last = body.body.at(-1);
    if (last?.type === T.ReturnStatement && last.argument === null)
      return { change: [...binding, thrownAt(last, name)], name };
    if (alwaysLeaves(body)) return undefined;
    return { change: [...binding, appended(source, body, `throw ${name}`)], name };
  }
  const value = unwrapped(body);
  if (value.type !== T.CallExpression && value.type !== T.AwaitExpression) return undefined;
  const arrow = source.getTokenBefore(body, (token) => token.value === '=>');
  if (!arrow) return undefined;
  const { newline, indent, semicolon } = layoutOf(source);
  const last = source.getTokenAfter(body);
  const end = last?.value === ')' && isParenthesised(source, body) ? last.range[1] : body.range[1];
  if (hasCommentOutside(source, [arrow.range[1], end], [body.range])) return undefined;
  const outer = indentAt(source, fn.range[0]);
  const separator = semicolon === '' ? '' : ';';
  const block = [
    ` {${newline}${outer}${indent}`,
    body.range,
    `${separator}${newline}${outer}${indent}throw ${name}${semicolon}${newline}${outer}}`,
  ];
  return { change: [...binding, replaced([arrow.range[1], end], ...block)], name };
}

/** Whether the body of an arrow function is in parentheses. */
function isParenthesised(source: Source, body: TSESTree.Node): boolean {
  const open = source.getTokenBefore(body);
  return open?.value === '(' && source.getTokenBefore(open)?.value === '=>';
}

function parameterAdded(source: Source, fn: FunctionNode, name: string): Change | undefined {
  const open = source.getFirstToken(fn, (token) => token.value === '(');
  const close = open && source.getTokenAfter(open);
  return close?.value === ')' ? [inserted(open?.range[1] ?? 0, name)] : undefined;
}
