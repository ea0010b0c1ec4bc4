/* Recognises loggers, metrics and error reporters: they read their arguments and let nothing escape. */
import { isNamed, type Settings } from '../../settings.js';

const PACKAGES =
  /^(?:console\b|process\.(?:std(?:out|err)|emitWarning)|(?:pino|winston|bunyan|debug|loglevel|log4js|consola|prom-client|hot-shots|dd-trace|newrelic|rollbar|@sentry\/[^:]+|@bugsnag\/[^:]+):|util:debuglog|@nestjs\/common:Logger)/;
const LEVELS = /^(?:log|warn|warning|info|debug|trace|verbose|silly|notice|child)$/;
const RECORDING_METHODS =
  /^(?:capture(?:Exception|Message|Error)|record(?:Exception|Error)|noticeError|track(?:Exception|Error)|log(?:Error|Exception|Warn|Warning|Failure)|reportError|labels|increment|inc|dec|decrement|observe|gauge|histogram|timing|setAttributes?|setStatus|addEvent|setTag|startTimer|addBreadcrumb)$/;
/** Whatever is called on one of these records. */
const LOGGERS =
  /^(?:log|\w*logger|logging|console|stderr|stdout|sentry|statsd|apm|tracer|span|telemetry|metric|winston|pino)s?$/;
/** These may do more than record, so the method's first word must say that it does. */
const MONITORS = /^(?:counter|gauge|histogram|monitor|monitoring|stat)s?$/;
const RECORDING_VERBS = /^(?:add|set|mark|count|inc|increment|record|report|track|capture|log|error)$/;

const wordsIn = (name: string): string[] =>
  (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) => word.toLowerCase());
const FUNCTIONS = /^(?:log|logger|debug|warn|info|trace|print|noop)$/;

/**
 * Whether a call only records.
 *
 * @param path - The names that spell the callee: `this.logger.error` is `['this', 'logger', 'error']`.
 * @param library - The library function that it resolves to, if any.
 */
export function isLogger(path: readonly string[], library: string | undefined, settings: Settings): boolean {
  if (isNamed(path, settings.log)) return true;
  if (isNamed(path, settings.surface)) return false;
  if (library !== undefined && PACKAGES.test(library)) return true;
  const [name = '', owner] = path
    .slice(-2)
    .reverse()
    .map((part) => part.replace(/^#/, ''));
  if (RECORDING_METHODS.test(name)) return true;
  if (owner === undefined) return FUNCTIONS.test(name);
  const noun = wordsIn(owner).at(-1) ?? '';
  return (
    LEVELS.test(name) ||
    LOGGERS.test(noun) ||
    (MONITORS.test(noun) && RECORDING_VERBS.test(wordsIn(name)[0] ?? ''))
  );
}
