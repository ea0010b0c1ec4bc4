/*
 * The tier of a restart. What callers do can make it harmful: one changes the record while its send is
 * pending, and the deadline of another passes during the abort. So it is automatic only if nothing calls its
 * function, or if one file shows the whole program and runs it step by step.
 */
import { JAVA_BEGIN } from '../../clients/java-methods.js';
import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import type { FunctionNode } from '../../support/syntax/node-kinds.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { isAwaited } from '../../support/syntax/usage.js';
import {
  BEGINS_ELSEWHERE,
  DELAYS_SEND,
  HAS_UNSEEN_CALLERS,
  IMPLEMENTS_PRODUCER,
  MAY_CHANGE_RECORD,
  MAY_INTERLEAVE,
  SAFE,
  SHARES_PRODUCER,
  UNKNOWN_CREATION,
  type Applicability,
} from '../applicability.js';
import type { FixContext } from '../candidate.js';
import { allCallsOf } from '../preconditions/known-calls.js';
import { isKnownSetting } from '../preconditions/known-settings.js';
import { flowOf } from '../preconditions/object-flow.js';
import { isExposed, mayBeCalledByOtherFile } from '../preconditions/possible-callers.js';
import { sendsConstantRecord } from './constant-record.js';
import { implementsBegin } from './java-api.js';
import { isOwnProducer } from './own-producer.js';
import type { Retry } from './retry.js';

/** The first condition that fails is the reason that `check` prints. */
export function safetyOfRestart(context: FixContext, retry: Retry): Applicability {
  const { sourceCode } = context;
  const { begin, send, resend, producer } = retry;
  // A `class Bus { beginTransaction() { … } }` of this file may not behave like Java's producer.
  if (implementsBegin(sourceCode)) return IMPLEMENTS_PRODUCER;
  // An added `await` delays the send past a caller's next step, as in `publish(buffer); buffer.length = 0`.
  if (!isAwaited(begin)) return DELAYS_SEND;
  const flow = flowOf(context, producer);
  if (!isOwnProducer(context, flow)) return SHARES_PRODUCER;
  if (mayBeCalledByOtherFile(context, send)) return HAS_UNSEEN_CALLERS;

  const fn = enclosingFunction(send);
  if (fn && allCallsOf(context, fn)?.length === 0) {
    // A framework can load `export async function POST(request)` by its file's name, but passes no producer.
    const isGivenProducer = flow.origins.length === 0;
    return isGivenProducer || !isExposed(context, send) ? SAFE : HAS_UNSEEN_CALLERS;
  }

  // The resend of `await send.catch(() => resend)` is in a callback, but runs in its turn.
  const uses = flow.uses.filter(({ parent }) => parent !== resend.callee);
  if (!uses.every((use) => runsInTurn(context, use))) return MAY_INTERLEAVE;
  if (!flow.origins.every((origin) => isNewProducer(context, origin))) return UNKNOWN_CREATION;
  if (uses.filter(isBegin).length > 1) return BEGINS_ELSEWHERE;
  return sendsConstantRecord(context, retry) ? SAFE : MAY_CHANGE_RECORD;
}

/** Whether code runs only from the top level, through calls that are each awaited at once. */
function runsInTurn(
  context: FixContext,
  node: TSESTree.Node,
  visited: readonly FunctionNode[] = [],
): boolean {
  const fn = enclosingFunction(node);
  if (!fn) return true;
  if (fn.generator || visited.includes(fn) || mayBeCalledByOtherFile(context, node)) return false;
  const calls = allCallsOf(context, fn) ?? [];
  return (
    calls.length > 0 && calls.every((call) => isAwaited(call) && runsInTurn(context, call, [...visited, fn]))
  );
}

/** A function such as `getProducer()` may give the same producer to other code. */
const isNewProducer = ({ sourceCode }: FixContext, origin: TSESTree.Node): boolean =>
  origin.type === T.NewExpression && origin.arguments.every((setting) => isKnownSetting(sourceCode, setting));

const isBegin = ({ parent: method }: TSESTree.Node): boolean =>
  method !== undefined && lastNameOf(method) === JAVA_BEGIN;
