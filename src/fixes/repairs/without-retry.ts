import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { isHandler, isLoop, type Handler } from '../../support/syntax/node-kinds.js';
import { isParameter } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { safeIf, weakest } from '../applicability.js';
import { performs } from '../calls.js';
import { limited, type FixContext, type Unnamed } from '../candidate.js';
import { attemptOf } from '../preconditions/handlers.js';
import { withoutSecondCall } from './failed-call.js';
import { asLastPass } from './last-pass.js';
import { withoutNeedlessCall } from './needless-call.js';
import { finished, type Repair } from './repair.js';
import { safetyOfSingleAttempt } from './repair-safety.js';
import { withoutLoop } from './single-attempt.js';
import { withoutHelper } from './single-call.js';

/** The handler that makes the repeated call, as in `catch { await send(); }`. */
function repeatingHandlerOf({ finding: { node, handler, call } }: FixContext): Handler | undefined {
  return isHandler(handler) && contains(handler, node) && !contains(node, call) ? handler : undefined;
}

/** The `catch` inside the reported code, as in `for (;;) try { … } catch { … }`. */
function innerCatchOf({ finding: { node, handler } }: FixContext): TSESTree.CatchClause | undefined {
  return handler?.type === T.CatchClause && contains(node, handler) ? handler : undefined;
}

function withoutLoopOrSecondCall(context: FixContext): Repair[] {
  const { node } = context.finding;
  if (isLoop(node)) {
    const clause = innerCatchOf(context);
    return clause ? withoutLoop(context, clause, node) : asLastPass(context, node);
  }
  const handler = repeatingHandlerOf(context);
  return handler && node.type === T.CallExpression ? withoutSecondCall(context, handler, node) : [];
}

/** Removes what repeats a send or an abort: a loop, a call in the handler, or a retry helper. */
export function withoutRetry(context: FixContext): Unnamed[] {
  const { node } = context.finding;
  const repeating = repeatingHandlerOf(context);
  const ofHelper = node.type === T.CallExpression && !repeating ? withoutHelper(context, node) : [];
  if (ofHelper.length > 0) return finished(context, ofHelper);

  const handler = repeating ?? innerCatchOf(context);
  const attempt = handler ? attemptOf(handler) : node;
  const runsCallback = nodesIn(context.sourceCode, attempt).some(
    (part) =>
      part.type === T.CallExpression &&
      isParameter(context.sourceCode, part.callee) &&
      context.analysis.operationsAt(part).size > 0,
  );
  // A helper that retries a callback and begins no transaction is generic. Other callers may rely on it.
  const isGeneric = runsCallback && !performs(context, enclosingFunction(attempt) ?? attempt, 'begin');
  const repairs = isGeneric ? [] : withoutLoopOrSecondCall(context);
  return limited(
    finished(context, repairs.length > 0 ? repairs : withoutNeedlessCall(context)),
    weakest(safetyOfSingleAttempt(context, attempt), safeIf(!runsCallback)),
  );
}
