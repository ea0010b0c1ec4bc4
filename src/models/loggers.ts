/* Recognises loggers, metrics and error reporters: they read their arguments and let nothing escape. This is the only place where a user's identifier counts. */
import { isNamed, type Settings } from '../settings.js';

const PACKAGES =
  /^(?:console\b|process\.(?:std(?:out|err)|emitWarning)|(?:pino|winston|bunyan|debug|loglevel|log4js|consola|prom-client|hot-shots|dd-trace|newrelic|rollbar|@sentry\/[^:]+|@bugsnag\/[^:]+):|util:debuglog|@nestjs\/common:Logger)/;
const LEVELS = /^(?:log|error|warn|warning|info|debug|trace|fatal|verbose|silly|notice|critical|child)$/;
const RECORDING_METHODS =
  /^(?:capture(?:Exception|Message|Error)|record(?:Exception|Error)|noticeError|track(?:Exception|Error)|log(?:Error|Exception|Warn|Warning|Failure)|reportError|labels|increment|inc|dec|decrement|observe|gauge|histogram|timing|setAttributes?|setStatus|addEvent|setTag|startTimer|addBreadcrumb)$/;
const OWNERS =
  /(?:(?<!cata|back|dia|change|\bb)log|logger|console|stderr|stdout|sentry|statsd|apm|tracer|span|telemetry|metric|counter|gauge|histogram|monitor|monitoring|stats)s?$/i;
/** Objects whose `error` method passes the error on: observers, streams, hooks, responses. */
const RECEIVERS =
  /(?:^this|sub|subject|subscriber|observer|controller|deferred|stream|sink|job|task|handlers?|hooks?|callbacks?|listeners?|events?|request|response|reply|res|node|broker|\$)$/i;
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
  return (
    OWNERS.test(owner) ||
    (LEVELS.test(name) && (!RECEIVERS.test(owner) || (owner === 'this' && name !== 'error')))
  );
}
