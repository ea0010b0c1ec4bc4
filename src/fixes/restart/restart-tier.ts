/*
 * The tier of a restart. What callers do can make it harmful: one changes the record while its send is
 * pending, and the deadline of another passes during the abort. So it is automatic only if nothing calls its
 * function.
 */
import { enclosingFunction } from '../../support/syntax/enclosing.js';
import { isAwaited } from '../../support/syntax/usage.js';
import {
  DELAYS_SEND,
  HAS_UNSEEN_CALLERS,
  IMPLEMENTS_PRODUCER,
  MAY_BE_HANDLER,
  MAY_BE_RUN,
  SAFE,
  SHARES_PRODUCER,
  type Applicability,
} from '../applicability.js';
import type { FixContext } from '../candidate.js';
import { allCallsOf } from '../preconditions/known-calls.js';
import { flowOf } from '../preconditions/object-flow.js';
import { isExposed, isGivenProducer, mayBeCalledByOtherFile } from '../preconditions/possible-callers.js';
import { isOnlySourceFile, mayBeLoadedByDependency } from '../preconditions/unindexed-importers.js';
import { implementsBegin } from './java-api.js';
import { isOwnProducer } from './own-producer.js';
import type { Retry } from './retry.js';

/** The first condition that fails is the reason that `check` prints. */
export function safetyOfRestart(context: FixContext, { begin, send, producer }: Retry): Applicability {
  const { sourceCode } = context;
  // A `class Bus { beginTransaction() { … } }` of this file may not behave like Java's producer.
  if (implementsBegin(sourceCode)) return IMPLEMENTS_PRODUCER;
  // An added `await` delays the send past a caller's next step, as in `publish(buffer); buffer.length = 0`.
  if (!isAwaited(begin)) return DELAYS_SEND;
  const flow = flowOf(context, producer);
  // Whoever passes a producer to a constructor may pass it to other classes too.
  const isInjected = flow.mayBeGiven && !isGivenProducer(sourceCode, send);
  if (isInjected || !isOwnProducer(context, flow)) return SHARES_PRODUCER;

  const fn = enclosingFunction(send);
  const calls = fn && allCallsOf(context, fn);
  if (!fn || calls?.length) return MAY_BE_RUN;
  if (mayBeCalledByOtherFile(context, send)) return HAS_UNSEEN_CALLERS;
  if (!calls) return MAY_BE_RUN; // `setInterval(publish)`
  if (!isExposed(context, send)) return SAFE;

  // A framework can load `export async function POST(request)` by its file's name, but passes no producer.
  if (!isGivenProducer(sourceCode, send)) return MAY_BE_HANDLER;
  if (mayBeLoadedByDependency(context.location)) return HAS_UNSEEN_CALLERS;
  // A caller needs no import: Nuxt imports `server/utils` by itself, and a container loads `services/*.js`.
  return isOnlySourceFile(context.location) ? SAFE : HAS_UNSEEN_CALLERS;
}
