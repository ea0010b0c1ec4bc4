/* Removes a retry loop. Its body runs once, and a failure is handled as that of the last attempt was. */
import { constantOf } from '../../support/syntax/constants.js';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.js';
import type { LoopNode } from '../../support/syntax/node-kinds.js';
import { wrapped } from '../../support/syntax/unwrapped.js';
import { isWritten } from '../../support/syntax/usage.js';
import { usesOf } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { inserted, removed, replaced, spanOf, type Change, type Piece } from '../editing/change.js';
import { indentAt, layoutOf, moved } from '../editing/layout.js';
import { alwaysEnds, conditionsOf, falsifies, headOf, isControl, singlePass } from '../editing/loops.js';
import { errorNameOf, substituted } from '../editing/names.js';
import {
  bodyOf,
  endBefore,
  innerIndent,
  isThrowOf,
  listOf,
  siblingsAfter,
  statementsAfter,
  type StatementList,
} from '../editing/statements.js';
import { doesOnly } from '../effects.js';
import { testsOnlyError } from '../preconditions/handlers.js';
import { forced, forcedGuard, isPreferred, limitsIn } from './forced-test.js';
import { canForce, newExitOf, type Repair } from './repair.js';

/**
 * Finds the code after a loop that runs only if every attempt has failed, such as `if (!sent) throw …`. Returns its statements,
 * and the statements that contain them.
 */
function endingOf(
  source: Source,
  loop: LoopNode,
  { parent: { block }, param }: TSESTree.CatchClause,
  steps: readonly TSESTree.Node[],
): readonly [StatementList, StatementList] | undefined {
  const following = siblingsAfter(loop);
  const [next] = following;
  if (alwaysLeaves(block) && !exitsOf([block]).some(isJump))
    return following.some(alwaysLeaves) ? [following, following] : undefined;
  if (next?.type !== T.IfStatement || next.alternate || !alwaysLeaves(next.consequent)) return undefined;
  const isFailure =
    block.body.some((one) => falsifies(source, one, next.test)) ||
    copiesOf(source, param).includes(next.test) ||
    limitsIn(source, [next.test], steps).get(next.test);
  return isFailure ? [bodyOf(next.consequent), [next]] : undefined;
}

/** The uses of the variables to which a caught error is assigned. */
const copiesOf = (source: Source, error: TSESTree.Node | null): TSESTree.Node[] =>
  usesOf(source, error)
    .map(wrapped)
    .flatMap(({ parent }) => (parent?.type === T.AssignmentExpression ? usesOf(source, parent.left) : []));

