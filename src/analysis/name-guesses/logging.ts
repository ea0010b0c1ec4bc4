/* Guesses whether a call only records an error. */
import { LOGGERS, MONITORING_WORDS, RECOVERING_VERBS, wordsIn } from './words.ts';

const LOG_LEVELS = /^(?:log|warn|warning|info|debug|trace|verbose|silly|notice|child)$/;
const LOG_FUNCTIONS = /^(?:log|logger|debug|warn|info|trace|print)$/;
const RECORDING_METHODS =
  /^(?:capture(?:Exception|Message|Error)|record(?:Exception|Error)|noticeError|track(?:Exception|Error)|log(?:Error|Exception|Warn|Warning|Failure)|reportError|labels|increment|inc|dec|decrement|observe|gauge|histogram|timing|setAttributes?|setStatus|addEvent|setTag|startTimer|addBreadcrumb)$/;
/** Receivers that may do more than record. A call on one counts only if it starts with a recording verb. */
const MONITORS = /^(?:counter|gauge|histogram|monitor|monitoring|stat)s?$/;
const RECORDING_VERBS = /^(?:add|set|mark|count|inc|increment|record|report|track|capture|log|error)$/;
/** Words that show that a call may do more than record, such as open a circuit or fail a health check. */
const SUPERVISING_WORDS =
  /^(?:health|liveness|readiness|breaker|circuit|watchdog|supervisor|fatal|and|or|then|throw|rethrow)$/;
/** Receivers whose `error('text')` logs. On any other, it may exit, answer a request or fail a job. */
const LOGGING_OWNERS = /^(?:ctx|context|runtime|app|diagnostics|diag|audit|journal|l|lg)$/;

/** Whether a call is like `log()`, `anything.warn()`, `appLogger.write()` or `counter.add()`. */
function isLoggerCall(name: string, owner: string | undefined): boolean {
  if (owner === undefined) return LOG_FUNCTIONS.test(name);

  const [verb = ''] = wordsIn(name);
  const noun = wordsIn(owner).at(-1) ?? '';
  return LOG_LEVELS.test(name) || LOGGERS.test(noun) || (MONITORS.test(noun) && RECORDING_VERBS.test(verb));
}

/**
 * Whether a name says that a call only records an error. This can add a report, because other unknown code is
 * assumed to handle an error that it receives.
 *
 * - `always`: `this.logger.error(error)`, `reportError(error)`.
 * - `after-failure`: `ctx.error('text', error)`, `statsClient.incr('name')`, `errorReporter.report(error)`.
 *   These are weaker evidence, and count only after a failure, for code that cannot be read.
 *
 * @param path - The names that spell the callee, such as `['this', 'logger', 'error']`.
 * @param isLikeLogLine - The first argument is a text, or the result is not used.
 */
export function loggingNamedBy(
  path: readonly string[],
  isLikeLogLine = false,
): 'always' | 'after-failure' | undefined {
  const [name = '', owner] = path
    .slice(-2)
    .reverse()
    .map((part) => part.replace(/^#/, ''));
  if (isLoggerCall(name, owner) || RECORDING_METHODS.test(name) || name === 'noop') return 'always';

  const nameWords = wordsIn(name);
  const ownerWords = wordsIn(owner ?? '');
  const words = [...ownerWords, ...nameWords];
  if (words.some((word) => SUPERVISING_WORDS.test(word) || RECOVERING_VERBS.test(word))) return undefined;

  const [verb = ''] = nameWords;
  const noun = ownerWords.at(-1) ?? '';
  const isErrorLine = nameWords.join() === 'error' && isLikeLogLine && LOGGING_OWNERS.test(noun);
  const isRecordingVerb = RECORDING_VERBS.test(verb) || /^(?:incr|decr)$/.test(verb);
  const isMetric = isRecordingVerb && words.some((word) => MONITORING_WORDS.test(word));
  return isErrorLine || isMetric || verb === 'log' ? 'after-failure' : undefined;
}

export const looksLikeLogging = (path: readonly string[]): boolean => loggingNamedBy(path) === 'always';

/** A method with such a name, on an unknown receiver, is a logger's. */
export const looksLikeLogLevel = (name: string): boolean =>
  /^(?:log|dir|trace|debug|verbose|info|warn|error|fatal)$/.test(name);
