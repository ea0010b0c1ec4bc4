/* The changes for a whole handler that aborts after a commit. If it also swallows the error, both reports offer them. */
import { topLevelOf } from '../../../syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../../syntax/estree.js';
import { isAwaited } from '../../../syntax/usage.js';
import { isGlobalName } from '../../../syntax/variables.js';
import { nodesIn } from '../../../syntax/walk.js';
import { ASSUMES_ABORT, RESTARTS_CONSUMER, safeIf } from '../../applicability.js';
import { clientOf, limited, type Candidate, type FixContext } from '../../candidate.js';
import { inserted } from '../../editing/change.js';
import { layoutOf } from '../../editing/layout.js';
import { rethrown } from '../../editing/rethrow.js';
import { conditional, endOfLineComments } from '../../editing/statements.js';
import { restAfter } from '../../preconditions/after-abort.js';
import { directOperationsAt, isInert, performs } from '../../preconditions/effects.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { handlerOf, lateAbortOf, skipping } from './conditional-abort.js';

export type WholeHandlerIds = 'mendHandler' | 'resumeAndRethrow' | 'exit';

/** Aborts only before the commit, and passes the error on. */
export function wholeHandler(context: FixContext): Candidate<WholeHandlerIds>[] {
  const { finding, reported, sourceCode } = context;
  const handler = finding.kind === 'swallowed' ? finding.node : handlerOf(finding);
  const swallowed = reported.find(({ kind, node }) => kind === 'swallowed' && node === handler);
  const late = reported.find((one) => one.kind === 'abort-after-commit' && handlerOf(one) === handler);
  const abort = swallowed && late && lateAbortOf({ ...context, finding: late });
  if (!abort || (finding !== late && finding !== swallowed)) return [];
  const { test, resumes } = abort.condition;
  const assumesAbort = abort.mayThrow && mentionsRollback(sourceCode, restAfter(abort.statement));
  return limited(rethrown(context, swallowed.node), assumesAbort ? ASSUMES_ABORT : safeIf(!resumes)).map(
    (one) => ({
      ...one,
      change: skipping(sourceCode, abort, one.change),
      resolves: [swallowed, late],
      followUps: {},
      messageId: resumes ? 'resumeAndRethrow' : 'mendHandler',
      data: { ...one.data, test },
    }),
  );
}

const EXIT = 'exitOnProducerError';

/**
 * Ends the process of a kafkajs consumer when a call of its producer fails, so that it restarts from the committed offsets. The handler
 * keeps the application's errors, a rebalance, and the refusal of a malformed record.
 */
export function exiting(context: FixContext): Candidate<WholeHandlerIds>[] {
  const { finding, sourceCode, target } = context;
  const handler = finding.kind === 'swallowed' ? finding.node : handlerOf(finding);
  if (!finding.isInConsumer || clientOf(context) !== 'kafkajs' || handler?.type !== T.CatchClause) return [];
  const { block, finalizer } = handler.parent;
  const calls = nodesIn(sourceCode, block).filter((node) => directOperationsAt(context, node).size > 0);
  const areNamesFree = [EXIT, 'process', 'console'].every((name) => isGlobalName(sourceCode, name, block));
  if (finalizer || !areNamesFree || !calls.every(isAwaited) || !performs(context, block, 'sendOffsets'))
    return [];
  const { indent, semicolon, quote } = layoutOf(sourceCode);
  const isRefusal = `error.name === ${quote}KafkaJSNonRetriableError${quote} && !error.cause`;
  const body = [
    '// kafkajs refuses a malformed record before it sends anything.',
    ...conditional(sourceCode, isRefusal, 'throw error'),
    `console.error(error)${semicolon}`,
    `process.exit(1)${semicolon}`,
  ];
  const head = `function ${EXIT}(error${target.isTyped ? ': Error & { cause?: unknown }): never' : ')'} {`;
  const lines = ['', '', head, ...body.map((line) => indent + line), '}'];
  const change = [
    ...calls.map(({ range }) => inserted(range[1], `.catch(${EXIT})`)),
    inserted(
      endOfLineComments(sourceCode, topLevelOf(block).range[1]),
      lines.join(layoutOf(sourceCode).newline),
    ),
  ];
  const followUps = { 'missing-rewind': 'exit', 'unguarded-abort': 'exit' } as const;
  return isInert(context, handler.body)
    ? [{ change, applicability: RESTARTS_CONSUMER, recovers: true, messageId: 'exit', followUps }]
    : [];
}
