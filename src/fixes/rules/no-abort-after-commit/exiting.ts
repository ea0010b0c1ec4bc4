import { topLevelOf } from '../../../syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../../syntax/estree.js';
import { alwaysLeaves } from '../../../syntax/exits.js';
import { isAwaited } from '../../../syntax/usage.js';
import { isGlobalName } from '../../../syntax/variables.js';
import { nodesIn } from '../../../syntax/walk.js';
import { RESTARTS_CONSUMER } from '../../applicability.js';
import { clientOf, type Candidate, type FixContext } from '../../candidate.js';
import { inserted } from '../../editing/change.js';
import { layoutOf } from '../../editing/layout.js';
import { errorNameOf } from '../../editing/names.js';
import { appended, conditional, endOfLineComments } from '../../editing/statements.js';
import { directOperationsAt, isInert, performs } from '../../preconditions/effects.js';
import { handlerOf } from './conditional-abort.js';

const EXIT = 'exitOnProducerError';

/**
 * Ends the process of a kafkajs consumer when a call of its producer fails, so that it restarts from the committed offsets. The handler
 * keeps the application's errors, a rebalance, and the refusal of a malformed record.
 */
export function exiting(context: FixContext): Candidate<'exit'>[] {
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
  const isRebalance = (name: string): string => `${name}.type === ${quote}REBALANCE_IN_PROGRESS${quote}`;
  const body = [
    '// Neither a malformed record nor a rebalance breaks the producer.',
    ...[isRefusal, isRebalance('error')].flatMap((test) => conditional(sourceCode, test, 'throw error')),
    `console.error(error)${semicolon}`,
    `process.exit(1)${semicolon}`,
  ];
  const head = `function ${EXIT}(error${target.isTyped ? ': Error & { cause?: unknown; type?: string }): never' : ')'} {`;
  const lines = ['', '', head, ...body.map((line) => indent + line), '}'];
  // The consumer must hear of a rebalance, or it would skip the aborted record.
  const error = alwaysLeaves(handler.body) ? undefined : errorNameOf(sourceCode, handler);
  const rethrow =
    error &&
    `if (${isRebalance(target.isTyped ? `(${error.name} as { type?: string })` : error.name)}) throw ${error.name}`;
  const change = [
    ...(rethrow ? [...error.binding, appended(sourceCode, handler.body, rethrow)] : []),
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
