import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { contains, enclosingFunction } from '../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf, isJump } from '../../syntax/exits.js';
import type { LoopNode } from '../../syntax/node-kinds.js';
import { isWritten } from '../../syntax/usage.js';
import {
  isDeclaredAsExport,
  isReassigned,
  resolved,
  variableOf,
  type Variable,
} from '../../syntax/variables.js';
import { someNode } from '../../syntax/walk.js';
import { safeIf } from '../applicability.js';
import type { FixContext, Unnamed } from '../candidate.js';
import { inserted, isKept, replaced, spanOf, type Change, type Edit } from './change.js';
import { withoutIf } from './dead-branch.js';
import { indentAt, layoutOf, moved } from './layout.js';
import { errorNameOf } from './names.js';
import {
  bodyOf,
  isThrowOf,
  listOf,
  removedWithLine,
  siblingsAfter,
  type StatementList,
} from './statements.js';
import { isRethrow } from './unwrapped-try.js';
import {
  hasOtherFailures,
  isBackoff,
  isInert,
  NO_OPERATIONS,
  performs,
  suitsEveryError,
  testsOnlyError,
} from '../preconditions/effects.js';

/** A loop around a `try`, and the variables that only control it. */
interface Retry {
  readonly context: FixContext;
  readonly loop: LoopNode;
  readonly attempt: TSESTree.TryStatement;
  readonly handler: TSESTree.CatchClause;
  /** The name of the caught error. */
  readonly name: string;
  readonly binding: Change;
  readonly controls: readonly Variable[];
}

/** Recognises `for (;;) { try { work; break; } catch (error) { ... } }`. */
function retryOf(context: FixContext, loop: LoopNode): Retry | undefined {
  if (loop.type === T.ForOfStatement || loop.type === T.ForInStatement || !listOf(loop)) return undefined;
  const init = loop.type === T.ForStatement ? loop.init : undefined;
  if (init?.type === T.VariableDeclaration && !isBackoff(context, init)) return undefined;
  const [attempt, other] = bodyOf(loop.body);
  if (other || attempt?.type !== T.TryStatement || !attempt.handler || attempt.finalizer) return undefined;
  const named = errorNameOf(context.sourceCode, attempt.handler);
  return (
    named && {
      context,
      loop,
      attempt,
      handler: attempt.handler,
      ...named,
      controls: controlsOf(context, loop),
    }
  );
}

/**
 * Reduces a retry loop to one attempt, and rethrows where the `catch` retried.
 *
 * @param own - The edits that keep the `catch` from retrying, if the caller has them.
 */
export function withoutLoop(context: FixContext, loop: LoopNode, own?: Cleaned): Unnamed[] {
  const { sourceCode } = context;
  const retry = retryOf(context, loop);
  const work = retry && workOf(retry);
  if (!work || work.statements.some((statement) => dependsOnIteration(retry, statement))) return [];
  const { attempt, handler, binding } = retry;
  const cleaned = own ?? cleanedHandler(retry);
  const needsLoop =
    mentionsControls(retry, handler.body, cleaned.edits) ||
    exitsOf(handler.body.body).some((exit) => isJump(exit) && isKept(exit, cleaned.edits));
  if (needsLoop && !cleaned.isRethrow) return [];
  const whole: TSESTree.Range = [loop.range[0], (work.following ?? loop).range[1]];
  const outer = indentAt(sourceCode, loop.range[0]);
  const pieces = cleaned.isRethrow
    ? moved(sourceCode, spanOf(work.statements), outer)
    : moved(sourceCode, attempt.range, outer, [...binding, ...work.edits, ...cleaned.edits]);
  const isSafe =
    runsAtLeastOnce(retry) &&
    !isOutcomeReadLater(retry, whole) &&
    (own !== undefined || !separatesErrors(retry)) &&
    // The retry may be right for code other than the client's.
    !hasOtherFailures(context, attempt.block);
  const givesUp = work.following ?? exitsOf(handler.body.body).find(({ type }) => type === T.ThrowStatement);
  return [
    {
      change: [replaced(whole, ...pieces)],
      applicability: safeIf(isSafe),
      raisesAt: (own ?? givesUp) ? undefined : loop,
    },
  ];
}

const variablesIn = ({ sourceCode }: FixContext): Variable[] =>
  sourceCode.scopeManager?.scopes.flatMap(({ variables }) => variables) ?? [];

