import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { enclosingCatch, isInLoop } from '../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf, isJump, type Exit } from '../../syntax/exits.js';
import { listedErrorsOf } from '../../syntax/listed-errors.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../syntax/promise-chain.js';
import { calledMethod } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { ASSUMES_ABORT, RECOVERS, SAFE, safeIf, type Applicability } from '../applicability.js';
import { limited, type Candidate, type FixContext, type Source } from '../candidate.js';
import { canBeGuarded } from '../preconditions/after-abort.js';
import { directOperationsAt, ENDS, hasOtherFailures, isInert, performs } from '../preconditions/effects.js';
import { isUnguarded, recoversByItself } from '../preconditions/handlers.js';
import { guarded } from './abort-guard.js';
import { inserted, removed, replaced, type Change, type Edit } from './change.js';
import { indentAt, layoutOf } from './layout.js';
import { errorNameOf } from './names.js';
import {
  appended,
  enclosingStatement,
  keepingComments,
  statementsAfter,
  statementsBefore,
  withParentheses,
} from './statements.js';
import { unwrappedTry } from './unwrapped-try.js';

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
  const call = handler.parent;
  const isChained =
    call?.type === T.CallExpression && rejectionHandlerOf(call) === handler && !discardOf(chainEnd(call));
  const limit = (own: TSESTree.CatchClause | FunctionNode, attempt: TSESTree.Node): Applicability =>
    recoversByItself(context, own, attempt) ? RECOVERS : SAFE;
  if (handler.type === T.CatchClause)
    return limited(fromCatch(context, handler, isSend), limit(handler, handler.parent.block));
  return isChained && isFunction(handler)
    ? limited(fromRejectionHandler(context, handler, call, isSend), limit(handler, call.callee))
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
  const mayThrow = !hasOtherFailures(context, attempt.block);
  const isSafe = isInert(context, body) && mayThrow;
  // A throw skips the rest of the function and of any loop.
  const skipsNothing = isSafe && (isSend || (!isInLoop(handler) && isInertAfter(context, attempt)));
  if (body.body.length === 0) {
    const change = unwrappedTry(sourceCode, attempt);
    if (change)
      return [{ change, applicability: safeIf(skipsNothing), raisesAt: attempt, messageId: 'removeCatch' }];
  }
  const named = errorNameOf(sourceCode, handler);
  if (!named) return [];
  const { name, binding } = named;
  // Now that errors leave the handler, that of an abort must not replace the one being handled.
  const guards = isSend ? [] : guardsIn(context, handler);
  const isGuardable = abortsIn(context, handler).every((abort) => canBeGuarded(context, abort));
  const candidate = (edits: Change, safe: boolean, added = guards): Candidate<MessageIds> => ({
    change: [...binding, ...added, ...edits],
    applicability: isGuardable ? safeIf(safe) : ASSUMES_ABORT,
    raisesAt: attempt,
    messageId: 'rethrow',
    data: { name },
  });
  const returns = exitsOf(body.body).filter(
    (exit) => exit.type === T.ReturnStatement && exit.argument === null,
  );
  const isInertBefore = (exit: Exit): boolean =>
    statementsBefore(exit, body.range[0]).every((one) => isInert(context, one));
  const edits = returns.map((exit) => thrownAt(sourceCode, exit, name));
  const candidates = returns.map((exit, index) =>
    candidate(edits.slice(index, index + 1), mayThrow && isInertBefore(exit)),
  );
  const otherwise = isSend ? undefined : thrownByDefault(context, handler, name);
  if (otherwise)
    candidates.push({ ...candidate([otherwise], skipsNothing, []), applicability: safeIf(skipsNothing) });
  if (!alwaysLeaves(body))
    return [...candidates, candidate([appended(sourceCode, body, `throw ${name}`)], skipsNothing)];
  if (edits.length > 1) candidates.push(candidate(edits, false));
  const last = body.body.at(-1);
  if (last && isJump(last)) candidates.push(candidate([thrownAt(sourceCode, last, name)], isSend && isSafe));
  return candidates;
}

