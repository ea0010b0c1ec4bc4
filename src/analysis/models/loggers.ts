/* Recognises loggers, metrics and error reporters: they read their arguments and let nothing escape. */
import { isNamed, type Settings } from '../../settings.js';
import { oncePer } from '../../support/memoize.js';
import { looksLikeLogging } from '../domain/name-guesses.js';

const PACKAGES =
  /^(?:console\b|process\.(?:std(?:out|err)|emitWarning)|(?:pino|winston|bunyan|debug|loglevel|log4js|consola|prom-client|hot-shots|dd-trace|newrelic|rollbar|@sentry\/[^:]+|@bugsnag\/[^:]+):|util:debuglog|@nestjs\/common:Logger)/;

/** Whether a library function, such as `pino:().error`, belongs to the console or to a known package. */
export const isLoggingLibrary = (library: string): boolean => PACKAGES.test(library);

/** An instruction has the same path on every execution. */
const isLoggingPath = oncePer(looksLikeLogging);

/**
 * Whether a call only records.
 *
 * @param path - The names that spell the callee: `this.logger.error` is `['this', 'logger', 'error']`.
 * @param library - The library function that it resolves to, if any.
 */
export function isLogger(path: readonly string[], library: string | undefined, settings: Settings): boolean {
  if (isNamed(path, settings.log)) return true;
  if (isNamed(path, settings.surface)) return false;
  return (library !== undefined && isLoggingLibrary(library)) || isLoggingPath(path);
}