/** Whether code after the loop reads a variable that records how it ended. */
function isOutcomeReadLater({ context, loop, handler }: Retry, [, end]: TSESTree.Range): boolean {
  return variablesIn(context).some(
    ({ references }) =>
      references.some(
        ({ identifier, writeExpr }) =>
          writeExpr &&
          contains(loop, identifier) &&
          (contains(handler, identifier) || writeExpr.type === T.Literal),
      ) && references.some((use) => use.isRead() && use.identifier.range[0] >= end),
  );
}

/** Whether a handler retries some errors and does something with the others that would not suit the former. */
const separatesErrors = ({ context, handler: { body }, name }: Retry): boolean =>
  body.body.some(
    (statement, index) =>
      statement.type === T.IfStatement &&
      isRepeatGuard(context, statement) &&
      testsOnlyError(context, statement.test, name) &&
      !suitsEveryError(context, body.body.slice(index + 1), name),
  );

/** Whether the work reads a variable that changes between iterations. */
function dependsOnIteration({ context: { sourceCode }, loop, attempt }: Retry, work: TSESTree.Node): boolean {
  return someNode(work, sourceCode.visitorKeys, (node) => {
    const variable = variableOf(sourceCode, node);
    if (!variable || contains(attempt, variable.scope.block)) return false;
    const isOnlySet = isWritten(node) && node.parent?.parent?.type === T.ExpressionStatement;
    return !isOnlySet && variable.references.some((use) => use.isWrite() && contains(loop, use.identifier));
  });
}

/** The reassigned variables that are used only inside a loop. */
const controlsOf = (context: FixContext, loop: LoopNode): Variable[] =>
  variablesIn(context).filter(
    (variable) =>
      variable.defs[0]?.node.type === T.VariableDeclarator &&
      isReassigned(variable) &&
      !isDeclaredAsExport(variable) &&
      variable.references.every(({ identifier, init }) => init === true || contains(loop, identifier)),
  );

const usesOf = ({ controls }: Retry): TSESTree.Node[] =>
  controls.flatMap(({ references }) => references.map(({ identifier }) => identifier));

/** Whether a statement updates a control variable: `sent = true`, `attempts += 1`. */
const isControl = (retry: Retry, statement: TSESTree.Statement): boolean =>
  usesOf(retry).some((use) => use.parent?.parent === statement && isWritten(use)) &&
  isBackoff(retry.context, statement);

/** Whether a node still mentions a control variable after some edits. */
const mentionsControls = (retry: Retry, node: TSESTree.Node, edits: Change = []): boolean =>
  usesOf(retry).some((use) => contains(node, use) && isKept(use, edits));

interface Work {
  readonly statements: StatementList;
  readonly edits: Change;
  /** A throw after the loop that becomes unreachable. */
  readonly following: TSESTree.Statement | undefined;
}

/** The attempt without the statements that end the loop. Undefined if the loop may continue after a success. */
function workOf(retry: Retry): Work | undefined {
  const { context, loop, attempt } = retry;
  const { body } = attempt.block;
  const endsLoop = (one: TSESTree.Statement): boolean =>
    isControl(retry, one) ||
    (one.type === T.BreakStatement && !one.label) ||
    // A `return` must stay where the function goes on after the block of the loop.
    (one.type === T.ReturnStatement && !one.argument && loop.parent === enclosingFunction(loop)?.body);
  const statements = body.slice(0, body.findLastIndex((one) => !endsLoop(one)) + 1);
  const ending = body.slice(statements.length);
  const returns = body.at(-1)?.type === T.ReturnStatement;
  // With a counter or a computed flag, the loop may continue after a success.
  const ends =
    returns || ending.some((one) => one.type !== T.ExpressionStatement || setsConstant(one.expression));
  const earlier = statements.slice(0, -1);
  if (statements.length === 0 || !ends || exitsOf(earlier).length > 0) return undefined;
  if (earlier.some((statement) => statement.type === T.VariableDeclaration)) return undefined;
  const [following, more] = returns ? siblingsAfter(loop) : [];
  if (more || (following && following.type !== T.ThrowStatement)) return undefined;
  const edits = ending.map(({ range }) => removedWithLine(context.sourceCode, range));
  return { statements, edits, following };
}