/** Throws in the last `else` of a handler that aborts for some errors, so that it still recovers from those. */
function thrownByDefault(context: FixContext, handler: TSESTree.CatchClause, name: string): Edit | undefined {
  const { sourceCode } = context;
  const { branches } = listedErrorsOf(handler);
  const last = branches.at(-1);
  const aborts = branches.some(
    (one) => one.type === T.IfStatement && performs(context, one.consequent, 'abort'),
  );
  if (last?.type !== T.IfStatement || !aborts || context.finding.detail !== 'listed') return undefined;
  if (last.alternate)
    return last.alternate.type === T.BlockStatement && !alwaysLeaves(last.alternate)
      ? appended(sourceCode, last.alternate, `throw ${name}`)
      : undefined;
  const { newline, indent, semicolon } = layoutOf(sourceCode);
  const [line, statement] = [newline + indentAt(sourceCode, last.range[0]), `throw ${name}${semicolon}`];
  const hasBraces = last.consequent.type === T.BlockStatement;
  return inserted(
    last.range[1],
    hasBraces ? ` else {${line}${indent}${statement}${line}}` : `${line}else ${statement}`,
  );
}

/** The aborts whose failure leaves a handler. */
const abortsIn = (context: FixContext, handler: TSESTree.CatchClause): TSESTree.Node[] =>
  [...new Set(context.analysis.sources.map(({ node }) => node))]
    .filter((call) => enclosingCatch(call) === handler && directOperationsAt(context, call).has('abort'))
    .filter(isUnguarded);

/** A guard for each abort that a handler awaits, except on a path that throws already. */
const guardsIn = (context: FixContext, handler: TSESTree.CatchClause): Change =>
  abortsIn(context, handler)
    .filter((call) => statementsAfter(call)[0]?.type !== T.ThrowStatement)
    .flatMap((call) => guarded(context, call));

/** Replaces a bare `return`, a `break` or a `continue` with a throw. */
const thrownAt = ({ text }: Source, { range: [start, end] }: TSESTree.Statement, name: string): Edit =>
  replaced([start, text[end - 1] === ';' ? end - 1 : end], `throw ${name}`);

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
  const applicability = safeIf(
    isInert(context, fn.body) &&
      !hasOtherFailures(context, call.callee) &&
      (isSend ||
        (!isInLoop(call) &&
          (!isAwaited || (statement?.type === T.ExpressionStatement && isInertAfter(context, statement))))),
  );
  const method = calledMethod(call);
  const isEmpty = /^(\{\s*\}|undefined|null|void 0)$/.test(sourceCode.getText(fn.body));
  if (isEmpty && method?.name === 'catch') {
    const change = keepingComments(sourceCode, [
      removed([withParentheses(sourceCode, method.receiver)[1], call.range[1]]),
    ]);
    return change ? [{ change, applicability, raisesAt: call, messageId: 'removeCatch' }] : [];
  }
  const named = errorNameOf(sourceCode, fn);
  const change = named && endingWith(sourceCode, fn, `throw ${named.name}`);
  if (!change) return [];
  const data = { name: named.name };
  return [
    { change: [...named.binding, ...change], applicability, raisesAt: call, messageId: 'rethrow', data },
  ];
}

/** Appends a statement to a function. Undefined if its result is needed or a comment would be lost. */
export function endingWith(
  source: Source,
  { body, range }: FunctionNode,
  statement: string,
): Change | undefined {
  const { newline, indent, semicolon } = layoutOf(source);
  if (body.type === T.BlockStatement) {
    const last = body.body.at(-1);
    if (last?.type === T.ReturnStatement && !last.argument)
      return [replaced(last.range, statement + semicolon)];
    return alwaysLeaves(body) ? undefined : [appended(source, body, statement)];
  }
  const arrow = source.getTokenBefore(body, (token) => token.value === '=>');
  if (!arrow || !/^(Call|Await)Expression$/.test(unwrapped(body).type)) return undefined;
  const line = newline + indentAt(source, range[0]);
  const block = [
    ` {${line}${indent}`,
    body.range,
    `${semicolon}${line}${indent}${statement}${semicolon}${line}}`,
  ];
  return keepingComments(source, [replaced([arrow.range[1], range[1]], ...block)]);
}