export function withoutLoop(context: FixContext, handler: TSESTree.CatchClause, loop: LoopNode): Repair[] {
  const { sourceCode: source, finding, target } = context;
  const { parent: attempt, body } = handler;
  const error = errorNameOf(source, handler);
  if (!error || enclosingFunction(handler) !== enclosingFunction(loop)) return [];
  const { name, binding } = error;
  const jumps = exitsOf([body])
    .filter(isJump)
    .filter(({ label }) => !label);
  const repeats = jumps.filter(({ type }) => type === T.ContinueStatement);
  const guards = forcedGuard(context, handler, repeats[0] ?? body.body.at(-1) ?? body).map((one) => ({
    ...one,
    autofix: undefined,
  }));
  const rest = siblingsAfter(attempt);
  // A retry loop ends after a success. A loop that continues is iterating over records, and must stay.
  const isRetry =
    bodyOf(loop.body).includes(attempt) &&
    [attempt.block, ...rest].some((one) => alwaysEnds(source, loop, one));
  const pass = isRetry ? singlePass(source, loop) : undefined;
  if (!pass) return guards;

  const steps = nodesIn(source, loop).flatMap((one) =>
    isWritten(one) && isControl(source, loop, one) ? (one.parent ?? []) : [],
  );
  // What follows the `try` runs only after a failure if a success has left the loop already.
  const afterFailure = alwaysLeaves(attempt.block) ? rest : [];
  const between = [handler, ...afterFailure];
  const isShared = afterFailure !== rest && !alwaysLeaves(body);
  if (isShared && limitsIn(source, rest, steps).size > 0) return [];
  const tests = [...limitsIn(source, between, steps)];
  if (![...headOf(loop), ...tests.map(([test]) => test)].every((one) => canForce(context, one)))
    return guards;
  const limits = tests.map(([test, value]) => forced(test, value));
  // Whether the handler may throw directly. It must not skip clean-up after the `try`, nor run the loop's ending before the
  // `finally`.
  const canLeaveEarly =
    !attempt.finalizer &&
    ((afterFailure !== rest && !isShared) ||
      rest.every((one) => doesOnly(context, one, 'log', 'sleep', 'assign')));
  const runsOut = 'right' in loop || limitsIn(source, conditionsOf(loop), steps).size > 0;
  const [ending, holders = []] = (runsOut ? endingOf(source, loop, handler, steps) : undefined) ?? [];
  // Code after the loop that tests `attempt === 3` to see whether it failed would be wrong once the counter no longer counts.
  const isReadLater = (use: TSESTree.Node): boolean => use.range[0] > (holders.at(-1) ?? loop).range[1];
  if (limitsIn(source, statementsAfter(loop).filter(isReadLater), steps).size > 0) return [];

  // A single pass no longer evaluates `attempts++ < 3`, so code that runs after a success must not read that counter.
  const failureOnly = [...headOf(loop), ...between, ...holders];
  const isReadOnSuccess = (name: TSESTree.Node): boolean =>
    usesOf(source, name).some(
      (use) =>
        !failureOnly.some((one) => contains(one, use)) &&
        (!('update' in loop && loop.update && contains(loop.update, name)) ||
          (use.range[0] >= loop.range[1] && ![attempt.block, ...rest].some(alwaysLeaves))),
    );
  if (
    headOf(loop)
      .flatMap((one) => nodesIn(source, one))
      .filter(isWritten)
      .some(isReadOnSuccess)
  )
    return guards;

  const once = [...pass, ...limits];
  const isEntered =
    loop.type === T.DoWhileStatement ||
    conditionsOf(loop).every((test) =>
      constantOf(source, test, ({ identifiers }) =>
        identifiers.every((one) => isControl(source, loop, one) || !usesOf(source, one).some(isWritten)),
      ),
    );
  const isBounded = runsOut || limits.length > 0;
  const last = {
    between,
    autofix: isBounded && isEntered ? ({ is: 'remove-repeat', attempt: attempt.block } as const) : undefined,
  };
  const leaving = (exits: readonly TSESTree.Node[], code: (indent: string) => Piece[]): Change => {
    const [inner, { newline }] = [innerIndent(source, body), layoutOf(source)];
    return [
      ...exits.map((exit) => {
        const pieces = code(indentAt(source, exit.range[0]));
        return replaced(exit.range, ...(listOf(exit) || !ending?.[1] ? pieces : ['{ ', ...pieces, ' }']));
      }),
      ...(alwaysLeaves(body)
        ? []
        : [inserted(endBefore(source, body.range[1] - 1), newline + inner, ...code(inner))]),
    ];
  };
  if (ending) {
    // `lastError` is replaced by the caught error. In TypeScript that is `unknown`, so replace it only where any type is
    // accepted.
    const copies = copiesOf(source, handler.param).filter(
      (use) =>
        ending.some((one) => contains(one, use)) &&
        (!target.isTyped || /^(ThrowStatement|Property)$/.test(wrapped(use).parent?.type ?? '')),
    );
    const code = (indent: string): Piece[] =>
      moved(
        source,
        spanOf(ending),
        indent,
        copies.map((use) => substituted(wrapped(use), name)),
      );
    const staysInPlace = !canLeaveEarly || exitsOf(afterFailure).length > 0;
    return [
      {
        ...last,
        change: staysInPlace
          ? once
          : [...once, ...leaving(jumps, code), removed([loop.range[1], spanOf(holders)[1]])],
      },
    ];
  }
  const rethrow = (): Piece[] => [`throw ${name}${layoutOf(source).semicolon}`];
  const rethrowing = {
    between,
    change: [...once, ...binding, ...leaving(repeats, rethrow)],
    raisesAt: newExitOf(handler, loop),
  };
  // TypeScript rejects a function that no longer returns a value on every path.
  const returnsValue = exitsOf([loop]).some((exit) => exit.type === T.ReturnStatement && exit.argument);
  // If the retry has its own way to give up, such as `break` or a fallback value, an added `throw` would bypass it.
  const hasOwnEnding =
    jumps.length > repeats.length ||
    copiesOf(source, handler.param).some(isReadLater) ||
    body.body.some(
      (one) =>
        one.type === T.IfStatement &&
        !testsOnlyError(context, one.test, name) &&
        limits.length === 0 &&
        exitsOf([one]).some((exit) => !isJump(exit) && !isThrowOf(exit, name)),
    );
  return [
    ...(isBounded || (finding.operation === 'abort' && !(target.isTyped && returnsValue))
      ? [{ ...last, change: once }]
      : []),
    ...(isPreferred(guards, handler) ? guards : []),
    ...(hasOwnEnding || (!canLeaveEarly && !attempt.finalizer) ? [] : [rethrowing]),
    ...guards,
  ];
}
