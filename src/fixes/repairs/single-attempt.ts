/* Removes a retry loop. Its body runs once, and a failure is handled as that of the last attempt was. */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import type { FixContext, Source } from '../candidate.ts';
import { inserted, removed, replaced, spanOf, type Change, type Piece } from '../editing/change.ts';
import { indentAt, layoutOf, moved } from '../editing/layout.ts';
import { loopHeadOf, singlePass } from '../editing/loops.ts';
import { namedErrorOf, substituted } from '../editing/names.ts';
import { endBefore, innerIndent, isThrowOf, statementListOf } from '../editing/statements.ts';
import { doesOnly } from '../effects.ts';
import { testsOnlyError } from '../preconditions/handlers.ts';
import { hasConstantAttempts } from './attempt-count.ts';
import { forced, forcedGuard, prefersForcedGuard } from './forced-test.ts';
import { asLastPass } from './last-pass.ts';
import { canForce } from './forcible-tests.ts';
import type { Repair } from './repair.ts';
import { canThrow } from './repair-safety.ts';
import {
  copiesOf,
  isAfterRetry,
  readsCounterOnSuccess,
  retryLoopOf,
  testsCounterLater,
  type LoopEnding,
  type RetryLoop,
} from './retry-loop.ts';

/** The repairs for a loop that repeats a failed operation, best first. */
export function withoutLoop(context: FixContext, handler: TSESTree.CatchClause, loop: LoopNode): Repair[] {
  const { sourceCode: source } = context;
  const error = namedErrorOf(source, handler);
  if (!error || enclosingFunction(handler) !== enclosingFunction(loop)) return [];
  const retry = retryLoopOf(source, loop, handler);
  if (retry && testsCounterLater(source, retry)) return [];

  // Where the handler starts the next attempt: at its first `continue`, or else after its last statement.
  const repetition = continuesIn(handler)[0] ?? handler.body.body.at(-1) ?? handler.body;
  const guards = forcedGuard(context, handler, repetition).map((guard) => ({ ...guard, autofix: undefined }));
  const lastAttempt = retry && asLastAttempt(context, retry);
  if (!lastAttempt) return [...(retry ? [] : asLastPass(context, loop)), ...guards];
  // The code that gives up after the loop, such as `throw lastError`, moves into the handler.
  if (retry.ending) {
    return [
      {
        ...lastAttempt,
        change: [...lastAttempt.change, ...endingInHandler(context, retry, retry.ending, error.name)],
      },
    ];
  }

  const rethrow = (): Piece[] => [`throw ${error.name}${layoutOf(source).semicolon}`];
  const rethrowing = {
    ...lastAttempt,
    change: [
      ...lastAttempt.change,
      ...error.binding,
      ...leavingHandler(source, retry, continuesIn(handler), rethrow),
    ],
    autofix: undefined,
    raisesAt: canThrow(handler) ? undefined : loop,
  };
  return [
    ...(canFallThrough(context, retry) ? [lastAttempt] : []),
    ...(prefersForcedGuard(guards, handler) ? guards : []),
    ...(canRethrow(context, retry, error.name) ? [rethrowing] : []),
    ...guards,
  ];
}

/** The `break` and `continue` statements of a handler that apply to the loop around it. */
const jumpsIn = ({ body }: TSESTree.CatchClause): TSESTree.Node[] =>
  exitsOf([body])
    .filter(isJump)
    .filter(({ label }) => !label);

const continuesIn = (handler: TSESTree.CatchClause): TSESTree.Node[] =>
  jumpsIn(handler).filter(({ type }) => type === T.ContinueStatement);

/**
 * Runs the body once, with each test of the limit as in the last attempt. Undefined if that would change a
 * run without a failure.
 */
function asLastAttempt(context: FixContext, retry: RetryLoop): Repair | undefined {
  const { sourceCode: source, finding } = context;
  const { loop, handler, afterFailure, failureLimits } = retry;
  const pass = singlePass(source, loop);
  if (!pass || readsCounterOnSuccess(source, retry)) return undefined;
  if (![...loopHeadOf(loop), ...failureLimits.keys()].every((test) => canForce(context, test))) {
    return undefined;
  }
  // An autofix needs a last attempt whose failure it can imitate. For a send, the limit must be a constant.
  const hasLastAttempt = finding.kind === 'resend' ? hasConstantAttempts(context, retry) : retry.isBounded;
  return {
    change: [...pass, ...Array.from(failureLimits, ([test, value]) => forced(test, value))],
    between: [handler, ...afterFailure],
    autofix: hasLastAttempt ? { is: 'remove-repeat', attempt: handler.parent.block } : undefined,
  };
}

