/*
 * A new `await` lets other code run where none could before. If the send below is awaited, the reset drops
 * the records that were added during it:
 *
 *   transaction.send({ topic, messages: [...buffer] });
 *   buffer = [];
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isLoop } from '../../support/syntax/node-kinds.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { globalPathOf, resolved, usesOf } from '../../support/syntax/variables.js';
import { INPUT_MAY_CHANGE, NEEDS_STABLE_ARRAY, SAFE, type Applicability } from '../applicability.js';
import type { FixContext, Source } from '../candidate.js';
import { statementsAfter } from '../editing/statements.js';
import { mayDo } from '../effects.js';

const CREATES_ARRAY = /^(?:Array\.from|Object\.(?:keys|values|entries))$/;

/** Whether a value is an array that its function creates, as `[...buffer]` does, and passes nowhere. */
function isPrivateArray(source: Source, expression: TSESTree.Node): boolean {
  const value = resolved(source, expression);
  const creator = value.type === T.CallExpression ? globalPathOf(source, value.callee) : undefined;
  const isNewArray = value.type === T.ArrayExpression || CREATES_ARRAY.test(creator ?? '');
  if (!isNewArray) return false;

  const uses = usesOf(source, unwrapped(expression));
  const isCaptured = uses.some((use) => enclosingFunction(use) !== enclosingFunction(value));
  const isPassedOn = uses.some(
    (use) => !contains(expression, use) && use.parent?.type !== T.MemberExpression,
  );
  return !isCaptured && !isPassedOn;
}

/**
 * The tier of turning a `map` or a `forEach` into a loop. Unlike those, `for...of` gives pairs for a `Map`,
 * and also visits the elements that are added while it waits.
 */
export function safetyOfLoop(source: Source, call: TSESTree.Node): Applicability {
  const list = calledMethod(call)?.receiver;
  return !list || isPrivateArray(source, list) ? SAFE : NEEDS_STABLE_ARRAY;
}

const isAwaitStatement = (node: TSESTree.Node): boolean =>
  node.type === T.ExpressionStatement && node.expression.type === T.AwaitExpression;

/** The tier of adding an `await`, by the code that runs from there up to the next one. */
export function safetyOfAwait(context: FixContext, node: TSESTree.Node): Applicability {
  const { sourceCode, finding } = context;
  const after = statementsAfter(node);
  const next = after.find(isAwaitStatement);
  // Without a further `await`, it may be the caller that resets the buffer.
  if (!next && finding.operation === 'send') return INPUT_MAY_CHANGE;

  // The new `await` also delays the loops and `finally` blocks that end before the next one.
  const around = sourceCode
    .getAncestors(node)
    .filter((outer) => enclosingFunction(outer) === enclosingFunction(node))
    .filter((outer) => !next || !contains(outer, next));
  const loops = around.filter(isLoop);
  const finalizers = around.flatMap((outer) =>
    outer.type === T.TryStatement ? (outer.finalizer ?? []) : [],
  );
  const upToNext = next ? after.slice(0, after.indexOf(next) + 1) : after;
  const delayed = [...upToNext, ...loops, ...finalizers];

  // Each loop must be over an array that no other code can change, and no delayed code may reset a buffer.
  const isStable =
    loops.every((loop) => loop.type === T.ForOfStatement && isPrivateArray(sourceCode, loop.right)) &&
    !delayed.some((code) => mayDo(context, code, 'write', 'assign', 'record', 'unknown'));
  return isStable ? SAFE : INPUT_MAY_CHANGE;
}
