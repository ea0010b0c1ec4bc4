/* Guesses whether a call throws, and whether and how often it calls other functions. */
import { recoveryNamedBy } from './recovery.ts';
import { looksLikeAnswer } from './responses.ts';
import { wordsIn } from './words.ts';

const THROWING_WORDS = /^(?:throw|rethrow|assert|invariant|unreachable|bail|fatal|redirect)$/;
/** These throw as functions. As methods they usually return: `job.fail()`, `controller.abort()`. */
const THROWING_FUNCTIONS =
  /^(?:(?:fail|abort|halt|ensure|expect|check|require|must)(?:[A-Z_]|$)|(?:notFound|forbidden|unauthorized|badRequest)$)/;

const NOTIFYING_WORDS = /^(?:alert|alerting|alarm|incident|ticket|notifier|notification|pager|event)s?$/;

/**
 * `raise` and `error` can also mean telling someone. They do in `raiseAlert()` and `notifier.error()`, and
 * in an awaited method, since a function that only throws has nothing to wait for.
 */
function looksLikeNotifying(name: string, owner: string, isAwaited: boolean): boolean {
  if ([...wordsIn(name), ...wordsIn(owner)].some((word) => NOTIFYING_WORDS.test(word))) return true;
  return isAwaited && owner !== 'this' && !/raise(?:Error|Exception)/.test(name);
}

/**
 * Whether a name says that a call may throw or exit, as `redirect()`, `assert.fail()` and `ctx.throw()` do.
 * Any other unknown call that does not get the error is assumed to return. This can remove a report of a
 * commit after an abort.
 */
export function looksLikeThrowing(path: readonly string[], isAwaited = false): boolean {
  // A plain function, such as `fail()`, is treated like a method of `this`.
  const [name = '', owner = 'this'] = path.slice(-2).reverse();
  // AdonisJS's `response.abort()` throws.
  if (owner === 'response' && name === 'abort') return true;
  if (looksLikeAnswer(path)) return false;

  const words = [...wordsIn(name), owner];
  if (words.some((word) => THROWING_WORDS.test(word)) || name.endsWith('OrFail')) return true;
  if (owner === 'this' && THROWING_FUNCTIONS.test(name)) return true;

  const mayRaise = words.includes('raise') || name === 'error';
  if (mayRaise && !looksLikeNotifying(name, owner, isAwaited)) return true;
  return recoveryNamedBy(path) !== undefined;
}

/**
 * Built-ins, routers, schedulers and tracers, such as `router.post(path, handler)`, do not call a function
 * again because it has failed. This can remove a report in a caller.
 */
export const looksLikeCallingOnce = (name: string): boolean =>
  /^(?:Promise|then|finally|all|allSettled|map|flatMap|forEach|bind|stringify|nextTick|get|post|put|patch|delete|use|route|register|scheduleJob|Worker|startActiveSpan)$/.test(
    name,
  );

/** Libraries have these methods too, so such a name does not identify a function of the project. */
export const LIBRARY_METHODS =
  /^(?:(?:begin|start|with)?[Tt]ransaction|send(?:Batch|Message)?|produce|consume|connect|commit|run|start|stop|close|emit|write|add|push|get|post|put|patch|use|set|create|save|update|delete|execute|next)$/;

/** Receiver names that are too common to suggest a file: `producer` need not come from `producer.ts`. */
export const GENERAL_NOUNS =
  /^(?:producer|consumer|client|transaction|console|logger|service|manager|handler|controller|repository|helper|utils?)$/;