const setsConstant = (node: TSESTree.Node): boolean =>
  node.type === T.AssignmentExpression && node.operator === '=' && node.right.type === T.Literal;

interface Cleaned {
  readonly edits: Change;
  /** Only a rethrow remains. */
  readonly isRethrow: boolean;
}

/** The handler without the statements that lead to another iteration. */
function cleanedHandler(retry: Retry): Cleaned {
  const { context, handler, name } = retry;
  const { sourceCode } = context;
  const { newline, semicolon } = layoutOf(sourceCode);
  const edits: Edit[] = [];
  const drop = (statement: TSESTree.Statement): void => {
    edits.push(removedWithLine(sourceCode, statement.range));
  };
  // Remove the branches that retry, and the counters.
  let rest = handler.body.body.filter((statement) => {
    const isDropped =
      isControl(retry, statement) || isJumpBack(statement) || isRepeatGuard(context, statement);
    if (isDropped) drop(statement);
    return !isDropped;
  });
  if (rest.some(alwaysLeaves)) return { edits, isRethrow: isRethrow(rest, handler.param) };
  // The handler falls through to the next iteration: remove its back-off.
  for (let last = rest.at(-1); last && isBackoff(context, last); last = rest.at(-1)) {
    drop(last);
    rest = rest.slice(0, -1);
  }
  const last = rest.at(-1);
  if (!last) return { edits: [], isRethrow: true };
  const guarded = last.type === T.IfStatement && !last.alternate ? bodyOf(last.consequent) : undefined;
  if (last.type === T.IfStatement && guarded?.some(alwaysLeaves)) {
    if (isRethrow(guarded, handler.param)) {
      edits.push(replaced(last.range, `throw ${name}${semicolon}`));
      const others = rest.slice(0, -1).filter((other) => !isReadOnlyBy(context, other, last));
      return { edits, isRethrow: others.length === 0 };
    }
    // What ran after the last attempt now runs after the only one.
    if (mentionsControls(retry, last.test) || abortsAndThrows(retry, guarded)) {
      return { edits: edits.concat(withoutIf(sourceCode, last, last.consequent) ?? []), isRethrow: false };
    }
  }
  const line = newline + indentAt(sourceCode, last.range[0]);
  edits.push(inserted(last.range[1], `${line}throw ${name}${semicolon}`));
  return { edits, isRethrow: false };
}

/** Whether statements abort and rethrow, which is right after every send error. */
const abortsAndThrows = ({ context, name }: Retry, statements: StatementList): boolean =>
  statements.some((statement) => performs(context, statement, 'abort')) &&
  isThrowOf(statements.at(-1), name) &&
  suitsEveryError(context, statements, name);

const isJumpBack = (node: TSESTree.Statement | undefined): boolean =>
  node?.type === T.ContinueStatement && node.label === null;

/** `if (...) { await sleep(100); continue; }` */
function isRepeatGuard(context: FixContext, node: TSESTree.Statement): boolean {
  if (node.type !== T.IfStatement || node.alternate) return false;
  const statements = bodyOf(node.consequent);
  return isJumpBack(statements.at(-1)) && statements.slice(0, -1).every((other) => isBackoff(context, other));
}

/** Whether a statement is a declaration that only one other node reads. */
function isReadOnlyBy(context: FixContext, statement: TSESTree.Statement, reader: TSESTree.Node): boolean {
  if (statement.type !== T.VariableDeclaration || !isInert(context, statement, NO_OPERATIONS)) return false;
  return context.sourceCode
    .getDeclaredVariables(statement)
    .flatMap(({ references }) => references)
    .every(({ identifier, init }) => init === true || contains(reader, identifier));
}

/** Whether the loop's condition depends only on its control variables and constants. */
function runsAtLeastOnce(retry: Retry): boolean {
  const { loop, context } = retry;
  if (loop.type === T.DoWhileStatement) return true;
  const test = 'test' in loop ? loop.test : undefined;
  if (!test || (test.type === T.Literal && test.value === true)) return true;
  return !someNode(test, context.sourceCode.visitorKeys, (at) => {
    if (at.type === T.CallExpression || at.type === T.MemberExpression) return true;
    if (at.type !== T.Identifier) return false;
    const variable = variableOf(context.sourceCode, at);
    const isConstant = resolved(context.sourceCode, at).type === T.Literal;
    return !(variable && retry.controls.includes(variable)) && !isConstant;
  });
}
