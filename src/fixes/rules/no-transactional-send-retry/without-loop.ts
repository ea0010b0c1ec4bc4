import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { contains, enclosingFunction } from '../../../syntax/enclosing.js';
import { alwaysLeaves, exitsOf, isJump } from '../../../syntax/exits.js';
import type { LoopNode } from '../../../syntax/node-kinds.js';
import { isWritten } from '../../../syntax/usage.js';
import {
  isDeclaredAsExport,
  isReassigned,
  resolved,
  variableOf,
  type Variable,
} from '../../../syntax/variables.js';
import { someNode } from '../../../syntax/walk.js';
import type { FixContext } from '../../candidate.js';
import { replaced, type Change, type Edit } from '../../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf, rebuilt, reindented } from '../../editing/layout.js';
import { errorNameOf } from '../../editing/names.js';
import {
  hasComment,
  hasCommentOutside,
  listOf,
  rangeWithComments,
  removedWithLine,
  trimmed,
  type StatementList,
} from '../../editing/statements.js';
import { isRethrow } from '../../editing/unwrapped-try.js';
import {
  directOperationsAt,
  hasOtherFailures,
  isBackoff,
  isInert,
  NO_OPERATIONS,
  suitsEveryError,
  testsOnlyError,
} from '../../preconditions/effects.js';

type Source = Readonly<TSESLint.SourceCode>;
/** A retry loop reduced to one attempt. */
interface Unlooped {
  readonly change: Change;
  readonly losesComment: boolean;
  /** The attempt can also fail in code other than the send, for which the retry may be right. */
  readonly retriesOtherWork: boolean;
  /** Whether the body certainly ran at least once. */
  readonly runsAtLeastOnce: boolean;
  /** What ran after the last attempt still runs, and no error reaches a branch meant for other errors. */
  readonly keepsErrorPaths: boolean;
}

/** A loop around a `try`, and the variables that only control it. */
interface Retry {
  readonly context: FixContext;
  readonly loop: LoopNode;
  readonly attempt: TSESTree.TryStatement;
  readonly handler: TSESTree.CatchClause;
  /** The name of the caught error. */
  readonly name: string;
  readonly controls: ReadonlySet<Variable>;
}

/**
 * Removes the loop from `for (;;) { try { work; break; } catch (error) { ... } }`, and rethrows where the `catch` retried.
 * Undefined for loops of another shape.
 */
export function withoutLoop(context: FixContext, loop: LoopNode): Unlooped | undefined {
  const { sourceCode } = context;
  const { body } = loop;
  if (loop.type === T.ForOfStatement || loop.type === T.ForInStatement || !listOf(loop)) return undefined;
  if (body.type !== T.BlockStatement || body.body.length !== 1) return undefined;
  if (
    loop.type === T.ForStatement &&
    loop.init?.type === T.VariableDeclaration &&
    !isBackoff(context, loop.init)
  )
    return undefined;
  const [attempt] = body.body;
  if (attempt?.type !== T.TryStatement || !attempt.handler || attempt.finalizer) return undefined;
  const { handler } = attempt;
  const named = errorNameOf(sourceCode, handler);
  if (!named) return undefined;
  const controls = controlsOf(context, loop);
  const retry: Retry = { context, loop, attempt, handler, name: named.name, controls };
  const work = workOf(retry);
  const cleaned = cleanedHandler(retry);
  if (!work || work.statements.some((statement) => dependsOnIteration(retry, statement))) return undefined;
  const edits = [...named.binding, ...work.edits, ...cleaned.edits];
  if (!cleaned.isRethrow && mentionsControls(retry, handler.body, cleaned.edits)) return undefined;
  if (
    !cleaned.isRethrow &&
    exitsOf(handler.body.body).some((exit) => isJump(exit) && isKept(exit, cleaned.edits))
  )
    return undefined;
  const declarations = declarationsOf(retry);
  const last = work.following;
  const whole: TSESTree.Range = [loop.range[0], last ? last.range[1] : loop.range[1]];
  const outer = indentAt(sourceCode, loop.range[0]);
  const kept = cleaned.isRethrow ? workRange(attempt.block, work.statements) : attempt.range;
  const inner = isFirstOnLine(sourceCode, kept[0]) ? indentAt(sourceCode, kept[0]) : outer;
  const pieces = cleaned.isRethrow
    ? reindented(sourceCode, kept, inner, outer)
    : rebuilt(sourceCode, kept, edits, inner, outer);
  return {
    change: [...declarations, replaced(whole, ...pieces)],
    losesComment:
      hasCommentOutside(sourceCode, whole, [kept]) ||
      (!cleaned.isRethrow && edits.some(({ range }) => hasComment(sourceCode, range))),
    retriesOtherWork: hasOtherFailures(context, attempt.block),
    runsAtLeastOnce: runsAtLeastOnce(retry),
    keepsErrorPaths: !isOutcomeReadLater(retry, whole) && !separatesErrors(retry),
  };
}

