import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isHandler, isLoop, type Handler } from '../../support/syntax/node-kinds.ts';
import { isParameter } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { safeIf, weakest } from '../applicability.ts';
import { performs } from '../calls.ts';
import { limited, type FixContext, type Unnamed } from '../candidate.ts';
import { attemptOf } from '../preconditions/handlers.ts';
import { withoutSecondCall } from './failed-call.ts';
import { asLastPass } from './last-pass.ts';
import { withoutNeedlessCall } from './needless-call.ts';
import { finished, type Repair } from './repair.ts';
import { safetyOfSingleAttempt } from './repair-safety.ts';
import { withoutLoop } from './single-attempt.ts';
import { withoutHelper } from './single-call.ts';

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