/**
 * Whether a failure may simply continue after the loop: it did so after the last attempt, or only an abort
 * has failed.
 */
function canFallThrough({ finding, target }: FixContext, { loop, isBounded }: RetryLoop): boolean {
  // TypeScript rejects a function that no longer returns a value on every path.
  const returnsValue = exitsOf([loop]).some((exit) => exit.type === T.ReturnStatement && exit.argument);
  return isBounded || (finding.operation === 'abort' && !(target.isTyped && returnsValue));
}

/** Whether a failure reaches statements after the `try` that a `throw` in the handler must not skip. */
const hasCleanUp = (context: FixContext, { afterFailure, afterEither }: RetryLoop): boolean =>
  ![...afterFailure, ...afterEither].every((statement) =>
    doesOnly(context, statement, 'log', 'sleep', 'assign'),
  );

/**
 * Whether a `throw` can be added to the handler. It must not bypass clean-up, or the retry's own way to give
 * up, such as `break` or a fallback value.
 */
function canRethrow(context: FixContext, retry: RetryLoop, errorName: string): boolean {
  const { handler, failureLimits } = retry;
  const givesUp = (statement: TSESTree.Statement): boolean =>
    statement.type === T.IfStatement &&
    !testsOnlyError(context, statement.test, errorName) &&
    exitsOf([statement]).some((exit) => !isJump(exit) && !isThrowOf(exit, errorName));
  // The retry gives up by `break`, by reading `lastError` after the loop, or by `if (isLate) return null`.
  const hasOwnEnding =
    jumpsIn(handler).some(({ type }) => type === T.BreakStatement) ||
    copiesOf(context.sourceCode, handler.param).some((use) => isAfterRetry(retry, use)) ||
    (failureLimits.size === 0 && handler.body.body.some(givesUp));
  return !hasOwnEnding && !hasCleanUp(context, retry);
}

/**
 * Moves the ending into the handler. It stays after the loop if it would skip clean-up there, or run before a
 * `finally`.
 */
function endingInHandler(
  context: FixContext,
  retry: RetryLoop,
  { statements, holders }: LoopEnding,
  errorName: string,
): Change {
  const { sourceCode: source, target } = context;
  const { loop, handler, afterFailure } = retry;
  if (handler.parent.finalizer || hasCleanUp(context, retry) || exitsOf(afterFailure).length > 0) return [];
  // `lastError` is replaced by the caught error. In TypeScript that is `unknown`, so replace it only where
  // any type is accepted.
  const renames = copiesOf(source, handler.param)
    .filter((use) => statements.some((statement) => contains(statement, use)))
    .map(wrapped)
    .filter(
      ({ parent }) => !target.isTyped || parent?.type === T.ThrowStatement || parent?.type === T.Property,
    )
    .map((use) => substituted(use, errorName));
  const code = (indent: string): Piece[] => moved(source, spanOf(statements), indent, renames);
  return [
    ...leavingHandler(source, retry, jumpsIn(handler), code),
    removed([loop.range[1], spanOf(holders)[1]]),
  ];
}

/**
 * Puts code that leaves the handler in the place of some jumps, and at the handler's end if that is
 * reachable.
 */
function leavingHandler(
  source: Source,
  { handler: { body }, ending }: RetryLoop,
  jumps: readonly TSESTree.Node[],
  code: (indent: string) => Piece[],
): Change {
  const edits = jumps.map((jump) => {
    const pieces = code(indentAt(source, jump.range[0]));
    const needsBraces = !statementListOf(jump) && ending !== undefined && ending.statements.length > 1;
    return replaced(jump.range, ...(needsBraces ? ['{ ', ...pieces, ' }'] : pieces));
  });
  if (alwaysLeaves(body)) return edits;
  const indent = innerIndent(source, body);
  return [
    ...edits,
    inserted(endBefore(source, body.range[1] - 1), layoutOf(source).newline + indent, ...code(indent)),
  ];
}
