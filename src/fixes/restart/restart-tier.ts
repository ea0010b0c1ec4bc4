/*
 * The tier of a restart. What callers do can make it harmful: one changes the record while its send is
 * pending, and the deadline of another passes during the abort. So it is automatic only if nothing calls its
 * function.
 */
import { enclosingFunction } from '../../support/syntax/enclosing.ts';
import type { TSESTree } from '../../support/syntax/estree.ts';
import { isAwaited } from '../../support/syntax/usage.ts';
import { NEEDS_REVIEW, SAFE, UNSEEN_CODE, type Applicability } from '../applicability.ts';
import type { FixContext } from '../candidate.ts';
import { allCallsOf } from '../preconditions/known-calls.ts';
import { flowOf } from '../preconditions/object-flow.ts';
import { isExposed, isGivenProducer, mayBeCalledByOtherFile } from '../preconditions/possible-callers.ts';
import { isOnlySourceFile, mayBeLoadedByDependency } from '../preconditions/unindexed-importers.ts';
import { implementsBegin } from './java-api.ts';
import { isOwnProducer } from './own-producer.ts';
import type { Retry } from './retry.ts';

export function safetyOfRestart(context: FixContext, { begin, send, producer }: Retry): Applicability {
  const { sourceCode } = context;
  // A `class Bus { beginTransaction() { … } }` of this file may not behave like Java's producer.
  if (implementsBegin(sourceCode)) return NEEDS_REVIEW;
  // An added `await` delays the send past a caller's next step, as in `publish(buffer); buffer.length = 0`.
  if (!isAwaited(begin)) return NEEDS_REVIEW;
  const flow = flowOf(context, producer);
  // Whoever passes a producer to a constructor may pass it to other classes too.
  const isInjected = flow.mayBeGiven && !isGivenProducer(sourceCode, send);
  if (isInjected || !isOwnProducer(context, flow)) return NEEDS_REVIEW;

  return mayBeCalled(context, send) ? UNSEEN_CODE : SAFE;
}

function mayBeCalled(context: FixContext, send: TSESTree.Node): boolean {
  const fn = enclosingFunction(send);
  // The calls are unknown after `setInterval(publish)`.
  const calls = fn && allCallsOf(context, fn);
  if (!calls || calls.length > 0 || mayBeCalledByOtherFile(context, send)) return true;
  if (!isExposed(context, send)) return false;

  // A framework can load `export async function POST(request)` by its file's name, but passes no producer.
  if (!isGivenProducer(context.sourceCode, send)) return true;
  // A caller needs no import: Nuxt imports `server/utils` by itself, and a container loads `services/*.js`.
  return mayBeLoadedByDependency(context.location) || !isOnlySourceFile(context.location);
}
