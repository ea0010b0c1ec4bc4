import { profileOf } from '../../clients/index.js';
import { enclosingCatch } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../syntax/exits.js';
import { isLoop } from '../../syntax/node-kinds.js';
import { wrapped } from '../../syntax/unwrapped.js';
import { variableOf } from '../../syntax/variables.js';
import { isCanonicalName } from '../../taxonomy/index.js';
import { SAFE, safeIf } from '../applicability.js';
import { clientOf, limited, type Candidate, type FixContext, type Unnamed } from '../candidate.js';
import { isKept } from '../editing/change.js';
import { decided, withoutTest, type Removal } from '../editing/dead-branch.js';
import { isOnlyRethrowAfter, unwrappedTry } from '../editing/unwrapped-try.js';
import { withoutLoop } from '../editing/without-loop.js';
import { withoutRepeat } from '../editing/without-repeat.js';
import { hasOtherFailures, isInert, NO_OPERATIONS } from '../preconditions/effects.js';

type MessageIds = 'removeBranch' | 'abortOnce';

/** Removes a test for abortable errors from the handler of an abort, or a second abort that the client always refuses. */
export function abortHandling(context: FixContext): Candidate<MessageIds>[] {
  const { kind, node } = context.finding;
  if (kind === 'abortable-test') return withoutAbortableTest(context);
  if (profileOf(clientOf(context)).behaviour.resumesAbort) return [];
  return (isLoop(node) ? withoutLoop(context, node) : withoutRepeat(context, node)).map((one) => ({
    ...one,
    messageId: 'abortOnce',
  }));
}

/** Removes the condition that a test is part of, or that a constant takes it to, if that has had only one truth value. */
function withoutCondition(context: FixContext, node: TSESTree.Node): Removal | undefined {
  const truth = context.analysis.truthOf(node);
  if (truth !== undefined) return decided(context, node, truth);
  const { parent } = node;
  if (parent?.type !== T.VariableDeclarator)
    return parent?.type.endsWith('Expression') ? withoutCondition(context, parent) : undefined;
  const [read, other] =
    variableOf(context.sourceCode, parent.id)?.references.filter(({ init }) => !init) ?? [];
  return read && !other ? withoutCondition(context, read.identifier) : undefined;
}

function withoutAbortableTest(context: FixContext): Candidate<MessageIds>[] {
  const { finding, analysis } = context;
  const test = analysis.errorTests.get(finding.node);
  const removal =
    (test?.canBeTrue === false ? withoutTest(context, finding.node) : undefined) ??
    withoutCondition(context, finding.node);
  if (!removal || !analysis.complete) return [];
  const handler = enclosingCatch(finding.node);
  const seesOnlyAbort = handler
    ? !hasOtherFailures(context, handler.parent.block) && handler === finding.handler
    : test?.seesOtherErrors === false;
  const mayRun = mayBeTrueWithLibrdkafka(context) && !guardsOnlyLogging(context, finding.node);
  const changes = handler
    ? withoutLeftovers(context, handler, removal)
    : [{ change: removal.change, applicability: SAFE }];
  return limited(changes, safeIf(seesOnlyAbort && !mayRun)).map((one) => ({
    ...one,
    messageId: 'removeBranch',
  }));
}

/** Also removes a `catch` that would only rethrow, and a loop that would run once. */
function withoutLeftovers(
  context: FixContext,
  handler: TSESTree.CatchClause,
  { change, kept }: Removal,
): Unnamed[] {
  const { sourceCode } = context;
  const { body, parent: attempt } = handler;
  const isRethrow = isOnlyRethrowAfter(sourceCode, handler, change);
  const loop = [attempt.parent, attempt.parent.parent].find((node) => !!node && isLoop(node));
  const leaves = alwaysLeaves(body) || (kept?.parent.parent === body && alwaysLeaves(kept));
  const repeats = exitsOf(body.body).some(
    (exit) => exit.type === T.ContinueStatement && isKept(exit, change),
  );
  const runsOnce = loop && leaves && !repeats && alwaysLeaves(attempt.block);
  const once = loop && leaves && !repeats ? withoutLoop(context, loop, { edits: change, isRethrow }) : [];
  const bare = isRethrow ? unwrappedTry(sourceCode, attempt) : change;
  return once.length > 0
    ? once
    : [{ change: bare ?? change, applicability: safeIf(bare !== undefined && !runsOnce) }];
}

/**
 * Contrary to KIP-1050, librdkafka can mark a refused abort as abortable, and a second abort then recovers the producer. Only injected
 * errors are known to cause that, so the removal is suggested but not applied. It never uses the name of Java's class.
 */
const mayBeTrueWithLibrdkafka = ({ finding: { client, quoted = {} } }: FixContext): boolean =>
  (client === 'rdkafka' || client === 'confluent') &&
  !profileOf(client).behaviour.alwaysFalse.includes(quoted['property'] ?? '') &&
  !isCanonicalName(quoted['spelling'] ?? '');

/** Whether a test is, or is a conjunct of, the condition of an `if` that has no `else` and only logs. */
function guardsOnlyLogging(context: FixContext, test: TSESTree.Node): boolean {
  const { parent } = wrapped(test);
  if (parent?.type === T.IfStatement)
    return (
      !parent.alternate &&
      !alwaysLeaves(parent.consequent) &&
      exitsOf([parent.consequent]).length === 0 &&
      isInert(context, parent.consequent, NO_OPERATIONS)
    );
  const isConjunct =
    (parent?.type === T.LogicalExpression && parent.operator === '&&') ||
    (parent?.type === T.BinaryExpression && /^===?$/.test(parent.operator));
  return isConjunct && guardsOnlyLogging(context, parent);
}