/** Whether code after the loop reads a variable that records how it ended. */
function isOutcomeReadLater({ context, loop, handler }: Retry, [, end]: TSESTree.Range): boolean {
  return (context.sourceCode.scopeManager?.scopes ?? [])
    .flatMap(({ variables }) => variables)
    .some(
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

const workRange = (block: TSESTree.BlockStatement, statements: StatementList): TSESTree.Range => [
  statements[0]?.range[0] ?? block.range[0],
  statements.at(-1)?.range[1] ?? block.range[1],
];

/** The reassigned variables that are used only inside a loop. */
function controlsOf({ sourceCode }: FixContext, loop: LoopNode): ReadonlySet<Variable> {
  const isInside = (node: TSESTree.Node): boolean =>
    loop.range[0] <= node.range[0] && node.range[1] <= loop.range[1];
  const controls = new Set<Variable>();
  for (const { variables } of sourceCode.scopeManager?.scopes ?? []) {
    for (const variable of variables) {
      const [definition] = variable.defs;
      if (
        definition?.node.type !== T.VariableDeclarator ||
        !isReassigned(variable) ||
        isDeclaredAsExport(variable)
      )
        continue;
      if (variable.references.every(({ identifier, init }) => init === true || isInside(identifier)))
        controls.add(variable);
    }
  }
  return controls;
}

/** Whether a statement updates a control variable: `sent = true`, `attempts += 1`. */
function isControl({ context, controls }: Retry, statement: TSESTree.Statement): boolean {
  if (statement.type !== T.ExpressionStatement) return false;
  const { expression } = statement;
  const target =
    expression.type === T.AssignmentExpression
      ? expression.left
      : expression.type === T.UpdateExpression
        ? expression.argument
        : undefined;
  const variable = target && variableOf(context.sourceCode, target);
  return variable !== undefined && controls.has(variable) && isBackoff(context, statement);
}

/** Whether a node still mentions a control variable after some edits. */
function mentionsControls({ context, controls }: Retry, node: TSESTree.Node, edits: Change = []): boolean {
  const { sourceCode } = context;
  return someNode(node, sourceCode.visitorKeys, (at) => {
    if (at.type !== T.Identifier) return false;
    const variable = variableOf(sourceCode, at);
    return variable !== undefined && controls.has(variable) && isKept(at, edits);
  });
}

/** Whether a node survives some edits. */
function isKept({ range: [start, end] }: TSESTree.Node, edits: Change): boolean {
  const isIn = (range: TSESTree.Range): boolean => range[0] <= start && end <= range[1];
  return edits.every(
    ({ range, pieces }) => !isIn(range) || pieces.some((piece) => typeof piece !== 'string' && isIn(piece)),
  );
}

interface Work {
  readonly statements: StatementList;
  readonly edits: Change;
  /** A throw after the loop that becomes unreachable. */
  readonly following: TSESTree.Statement | undefined;
}

/** The attempt without the statements that end the loop. Undefined if the loop may continue after a success. */
function workOf(retry: Retry): Work | undefined {
  const { context, loop, attempt } = retry;
  const { sourceCode } = context;
  const statements = [...attempt.block.body];
  const edits: Edit[] = [];
  const later = (listOf(loop) ?? []).slice((listOf(loop) ?? []).indexOf(loop) + 1);
  const [next] = later;
  const isOutermost = loop.parent === enclosingFunction(loop)?.body;
  let ends = false;
  let returns = false;
  for (let last = statements.at(-1); last; last = statements.at(-1)) {
    const isBare = last.type === T.ReturnStatement && last.argument === null;
    if (isBare) returns = true;
    else if (!isControl(retry, last) && !(last.type === T.BreakStatement && last.label === null)) break;
    // With a counter or a computed flag, the loop may continue after a success.
    ends ||= last.type !== T.ExpressionStatement || setsConstant(last.expression);
    // A `return` must stay unless nothing follows the loop.
    if (isBare && (!isOutermost || (next && next.type !== T.ThrowStatement))) break;
    edits.push(removedWithLine(sourceCode, last.range));
    statements.pop();
  }
  const last = statements.at(-1);
  if (last?.type === T.ReturnStatement) {
    ends = true;
    returns = true;
  }
  const earlier = statements.slice(0, -1);
  if (!last || !ends || exitsOf(earlier).length > 0) return undefined;
  if (earlier.some((statement) => statement.type === T.VariableDeclaration)) return undefined;
  if (!returns) return { statements, edits, following: undefined };
  const isUnreachable = next?.type === T.ThrowStatement;
  if (later.length > 1 || (next && !isUnreachable)) return undefined;
  return { statements, edits, following: next };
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
  if (rest.some(alwaysLeaves)) return { edits, isRethrow: isRethrow(rest, handler) };
  // The handler falls through to the next iteration: remove its back-off.
  for (let last = rest.at(-1); last && isBackoff(context, last); last = rest.at(-1)) {
    drop(last);
    rest = rest.slice(0, -1);
  }
  const last = rest.at(-1);
  if (!last) return { edits: [], isRethrow: true };
  const guarded = last.type === T.IfStatement && !last.alternate ? bodyOf(last.consequent) : undefined;
  if (last.type === T.IfStatement && guarded?.some(alwaysLeaves)) {
    if (isRethrow(guarded, handler)) {
      edits.push(replaced(last.range, `throw ${name}${semicolon}`));
      const others = rest.slice(0, -1).filter((other) => !isReadOnlyBy(context, other, last));
      return { edits, isRethrow: others.length === 0 };
    }
    // What ran after the last attempt now runs after the only one.
    if (mentionsControls(retry, last.test) || abortsAndThrows(retry, guarded)) {
      edits.push(replaced(last.range, ...withoutGuard(sourceCode, last)));
      return { edits, isRethrow: false };
    }
  }
  edits.push({
    range: [last.range[1], last.range[1]],
    pieces: [`${newline}${indentAt(sourceCode, last.range[0])}throw ${name}${semicolon}`],
  });
  return { edits, isRethrow: false };
}

/** Whether statements abort and rethrow, which is right after every send error. */
function abortsAndThrows({ context, name }: Retry, statements: StatementList): boolean {
  const last = statements.at(-1);
  const aborts = statements.some((statement) =>
    someNode(statement, context.sourceCode.visitorKeys, (at) => directOperationsAt(context, at).has('abort')),
  );
  const throwsCaught = exitsOf(statements).every(
    (exit) =>
      exit.type === T.ThrowStatement && exit.argument.type === T.Identifier && exit.argument.name === name,
  );
  return (
    aborts &&
    throwsCaught &&
    last?.type === T.ThrowStatement &&
    statements.every((other) => isInert(context, other))
  );
}

const bodyOf = (node: TSESTree.Statement): StatementList =>
  node.type === T.BlockStatement ? node.body : [node];

function withoutGuard(source: Source, { consequent, range }: TSESTree.IfStatement): Edit['pieces'] {
  if (consequent.type !== T.BlockStatement) return [consequent.range];
  const inside = trimmed(source, [consequent.range[0] + 1, consequent.range[1] - 1]);
  return reindented(source, inside, indentAt(source, inside[0]), indentAt(source, range[0]));
}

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
  return statement.declarations.every((declarator) =>
    (context.sourceCode.scopeManager?.getDeclaredVariables(declarator) ?? []).every(({ references }) =>
      references.every(
        ({ identifier, init }) =>
          init === true || (reader.range[0] <= identifier.range[0] && identifier.range[1] <= reader.range[1]),
      ),
    ),
  );
}

/** Removes the declarations of the control variables before the loop. */
function declarationsOf({ context, loop, controls }: Retry): Change {
  const { sourceCode } = context;
  const edits: Edit[] = [];
  for (const variable of controls) {
    const declarator = variable.defs[0]?.node;
    if (declarator?.type !== T.VariableDeclarator || declarator.range[0] >= loop.range[0]) continue;
    const declaration = declarator.parent;
    const isPlain =
      declaration.declarations.length === 1 &&
      listOf(declaration) !== undefined &&
      (!declarator.init || isInert(context, declarator.init, NO_OPERATIONS)) &&
      !hasComment(sourceCode, rangeWithComments(sourceCode, declaration));
    if (isPlain) edits.push(removedWithLine(sourceCode, declaration.range));
  }
  return edits;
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
    return !(variable && retry.controls.has(variable)) && !isConstant;
  });
}
