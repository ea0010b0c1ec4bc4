import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.js';
import { isHandler, isLoop } from '../../support/syntax/node-kinds.js';
import { isParameter } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { limited, type FixContext, type Unnamed } from '../candidate.js';
import { attemptOf } from '../preconditions/handlers.js';
import { withoutSecondCall } from './failed-call.js';
import { finished, safetyOfSingleAttempt } from './repair.js';
import { withoutLoop } from './single-attempt.js';
import { withoutHelper } from './single-call.js';

/** Removes what repeats a send or an abort: a loop, a call in the handler, or a retry helper. */
export function withoutRetry(context: FixContext): Unnamed[] {
  const { node, handler } = context.finding;
  const isInHandler = isHandler(handler) && contains(handler, node) && !contains(node, context.finding.call);
  if (node.type === T.CallExpression && !isInHandler) return finished(context, withoutHelper(context, node));
  if (!isHandler(handler)) return [];
  const attempt = attemptOf(handler);
  // The retry is in a generic helper that runs a callback. Other callers may rely on it for other operations.
  const isGeneric = nodesIn(context.sourceCode, attempt).some(
    (one) =>
      one.type === T.CallExpression &&
      isParameter(context.sourceCode, one.callee) &&
      context.analysis.operationsAt(one).size > 0,
  );
  const repairs =
    node.type === T.CallExpression
      ? withoutSecondCall(context, handler, node)
      : isLoop(node) && handler.type === T.CatchClause && contains(node, handler)
        ? withoutLoop(context, handler, node)
        : [];
  return isGeneric ? [] : limited(finished(context, repairs), safetyOfSingleAttempt(context, attempt));
}
